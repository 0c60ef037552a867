#include "storage/segment/carried_graph.hpp"

#include <algorithm>
#include <filesystem>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/limits.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/inherited_file.hpp"

namespace waggle {
namespace {
constexpr std::size_t head_bytes = 6 * sizeof(std::uint32_t);
constexpr std::size_t read_bytes_max = 1u << 20;  ///< of vectors and links, for one piece
constexpr std::size_t link_bytes = 3;             ///< four times the rows of the largest segment

failure damaged(std::string_view why) { return corrupt_segment("carried graph", why); }

template <class T>
std::string_view bytes_of(std::span<const T> values) {
  return {reinterpret_cast<const char*>(values.data()), values.size_bytes()};
}

/// It does not give away the id of a point that was deleted. SHA-256 over all of the vector would slow a backup down.
std::uint64_t hash_of_row(std::string_view id, std::string_view vector, std::string& scratch) {
  byte_writer w(scratch.assign(id));
  w.fixed(crc32c(vector.substr(0, vector.size() / 2)));
  w.fixed(crc32c(vector.substr(vector.size() / 2)));
  return content_hash(scratch);
}

struct open_graph {
  file_reader file;
  segment_outline outline;

  /// Items `first .. end-1` of a section whose items have `size` bytes each.
  result<std::string> read(section kind, std::uint64_t first, std::uint64_t end, std::uint64_t size) const {
    const auto* entry = outline.table.find(kind);
    if (!entry || end > entry->size / size) return corrupt_segment(name_of(kind), "is too short");
    return file.read(entry->offset + first * size, (end - first) * size);
  }
};

result<std::optional<open_graph>> open_largest(const std::string& directory, const graph_piece_place& place) {
  std::optional<open_graph> largest;
  const auto ending = segment_ending(place.built_with);
  std::error_code none;
  for (std::filesystem::directory_iterator entry(directory, none), end; !none && entry != end; entry.increment(none)) {
    if (!entry->path().native().ends_with(ending)) continue;
    auto file = file_reader::open(entry->path());
    if (!file && file.error().code == ec::not_found) continue;  // merged just now
    const auto first = file ? file->read(0, segment_header_bytes) : file.error();
    const auto outline = first ? read_outline(*first, file->size()) : first.error();
    if (!outline) return outline.error();
    if (outline->header.key != header_key_of(entry->path().native(), place.shard)) return corrupt_segment("header", "it is another shard's");
    if (outline->table.find(section::graph_level0) && (!largest || outline->header.rows > largest->outline.header.rows))
      largest.emplace(open_graph{std::move(*file), *outline});
  }
  return largest;
}

result<std::vector<std::uint64_t>> hashes_of_rows(const open_graph& from, std::uint32_t first, std::uint32_t end) {
  const auto vector_bytes = from.outline.header.dimension * sizeof(float);
  const auto vectors = from.read(section::vectors, first, end, vector_bytes);
  if (!vectors) return vectors.error();
  const auto stored = from.read(section::id_offsets, first, end + 1, sizeof(std::uint64_t));
  if (!stored) return stored.error();
  std::vector<std::uint64_t> offsets(end - first + 1);
  std::memcpy(offsets.data(), stored->data(), stored->size());
  if (!std::is_sorted(offsets.begin(), offsets.end()) || offsets.back() - offsets.front() > limits::point_id_bytes_max * offsets.size())
    return corrupt_segment(name_of(section::id_offsets), "are none");
  const auto ids = from.read(section::id_bytes, offsets.front(), offsets.back(), 1);
  if (!ids) return ids.error();
  std::vector<std::uint64_t> hashes;
  std::string scratch;
  byte_reader id(*ids), vector(*vectors);
  for (std::size_t i = 1; i < offsets.size(); ++i) hashes.push_back(hash_of_row(id.raw(offsets[i] - offsets[i - 1]), vector.raw(vector_bytes), scratch));
  return hashes;
}
}  // namespace

result<graph_piece_head> head_of_graph_piece(std::string_view piece) {
  graph_piece_head h;
  byte_reader r(piece);
  for (auto* field : {&h.graph.checksum, &h.graph.m, &h.graph.ef_construction, &h.graph.rows, &h.first, &h.end}) *field = r.fixed<std::uint32_t>();
  if (!r.ok() || h.first >= h.end || h.end > h.graph.rows) return damaged("a piece does not say what it is");
  return h;
}

result<std::string> read_graph_piece(const std::string& directory, const graph_piece_place& place) {
  const auto largest = open_largest(directory, place);
  if (!largest) return largest.error();
  if (!*largest || place.first >= (*largest)->outline.header.rows) return std::string();
  const auto& [header, table, container_bytes] = (*largest)->outline;
  std::vector<std::uint32_t> list(graph_view::stride_for(place.built_with.m));
  const auto list_bytes = list.size() * sizeof(std::uint32_t);
  const auto end = static_cast<std::uint32_t>(std::min(header.rows, place.first + read_bytes_max / (header.dimension * sizeof(float) + list_bytes)));
  const auto hashes = hashes_of_rows(**largest, place.first, end);
  if (!hashes) return hashes.error();
  const auto lists = (*largest)->read(section::graph_level0, place.first, end, list_bytes);
  if (!lists) return lists.error();
  std::string piece;
  byte_writer w(piece);
  for (const std::uint32_t field : {table.find(section::graph_level0)->crc, place.built_with.m, place.built_with.ef_construction,
                                    static_cast<std::uint32_t>(header.rows), place.first, end})
    w.fixed(field);
  for (std::size_t i = 0; i < hashes->size(); ++i) {
    std::memcpy(list.data(), lists->data() + i * list_bytes, list_bytes);
    const std::span links(list.begin(), std::find(list.begin(), list.end(), no_row));
    w.fixed((*hashes)[i]);
    w.varint(links.size());
    const auto at = piece.size();
    piece.resize(at + links.size() * link_bytes);
    for (std::size_t n = 0; n < links.size(); ++n) std::memcpy(&piece[at + n * link_bytes], &links[n], link_bytes);
  }
  return piece;
}

bool carried_graph::add_rows(std::string_view bytes, const graph_piece_head& head) {
  byte_reader r(bytes);
  for (auto row = head.first; row < head.end; ++row) {
    rows_.emplace_back(r.fixed<std::uint64_t>(), row);
    const auto count = r.varint();
    if (!r.ok() || count == 0 || count > stride_ || count * link_bytes > r.left()) return false;
    for (std::uint64_t i = 0; i < count; ++i) {
      std::uint32_t to = 0;
      std::memcpy(&to, r.raw(link_bytes).data(), link_bytes);
      if (to >= head.graph.rows) return false;
      links_.push_back(to);
    }
    links_.resize(rows_.size() * stride_, no_row);
  }
  return r.done();
}

result<carried_graph> carried_graph::join(std::span<const std::string> pieces, const hnsw_params& wanted) {
  const auto first = head_of_graph_piece(pieces.empty() ? std::string_view() : pieces.front());
  if (!first) return first.error();
  const auto& whole = first->graph;
  if (whole.m != wanted.m || whole.ef_construction != wanted.ef_construction) return failure(ec::conflict, "It was built with other parameters");
  carried_graph out;
  out.stride_ = graph_view::stride_for(wanted.m);
  for (const std::string_view piece : pieces) {
    const auto head = head_of_graph_piece(piece);
    if (!head) return head.error();
    if (head->graph != whole || head->first != out.rows_.size()) return damaged("its pieces don't go together");
    if (!out.add_rows(piece.substr(head_bytes), *head)) return damaged("a row can't be read");
  }
  if (out.rows_.size() != whole.rows) return damaged("its end is missing");
  if (checksum_of(bytes_of<std::uint32_t>(out.links_)) != whole.checksum) return damaged("checksum differs");
  std::sort(out.rows_.begin(), out.rows_.end());
  return out;
}

std::optional<earlier_graph> carried_graph::laid_over(std::span<const picked_row> rows) const {
  earlier_graph earlier{{}, std::vector(rows_.size(), no_row)};
  earlier.graph.count = static_cast<std::uint32_t>(rows_.size());
  earlier.graph.stride = stride_;
  earlier.graph.level0 = links_;
  std::size_t found = 0;
  std::string scratch;
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    const auto fields = rows[i].source->row(rows[i].number);
    const auto hash = hash_of_row(fields.id, bytes_of(fields.vector), scratch);
    const auto was = std::lower_bound(rows_.begin(), rows_.end(), std::pair(hash, 0u));
    if (was == rows_.end() || was->first != hash) continue;
    earlier.rows[was->second] = i;
    ++found;
  }
  return 2 * found > rows_.size() ? std::optional(std::move(earlier)) : std::nullopt;
}

}  // namespace waggle
