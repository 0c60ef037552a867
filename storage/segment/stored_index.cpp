#include "storage/segment/stored_index.hpp"

#include <utility>

#include "storage/index/binary_codes.hpp"
#include "storage/index/product_codes.hpp"
#include "storage/index/vector_codes.hpp"
#include "storage/segment/graph_codes.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {
namespace {

void write_encoding(byte_writer& out, encoding how) { out.fixed(static_cast<std::uint8_t>(how)); }

encoding read_encoding(byte_reader& in) {
  const auto number = in.fixed<std::uint8_t>();
  if (number <= static_cast<std::uint8_t>(encoding::pq)) return static_cast<encoding>(number);
  in.fail();
  return encoding::none;
}

void write_codes(byte_writer& out, const row_codes* codes) {
  if (const auto* bits = dynamic_cast<const binary_codes*>(codes)) {
    write_encoding(out, encoding::binary);
    bits->write(out);
  } else if (const auto* bytes = dynamic_cast<const vector_codes*>(codes)) {
    write_encoding(out, encoding::sq8);
    bytes->write(out);
  } else {
    write_encoding(out, codes != nullptr ? encoding::pq : encoding::none);
  }
}

std::unique_ptr<row_codes> read_codes(byte_reader& in, const vector_block& block,
                                      std::optional<std::string_view> product_section) {
  const auto kind = read_encoding(in);
  if (kind == encoding::none) return nullptr;
  if (block.measure == metric::manhattan || block.count == 0) in.fail();
  if (kind == encoding::binary) return std::make_unique<binary_codes>(block, in);
  if (kind == encoding::sq8) {
    auto codes = std::make_unique<vector_codes>(block, in);
    if (in.ok()) codes->sketch(block.measure);
    return codes;
  }
  if (product_section && product_codes::fits(*product_section, block))
    return std::make_unique<product_codes>(*product_section, block.dimension);
  in.fail();
  return nullptr;
}

}  // namespace

void write_duplicates(byte_writer& out, const duplicate_rows& duplicates) {
  out.varint(duplicates.groups().size());
  for (const auto& group : duplicates.groups()) {
    out.varint(group.size());
    for (const auto row : group) out.fixed(row);
  }
}

duplicate_rows read_duplicates(byte_reader& in, std::size_t rows) {
  std::vector<std::vector<std::uint32_t>> groups;
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    auto& group = groups.emplace_back();
    for (auto size = in.varint(); size > 0 && in.ok(); --size)
      if (group.emplace_back(in.fixed<std::uint32_t>()) >= rows) in.fail();
    if (group.empty()) in.fail();
  }
  return in.ok() ? duplicate_rows(rows, std::move(groups)) : duplicate_rows();
}

void write_calibration(byte_writer& out, const checked_graph::calibration& found) {
  out.fixed(found.spread);
  out.varint(found.like_rows.ef);
  out.fixed(static_cast<std::uint8_t>(found.like_rows.binding));
  out.varint(found.distant.size());
  for (const auto& one : found.distant) {
    out.fixed(one.affinity_max);
    out.varint(one.ef);
  }
}

checked_graph::calibration read_calibration(byte_reader& in) {
  checked_graph::calibration found;
  found.spread = in.fixed<float>();
  found.like_rows = {in.varint(), in.fixed<std::uint8_t>() != 0};
  for (auto left = in.varint(); left > 0 && in.ok(); --left) found.distant.push_back({in.fixed<float>(), in.varint()});
  return found;
}

void write_stored_index(byte_writer& out, const graph_view& graph, vector_block block, encoding vectors_as,
                        std::optional<std::string_view> product_section,
                        const std::function<bool(std::uint32_t, std::uint32_t)>& id_before) {
  const auto chosen = choose_codes(block, graph, vectors_as, product_section);
  block.codes = chosen.codes.get();
  duplicate_rows duplicates(block);
  duplicates.sort_groups(id_before);
  const checked_graph checked(graph, block, std::move(duplicates));
  write_encoding(out, chosen.vectors_as);
  write_codes(out, block.codes);
  out.text(packed_links(graph).stored());
  write_duplicates(out, checked.duplicates());
  write_calibration(out, checked.calibrated());
}

result<stored_index> read_stored_index(byte_reader& in, const graph_view& graph, const vector_block& block,
                                       std::optional<std::string_view> product_section) {
  stored_index index;
  index.vectors_as = read_encoding(in);
  index.codes = read_codes(in, block, product_section);
  index.links = packed_links::from_stored(graph, in.text());
  index.duplicates = read_duplicates(in, block.count);
  index.calibration = read_calibration(in);
  if (!in.ok() || !index.links) return corrupt_segment("trailer", "has a malformed index");
  return index;
}

}  // namespace waggle
