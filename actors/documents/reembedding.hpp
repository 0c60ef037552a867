#pragma once
// Embeds a collection anew into a replacement, which then takes its name (ADR 0118). Each call does a part of that.
#include <string>

#include "actors/operations/context.hpp"

namespace waggle {
class embedding_jobs;
}

namespace waggle::documents {

struct reembedding_progress {
  bool is_complete = false;
  std::string replacement;  ///< its name, until then
  std::string cursor;       ///< spares the next call comparing everything again
  /// Documents, texts and other points: of the collection, and of its replacement.
  std::uint64_t total = 0, copied = 0;
  std::uint64_t chunks_to_embed = 0;  ///< of the copied documents
  std::string stalled;                ///< why those do not get fewer
};

/// `provider`: one with a model, or `ops::no_provider`. VALIDATION_ERROR names what cannot be embedded anew.
ops::reply<reembedding_progress> reembed(ops::context& c, embedding_jobs& jobs, const std::string& collection,
                                         const std::string& provider, const std::string& cursor);

}  // namespace waggle::documents
