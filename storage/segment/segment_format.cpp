#include "storage/segment/segment_format.hpp"

#include <algorithm>
#include <limits>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/limits.hpp"
#include "base/time_slice.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/segment/segment_trailer.hpp"

namespace waggle {
namespace {
constexpr std::size_t crc_offset = 92;
constexpr std::size_t table_offset = 96;
constexpr std::size_t entry_bytes = 24;
static_assert(table_offset + sections_max * entry_bytes <= segment_header_bytes);

std::uint32_t header_crc(std::string_view header) {
  std::string bytes(header);
  std::fill_n(bytes.begin() + crc_offset, sizeof(std::uint32_t), '\0');
  return crc32c(bytes);
}

bool all_zero(std::string_view bytes) {
  return std::all_of(bytes.begin(), bytes.end(), [](char c) { return c == 0; });
}

/// The fields before the table. `section_count` and `file_bytes` are returned for the caller to check.
result<segment_header> read_fields(std::string_view bytes, std::uint32_t& section_count, std::uint64_t& file_bytes) {
  byte_reader in(bytes);
  if (in.raw(segment_magic.size()) != segment_magic) return corrupt_segment("header", "not a segment file");
  const auto version = in.fixed<std::uint32_t>();
  if (version < segment_version || version > segment_version_with_trailer) return corrupt_segment("header", "unknown version");
  if (in.fixed<std::uint32_t>() != segment_header_bytes) return corrupt_segment("header", "wrong header size");
  segment_header h;
  h.extended = version >= segment_version_with_spaces;
  h.has_trailer = version == segment_version_with_trailer;
  const auto owner = in.raw(h.key.owner.bytes.size());
  std::copy(owner.begin(), owner.end(), h.key.owner.bytes.begin());
  h.key.collection = collection_id(in.fixed<std::uint64_t>());
  h.key.shard = shard_id(in.fixed<std::uint32_t>());
  const auto measure = in.fixed<std::uint32_t>();
  if (measure > static_cast<std::uint32_t>(h.extended ? metric::manhattan : metric::dot)) return corrupt_segment("header", "unknown metric");
  h.measure = static_cast<metric>(measure);
  h.dimension = in.fixed<std::uint32_t>();
  section_count = in.fixed<std::uint32_t>();
  h.rows = in.fixed<std::uint64_t>();
  h.range.first = seq_no(in.fixed<std::uint64_t>());
  h.range.last = seq_no(in.fixed<std::uint64_t>());
  file_bytes = in.fixed<std::uint64_t>();
  h.spaces = in.fixed<std::uint32_t>();
  if (h.spaces != 0 && !h.extended) return corrupt_segment("header", "reserved field is set");
  if ((h.dimension == 0 && !h.extended) || h.dimension > limits::dimension_max) return corrupt_segment("header", "impossible dimension");
  // Row numbers are 32-bit in graphs and postings.
  if (h.rows > std::numeric_limits<std::int32_t>::max()) return corrupt_segment("header", "impossible row count");
  if (h.range.first > h.range.last) return corrupt_segment("header", "seq range runs backwards");
  return h;
}

/// Walks the table in file order; sections may neither overlap nor leave room between them.
result<void> read_table(std::string_view header, std::uint32_t count, std::uint64_t file_bytes, section_table& out) {
  byte_reader in(header.substr(table_offset));
  std::uint64_t at = segment_header_bytes;
  for (std::uint32_t i = 0; i < count; ++i) {
    const auto kind = in.fixed<std::uint32_t>();
    const auto crc = in.fixed<std::uint32_t>();
    const auto offset = in.fixed<std::uint64_t>();
    const auto size = in.fixed<std::uint64_t>();
    if (kind == 0 || kind > section_kinds) return corrupt_segment("section table", "unknown section");
    const auto name = name_of(static_cast<section>(kind));
    if (out.find(static_cast<section>(kind))) return corrupt_segment(name, "appears twice");
    if (offset % segment_alignment != 0 || offset < at || offset - at >= segment_alignment)
      return corrupt_segment(name, "is not where the one before ends");
    if (offset > file_bytes || size > file_bytes - offset) return corrupt_segment(name, "ends outside the file");
    out.entries[out.count++] = {static_cast<section>(kind), crc, offset, size};
    at = offset + size;
  }
  if (!all_zero(in.raw(in.left()))) return corrupt_segment("section table", "unused entries are not zero");
  if (at != file_bytes) return corrupt_segment("header", "bytes after the last section");
  return {};
}
}  // namespace

std::string_view name_of(section kind) {
  constexpr std::array<std::string_view, section_kinds + 1> names{"",
                                                                  "seqs",
                                                                  "id_offsets",
                                                                  "id_bytes",
                                                                  "id_flags",
                                                                  "payload_offsets",
                                                                  "payload_bytes",
                                                                  "vectors",
                                                                  "inverse_norms",
                                                                  "sparse_offsets",
                                                                  "sparse_indices",
                                                                  "sparse_values",
                                                                  "text",
                                                                  "graph_header",
                                                                  "graph_level0",
                                                                  "graph_upper_offsets",
                                                                  "graph_upper",
                                                                  "product_codes",
                                                                  "space",
                                                                  "vector_offsets"};
  return names[static_cast<std::size_t>(kind)];
}

failure corrupt_segment(std::string_view part, std::string_view why) {
  failure f(ec::corrupt_data);
  f.log_text.append("segment ").append(part).append(": ").append(why);
  return f;
}

void section_checksum::close_piece() {
  end_slice_if_over();
  byte_writer(crcs_).fixed(crc32c(piece_));
  piece_.clear();
}

void section_checksum::add(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto part = bytes.substr(0, segment_crc_piece - piece_.size());
    if (part.size() == segment_crc_piece) {
      end_slice_if_over();
      byte_writer(crcs_).fixed(crc32c(part));
    } else {
      piece_.append(part);
    }
    bytes.remove_prefix(part.size());
    if (piece_.size() == segment_crc_piece) close_piece();
  }
}

std::uint32_t section_checksum::value() {
  if (!piece_.empty()) close_piece();
  return crc32c(crcs_);
}

std::uint32_t checksum_of(std::string_view section_bytes) {
  std::vector<std::uint32_t> crcs((section_bytes.size() + segment_crc_piece - 1) / segment_crc_piece);
  parallel_for(section_bytes.size(), segment_crc_piece, [&](std::size_t, std::size_t first, std::size_t end) {
    end_slice_if_over();
    crcs[first / segment_crc_piece] = crc32c(section_bytes.substr(first, end - first));
  });
  return crc32c({reinterpret_cast<const char*>(crcs.data()), crcs.size() * sizeof(std::uint32_t)});
}

std::string encode_header(const segment_header& h, const section_table& table, std::uint64_t file_bytes) {
  std::string bytes;
  byte_writer out(bytes);
  out.raw(segment_magic);
  out.fixed(h.has_trailer ? segment_version_with_trailer : h.extended ? segment_version_with_spaces : segment_version);
  out.fixed(static_cast<std::uint32_t>(segment_header_bytes));
  out.raw({reinterpret_cast<const char*>(h.key.owner.bytes.data()), h.key.owner.bytes.size()});
  out.fixed(h.key.collection.value);
  out.fixed(h.key.shard.value);
  out.fixed(static_cast<std::uint32_t>(h.measure));
  out.fixed(h.dimension);
  out.fixed(table.count);
  out.fixed(h.rows);
  out.fixed(h.range.first.value);
  out.fixed(h.range.last.value);
  out.fixed(file_bytes);
  out.fixed(h.spaces);
  out.fixed(std::uint32_t{0});  // the checksum's own place
  for (std::uint32_t i = 0; i < table.count; ++i) {
    const auto& e = table.entries[i];
    out.fixed(static_cast<std::uint32_t>(e.kind));
    out.fixed(e.crc);
    out.fixed(e.offset);
    out.fixed(e.size);
  }
  bytes.resize(segment_header_bytes, '\0');
  std::string crc;
  byte_writer(crc).fixed(header_crc(bytes));
  bytes.replace(crc_offset, crc.size(), crc);
  return bytes;
}

const section_entry* section_table::find(section kind) const {
  for (std::uint32_t i = 0; i < count; ++i)
    if (entries[i].kind == kind) return &entries[i];
  return nullptr;
}

std::string segment_ending(const hnsw_params& graph) {
  return "-m" + std::to_string(graph.m) + "-e" + std::to_string(graph.ef_construction) + ".segment";
}

result<segment_outline> read_outline(std::string_view first_bytes, std::uint64_t file_bytes) {
  if (first_bytes.size() < segment_header_bytes) return corrupt_segment("header", "file is shorter than its header");
  const auto header = first_bytes.substr(0, segment_header_bytes);
  std::uint32_t section_count = 0;
  std::uint64_t said_bytes = 0;
  auto fields = read_fields(header, section_count, said_bytes);
  if (!fields) return fields.error();
  byte_reader crc(header.substr(crc_offset));
  if (crc.fixed<std::uint32_t>() != header_crc(header)) return corrupt_segment("header", "checksum differs");
  if (fields->extended ? said_bytes > file_bytes : said_bytes != file_bytes) return corrupt_segment("header", "file size differs");
  if (section_count > sections_max) return corrupt_segment("header", "too many sections");
  segment_outline outline{*fields, {}, said_bytes};
  if (auto done = read_table(header, section_count, said_bytes, outline.table); !done) return done.error();
  return outline;
}

result<segment_layout> read_layout(std::string_view file) {
  const auto outline = read_outline(file, file.size());
  if (!outline) return outline.error();
  segment_layout layout{outline->header, file.substr(0, outline->bytes), {}};
  std::uint64_t at = segment_header_bytes;
  for (std::uint32_t i = 0; i < outline->table.count; ++i) {
    const auto& [kind, crc, offset, size] = outline->table.entries[i];
    if (!all_zero(file.substr(at, offset - at))) return corrupt_segment(name_of(kind), "gap before it is not zero");
    const auto bytes = file.substr(offset, size);
    if (checksum_of(bytes) != crc) return corrupt_segment(name_of(kind), "checksum differs");
    layout.sections[static_cast<std::size_t>(kind)] = bytes;
    at = offset + size;
  }
  return layout;
}

result<std::vector<segment_layout>> read_space_layouts(std::string_view file, const segment_layout& first) {
  std::vector<segment_layout> all;
  auto end = first.container.size();
  while (all.size() < first.header.spaces) {
    const auto begin = aligned_offset(end);
    if (begin > file.size() || !all_zero(file.substr(end, begin - end))) return corrupt_segment("space", "is not where the one before ends");
    auto next = read_layout(file.substr(begin));
    if (!next) return next.error();
    if (!is_space_of(next->header, first.header)) return corrupt_segment("space", "belongs to another file");
    end = begin + next->container.size();
    all.push_back(*next);
  }
  if (first.header.has_trailer) {
    const auto begin = aligned_offset(end);
    if (begin > file.size() || !all_zero(file.substr(end, begin - end))) return corrupt_segment("trailer", "is not where the containers end");
    if (auto sound = check_trailer(file.substr(begin), begin); !sound) return sound.error();
  } else if (end != file.size()) {
    return corrupt_segment("header", "file size differs");
  }
  return all;
}

}  // namespace waggle
