#pragma once
// A decoded request, as strict mode judges it. It refers to the typed request. Pure; any thread.
#include <span>
#include <variant>

#include "actors/operations/groups.hpp"
#include "actors/operations/write_request.hpp"

namespace waggle::qdrant {

struct strict_searches {
  std::span<const ops::query_request> queries;
  bool batch = false;
  const ops::grouping* groups = nullptr;
};
/// A scroll, count, facet or distance matrix.
struct strict_listing {
  filter accept;
  std::uint64_t limit = 0;  ///< as it was asked for
  bool exact = false;
};
struct strict_lookup {
  std::size_t ids = 0;
};
struct strict_writes {
  std::span<const ops::write_request> writes;
};
using strict_request = std::variant<strict_searches, strict_listing, strict_lookup, strict_writes>;

/// What it takes of a collection's rate limit: a token for each point that it names, each vector that it searches for,
/// and each condition. Every search or write takes at least one.
std::uint64_t rate_tokens(const strict_request& request);

}  // namespace waggle::qdrant
