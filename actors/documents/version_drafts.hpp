#pragma once
// Cuts the documents of one request for their collection, and finds the vectors that need no model. Pure; one thread at
// a time.
#include <deque>

#include "actors/documents/documents.hpp"
#include "actors/versions/version_plans.hpp"

namespace waggle::documents {

/// A put holds its points as read, as planned, in the log and in the store.
inline constexpr std::size_t copies_of_put = 4;

class version_drafter {
 public:
  version_drafter(const ops::context& c, const collection_record& collection);

  bool has_model() const { return has_model_; }
  /// About how many bytes of points it becomes, without reading its text.
  std::size_t estimate_bytes(const document_input& input) const;
  /// The version refers to both arguments, and to this object.
  result<new_version> draft(const document_input& input, const stored_document& stored);

 private:
  std::string hash_of(const document_chunk& chunk) const;
  std::vector<document_chunk> cut(const document_input& input, const stored_document& stored,
                                  chunk_limits limits) const;

  const std::uint32_t dimension_;
  const bool has_model_, embeds_, writes_version_2_;
  const std::size_t bytes_max_;  ///< of one document's points
  std::string model_;            ///< all that a vector depends on beside the text
  chunk_limits limits_;
  std::deque<std::vector<float>> word_hashes_;  ///< empty ones unless the collection embeds
};

}  // namespace waggle::documents
