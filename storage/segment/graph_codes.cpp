#include "storage/segment/graph_codes.hpp"

#include <utility>

#include "storage/index/binary_codes.hpp"
#include "storage/index/graph_search.hpp"
#include "storage/index/product_codes.hpp"
#include "storage/index/vector_codes.hpp"

namespace waggle {

graph_codes choose_codes(vector_block block, const graph_view& graph, encoding asked,
                         std::optional<std::string_view> product_section) {
  if (block.measure == metric::manhattan) return {asked, nullptr};
  graph_codes chosen{asked == encoding::pq && !product_section ? encoding::sq8 : asked, nullptr};
  const auto consider = [&](std::unique_ptr<row_codes> codes) {
    if (keep_order(*codes, graph, block)) chosen.codes = std::move(codes);
  };
  if (asked == encoding::pq && product_section)
    consider(std::make_unique<product_codes>(*product_section, block.dimension));
  if (asked == encoding::binary) consider(std::make_unique<binary_codes>(block));
  if (chosen.codes || block.dimension > vector_codes::dimension_max) return chosen;

  auto codes = std::make_unique<vector_codes>(block);
  codes->sketch(block.measure);
  auto* bytes = codes.get();
  consider(std::move(codes));
  block.codes = chosen.codes.get();
  if (block.codes != nullptr && asked == encoding::none) bytes->add_four_bits(graph, block);
  return chosen;
}

}  // namespace waggle
