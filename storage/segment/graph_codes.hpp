#pragma once
// Chooses the codes by which a segment's graph is walked. Private to storage/segment. CPU-bound; any thread.
#include <memory>
#include <optional>
#include <string_view>

#include "storage/index/encoding.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {

struct graph_codes {
  encoding vectors_as = encoding::none;  ///< as it was asked for, but `sq8` for `pq` without its section
  std::unique_ptr<row_codes> codes;      ///< null: none keep the order of near rows
};

/// Takes the next finer codes where those that were `asked` for lose the order. `product_section` fits `block`, and
/// outlives the codes.
graph_codes choose_codes(vector_block block, const graph_view& graph, encoding asked,
                         std::optional<std::string_view> product_section);

}  // namespace waggle
