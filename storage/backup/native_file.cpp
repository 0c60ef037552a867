#include "storage/backup/native_file.hpp"

#include <algorithm>

#include "base/json.hpp"
#include "base/limits.hpp"
#include "storage/backup/json_pieces.hpp"

namespace waggle::native {
namespace {
constexpr std::size_t foreign_frame_bytes_max = 16u << 20;  ///< what the largest vector takes fits; payloads come on top
constexpr std::size_t frame_bytes_max = 1u << 30;
constexpr std::uint64_t ratio_max = 200, ratio_free_bytes = 1u << 20;
constexpr std::size_t collections_max = 10'000;
constexpr std::size_t shards_max = 64, id_bytes_max = 64, name_bytes_max = 1024;

failure damaged(std::string message) { return invalid_backup("format", std::move(message)); }

std::string text_in(json_value of, std::string_view name) {
  const auto value = of[name];
  return value.is_string() ? std::string(value.as_string()) : std::string();
}
std::uint64_t number_in(json_value of, std::string_view name) {
  std::uint64_t n = 0;
  static_cast<void>(of[name].get_uint64(n));
  return n;
}
std::vector<std::uint64_t> numbers_in(json_value list) {
  std::vector<std::uint64_t> out;
  if (!list.is_array() || list.size() > shards_max) return out;
  for (const auto one : list.as_array())
    if (!json_value(one).get_uint64(out.emplace_back())) return {};
  return out;
}

/// `open`: the collection that has begun, and not ended.
bool may_come(frame_kind kind, const std::optional<file::section>& open, std::uint32_t version) {
  switch (kind) {
    case frame_kind::entries: return open && open->graphs_at == 0;
    case frame_kind::graph: return open && !open->since && version >= version_with_graphs;
    case frame_kind::collection_end: return open.has_value();
    default: return !open;
  }
}
}  // namespace

result<file> file::open(source from, std::uint64_t bytes, bounds limits) {
  file out(std::move(from), bytes, limits);
  if (auto looked = out.look_through(); !looked) return looked.error();
  return out;
}

result<file::frame> file::read(std::uint64_t at) const {
  const auto start = from_(at, frame_head_bytes);
  if (!start) return start.error();
  const auto head = read_frame_head(*start);
  if (!head) return head.error();
  if (head->whole() > bytes_ - at) return damaged("The backup is truncated");
  const auto bytes_max = limits_.foreign ? foreign_frame_bytes_max + limits_.payload_bytes_max : frame_bytes_max;
  if (head->bytes > bytes_max || head->packed_bytes > bytes_max + bytes_max / 128)
    return invalid_backup("limit", "A frame of the backup is too large");
  const auto whole = from_(at, static_cast<std::size_t>(head->whole()));
  if (!whole) return whole.error();
  if (whole->size() != head->whole()) return damaged("The backup is truncated");
  auto content = unpack_frame(*whole, bytes_max);
  if (!content) return content.error();
  return frame{head->kind, std::move(*content), at + head->whole()};
}

result<void> file::begin(const std::string& about) {
  json_parser parser;
  const auto json = parser.parse(about);
  if (!json || !json->is_object()) return damaged("The backup's description is missing or malformed");
  id_ = text_in(*json, "id");
  base_id_ = text_in(*json, "base_id");
  base_checksum_ = text_in(*json, "base_checksum");
  from_lsn_ = number_in(*json, "from_lsn");
  taken_ms_ = static_cast<std::int64_t>(number_in(*json, "taken_ms"));
  if (id_.size() > id_bytes_max || base_id_.size() > id_bytes_max || base_checksum_.size() > id_bytes_max)
    return damaged("The backup's description is missing or malformed");
  return {};
}

result<file::section> file::read_head(const std::string& text, std::uint64_t at) {
  if (limits_.foreign && sections_.size() == collections_max) return invalid_backup("limit", "The backup has more than 10000 collections");
  json_parser parser;
  const auto json = parser.parse(text);
  if (!json || !json->is_object()) return damaged("A collection of the backup has a malformed description");
  section one;
  one.head_at = at;
  one.name = text_in(*json, "name");
  const auto dimension = number_in(*json, "dimension");
  if ((dimension == 0 && (*json)["metadata"]["config"]["named_vectors"].missing()) || dimension > limits::dimension_max || one.name.size() > name_bytes_max)
    return damaged("A collection of the backup has a malformed description");
  one.dimension = static_cast<std::uint32_t>(dimension);
  one.points = number_in((*json)["metadata"], "vector_count");
  one.at = {number_in((*json)["state"], "collection"), numbers_in((*json)["state"]["shards"])};
  if (const auto since = (*json)["state"]["since"]; !since.missing()) one.since = numbers_in(since);
  if (one.since && (base_id_.empty() || one.since->size() != one.at.shards.size()))
    return damaged("Collection '" + one.name + "' is incremental, but has no valid base");
  return one;
}

/// about · (collection · entries… · graphs… · its end)… · end, and nothing else.
result<void> file::look_through() {
  const auto start = from_(0, header_bytes);
  if (!start) return start.error();
  const auto version = read_header(*start);
  if (!version) return version.error();
  version_ = *version;
  merkle_root all;
  std::uint64_t at = header_bytes, unpacked = 0;
  std::optional<section> open;
  for (bool first = true;; first = false) {
    const auto bytes = from_(at, frame_head_bytes);
    if (!bytes) return bytes.error();
    if (bytes->size() < frame_head_bytes) return damaged("The backup is truncated");
    const auto head = read_frame_head(*bytes);
    if (!head) return head.error();
    unpacked += head->bytes;
    if (limits_.foreign && unpacked > limits_.unpacked_bytes_max)
      return invalid_backup("limit", "The backup unpacks to more than backup.max_unpacked_gb");
    if (limits_.foreign && unpacked > ratio_max * bytes_ + ratio_free_bytes)
      return invalid_backup("limit", "The backup unpacks to more than 200 times its size");
    if (first != (head->kind == frame_kind::about) || !may_come(head->kind, open, version_))
      return damaged("The frames of the backup are out of order");
    if (head->kind == frame_kind::graph && open->graphs_at == 0) open->graphs_at = at;
    if (head->kind == frame_kind::entries || head->kind == frame_kind::graph) {
      if (head->whole() > bytes_ - at) return damaged("The backup is truncated");
      at += head->whole();
      continue;
    }
    const auto part = read(at);
    if (!part) return part.error();
    byte_reader r(part->content);
    const auto take_hash = [&r](merkle_root::hash& to) {
      const auto raw = r.raw(to.size());
      if (r.ok()) std::ranges::copy(raw, to.begin());
    };
    if (head->kind == frame_kind::end) {
      const auto collections = r.fixed<std::uint64_t>();
      merkle_root::hash said{};
      take_hash(said);
      if (!r.done() || collections != sections_.size() || said != all.take())
        return damaged("The backup is incomplete: its trailer does not match its content");
      return part->behind == bytes_ ? result<void>() : damaged("The backup has trailing data");
    }
    all.add(merkle_root::of_leaf(part->content));
    at = part->behind;
    if (head->kind == frame_kind::about) {
      if (auto begun = begin(part->content); !begun) return begun;
    } else if (head->kind == frame_kind::collection) {
      auto one = read_head(part->content, at - head->whole());
      if (!one) return one.error();
      open = std::move(*one);
      open->entries_at = at;
    } else {
      open->entries = r.fixed<std::uint64_t>();
      take_hash(open->root);
      if (open->graphs_at != 0) take_hash(open->graphs_root);
      if (!r.done()) return damaged("The end of collection '" + open->name + "' is damaged");
      sections_.push_back(std::move(*open));
      open.reset();
    }
  }
}

result<std::string> file::head_of(const section& one) const {
  auto part = read(one.head_at);
  if (!part) return part.error();
  return std::move(part->content);
}

result<const entry*> entry_cursor::next() {
  while (rest_.ok() && rest_.left() == 0) {
    auto part = file_.read(next_at_);
    if (!part) return part.error();
    if (part->kind == frame_kind::collection_end || part->kind == frame_kind::graph) {
      if (seen_ != section_.entries)
        return damaged("Collection '" + section_.name + "' has a different number of entries than the backup declares");
      if (hash_ && root_.take() != section_.root)
        return invalid_backup("checksum", "The vectors of collection '" + section_.name + "' do not match their checksum");
      return nullptr;
    }
    if (part->kind != frame_kind::entries) return damaged("The frames of the backup are out of order");
    next_at_ = part->behind;
    content_ = std::move(part->content);
    rest_ = byte_reader(content_);
  }
  if (!read_entry(rest_, now_) || now_.id <= last_id_)
    return damaged("The entries of collection '" + section_.name + "' are damaged or out of order");
  if (now_.gone && !section_.since) return damaged("Collection '" + section_.name + "' has a delete entry, but is not incremental");
  last_id_ = now_.id;
  ++seen_;
  if (hash_) {
    leaf_ = merkle_root::of_leaf(now_.bytes);
    root_.add(leaf_);
  }
  return &now_;
}

result<std::optional<graph_piece>> graph_cursor::next() {
  if (next_at_ == 0) return std::nullopt;
  const auto part = file_.read(next_at_);
  if (!part) return part.error();
  if (part->kind != frame_kind::graph) {
    next_at_ = 0;
    if (root_.take() == section_.graphs_root) return std::nullopt;
    return invalid_backup("checksum", "The graphs of collection '" + section_.name + "' do not match their checksum");
  }
  next_at_ = part->behind;
  root_.add(merkle_root::of_leaf(part->content));
  byte_reader r(part->content);
  const shard_id shard(r.fixed<std::uint32_t>());
  if (!r.ok() || shard.value >= section_.at.shards.size()) return damaged("Collection '" + section_.name + "' has a graph for an unknown shard");
  return graph_piece{shard, std::string(r.raw(r.left()))};
}

}  // namespace waggle::native
