#pragma once
// What opening a segment otherwise computes from all of its vectors. A file of version 3 stores it for each graph, in
// the order of the containers (docs/internals/formats/segment.md). Blocking; any thread.
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/codec.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/index/encoding.hpp"
#include "storage/index/packed_links.hpp"

namespace waggle {

struct stored_index {
  encoding vectors_as = encoding::none;  ///< as it was asked for; the codes may be finer
  std::unique_ptr<row_codes> codes;      ///< null: none keep the order
  std::optional<packed_links> links;
  duplicate_rows duplicates;
  checked_graph::calibration calibration;
};

void write_duplicates(byte_writer& out, const duplicate_rows& duplicates);
duplicate_rows read_duplicates(byte_reader& in, std::size_t rows);
void write_calibration(byte_writer& out, const checked_graph::calibration& found);
checked_graph::calibration read_calibration(byte_reader& in);

/// Computes one. `id_before` orders the rows that have the same vector.
void write_stored_index(byte_writer& out, const graph_view& graph, vector_block block, encoding vectors_as,
                        std::optional<std::string_view> product_section,
                        const std::function<bool(std::uint32_t, std::uint32_t)>& id_before);

/// Reads the next one, and neither the vectors of `block` nor level 0 of `graph`. `product_section` outlives the codes.
/// Errors: corrupt_data.
result<stored_index> read_stored_index(byte_reader& in, const graph_view& graph, const vector_block& block,
                                       std::optional<std::string_view> product_section);

}  // namespace waggle
