#pragma once
// Cuts the documents of one request for their collection, and finds the vectors that need no model. Pure; one thread at
// a time.
#include <deque>

#include "actors/documents/documents.hpp"
#include "actors/versions/version_plans.hpp"

namespace waggle::documents {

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

  const std::uint32_t dimension_;
  const bool has_model_, embeds_;
  std::string model_;  ///< all that a vector depends on beside the text
  chunk_limits limits_;
  std::deque<std::vector<float>> word_hashes_;  ///< empty ones unless the collection embeds
};

}  // namespace waggle::documents
