#pragma once
// What finds a mutable segment's rows. The segment's writer adds; any thread reads the rows it knows.
#include <memory>
#include <vector>

#include "storage/index/coded_bounds.hpp"
#include "storage/shard/growing_id_order.hpp"
#include "storage/text/bm25.hpp"
#include "storage/text/growing_lists.hpp"

namespace waggle {

struct memory_lists {
  memory_postings words;        ///< by hash_term
  growing_words as_written;
  growing_lists<float> sparse;  ///< by index of the sparse vector
  /// Of the vectors, for each stretch of the run in turn; empty where codes save nothing.
  std::vector<std::unique_ptr<coded_bounds>> bounds;
  growing_id_order by_id;  ///< readers build it, so it is not in `bytes`
  std::size_t bytes() const { return words.bytes() + as_written.bytes() + sparse.bytes(); }
};

}  // namespace waggle
