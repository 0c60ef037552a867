#include "storage/backup/json_archive_reader.hpp"

#include <charconv>

#include "storage/apply/records.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/json/point_request.hpp"

namespace waggle {
namespace {
constexpr std::size_t value_bytes_max = 24u << 20;  ///< a point with the largest vectors fits; its payload comes on top
constexpr std::size_t packed_step = 4 * 1024, plain_step = 64 * 1024;
constexpr std::uint64_t ratio_max = 200, ratio_free_bytes = 1u << 20;
constexpr std::size_t collections_max = 10'000, kept_bytes_max = 64u << 20;

failure not_a_backup(std::string message) { return invalid_backup("format", std::move(message)); }

}  // namespace

result<std::unique_ptr<archive_reader>> json_archive_reader::open(file_input in, bounds limits) {
  const auto magic = in.read(0, 2);
  if (!magic) return magic.error();
  std::unique_ptr<json_archive_reader> reader(new json_archive_reader(std::move(in), std::move(limits)));
  reader->packed_ = *magic == "\x1f\x8b";
  if (reader->packed_) reader->inflater_.start(body_coding::gzip);
  return std::unique_ptr<archive_reader>(std::move(reader));
}

json_archive_reader::json_archive_reader(file_input in, bounds limits)
    : in_(std::move(in)), limits_(std::move(limits)), text_([this](std::string& to) { return unpack(to); }, value_bytes_max + payload_max()) {}

result<bool> json_archive_reader::unpack(std::string& to) {
  const auto piece = in_.read(read_bytes_, packed_ ? packed_step : plain_step);
  if (!piece) return piece.error();
  if (piece->empty()) {
    if (packed_ && !inflater_.finish()) return not_a_backup("The backup is truncated");
    return false;
  }
  read_bytes_ += piece->size();
  const auto before = to.size();
  if (!packed_) {
    to += *piece;
  } else if (const auto fed = inflater_.feed(*piece, to, before + (std::size_t{32} << 20)); !fed) {
    return not_a_backup("The backup is not valid gzip");
  }
  unpacked_bytes_ += to.size() - before;
  if (limits_.foreign && unpacked_bytes_ > limits_.unpacked_bytes_max) return invalid_backup("limit", "The backup unpacks to more than backup.max_unpacked_gb");
  if (limits_.foreign && unpacked_bytes_ > ratio_max * read_bytes_ + ratio_free_bytes)
    return invalid_backup("limit", "The backup unpacks to more than 200 times its size");
  return true;
}

result<json_value> json_archive_reader::parsed() {
  const auto raw = text_.value();
  if (!raw) return raw.error();
  auto value = parser_.parse(*raw);
  if (!value) return not_a_backup("The backup is not valid JSON");
  return value;
}

result<std::string> json_archive_reader::key() {
  const auto name = parsed();
  if (!name) return name.error();
  if (!name->is_string()) return not_a_backup("The backup is not valid JSON");
  std::string text(name->as_string());
  if (auto colon = text_.expect(':'); !colon) return colon.error();
  return text;
}

result<void> json_archive_reader::read_info() {
  const auto info = parsed();
  if (!info) return info.error();
  std::uint64_t version = 0;
  if ((*info)["format_version"].get_uint64(version) && version > backup_record::format_version_with_documents)
    return not_a_backup("The backup has a newer format version; upgrade the node");
  return {};
}

result<void> json_archive_reader::read_top() {
  if (auto open = text_.expect('{'); !open) return open;
  return read_rest_of_top();
}

result<void> json_archive_reader::read_rest_of_top() {
  while (true) {
    const auto name = key();
    if (!name) return name.error();
    if (*name == "collections") {
      if (std::exchange(had_collections_, true)) return not_a_backup("The backup has its collections twice");
      if (auto open = text_.expect('['); !open) return open;
      const auto next = text_.peek();
      if (!next) return next.error();
      at_ = place::between;
      if (*next != ']') return {};
      if (auto close = text_.expect(']'); !close) return close;
    } else if (*name == "info") {
      if (auto read = read_info(); !read) return read;
    } else if (const auto ignored = parsed(); !ignored) {
      return ignored.error();
    }
    const auto more = text_.another('}');
    if (!more) return more.error();
    if (*more) continue;
    if (!had_collections_) return not_a_backup("The backup has no collections");
    const auto rest = text_.peek();
    if (!rest) return rest.error();
    if (*rest != '\0') return not_a_backup("The backup has trailing data");
    at_ = place::behind;
    return {};
  }
}

result<archive_part> json_archive_reader::next() {
  archive_part part;
  if (at_ == place::before)
    if (auto read = read_top(); !read) return read.error();
  if (at_ == place::between) {
    if (limits_.foreign && names_.size() == collections_max) return invalid_backup("limit", "The backup has more than 10000 collections");
    if (auto open = text_.expect('{'); !open) return open.error();
    now_ = {};
    at_ = place::members;
  }
  while (at_ == place::members || at_ == place::points) {
    if (auto read = at_ == place::points ? read_points(part) : read_collection_member(); !read) return read.error();
    if (at_ == place::points && !part.points.empty()) return part;
    if (at_ != place::members) continue;
    const auto more = text_.another('}');
    if (!more) return more.error();
    if (*more) continue;
    auto ended = finish_collection();
    if (!ended) return ended.error();
    part.ended = std::move(*ended);
    const auto another = text_.another(']');
    if (!another) return another.error();
    at_ = place::between;
    if (*another) return part;
    const auto top = text_.another('}');
    if (!top) return top.error();
    at_ = place::behind;
    if (*top)
      if (auto read = read_rest_of_top(); !read) return read.error();
    const auto rest = text_.peek();
    if (!rest) return rest.error();
    if (*rest != '\0') return not_a_backup("The backup has trailing data");
  }
  part.end = true;
  return part;
}

result<void> json_archive_reader::read_collection_member() {
  const auto name = key();
  if (!name) return name.error();
  if (*name == "vectors") {
    if (now_.seen_dimension || now_.points > 0) return not_a_backup("A collection has its vectors twice");
    if (auto open = text_.expect('['); !open) return open;
    const auto next = text_.peek();
    if (!next) return next.error();
    if (*next == ']') return text_.expect(']');
    at_ = place::points;
    return {};
  }
  const auto value = parsed();
  if (!value) return value.error();
  if (*name == "name") {
    if (!value->is_string()) return not_a_backup("A collection has no name");
    now_.name = bare_name_of(value->as_string());
  } else if (*name == "dimension") {
    if (!value->get_uint64(now_.dimension.emplace())) return not_a_backup("A collection's dimension must be an integer");
  } else if (*name == "metric") {
    now_.metric = value->is_string() ? std::string(value->as_string()) : value->to_text();
  } else if (*name == "metadata" && value->is_object()) {
    if ((*value)["config"].is_object()) now_.config = (*value)["config"].to_text();
    if (std::uint64_t n = 0; (*value)["vector_count"].get_uint64(n)) now_.said_points = n;
    if ((*value)["content_sha256"].is_string()) now_.sha256 = (*value)["content_sha256"].as_string();
  }
  return {};
}

/// Leaves `points` when the last one was read.
result<void> json_archive_reader::read_points(archive_part& part) {
  std::size_t bytes = 0;
  while (bytes < page_bytes && part.points.size() < page_points) {
    auto p = read_one_point();
    if (!p) return p.error();
    now_.some_lack_vector |= p->vector.empty();
    if (!now_.seen_dimension && !p->vector.empty()) now_.seen_dimension = p->vector.size();
    if (!p->vector.empty() && (p->vector.size() != *now_.seen_dimension || (now_.dimension && p->vector.size() != *now_.dimension)))
      return not_a_backup("Vector '" + p->id.str() + "' of collection '" + now_.name + "' has the wrong dimension");
    if (limits_.hash) digest_.add(*p);
    const auto size = logical_bytes(*p);
    bytes += size;
    now_.bytes += size;
    ++now_.points;
    part.points.push_back(std::move(*p));
    const auto more = text_.another(']');
    if (!more) return more.error();
    if (*more) continue;
    at_ = place::members;
    return {};
  }
  return {};
}

result<point> json_archive_reader::read_one_point() {
  const auto value = parsed();
  if (!value) return value.error();
  if (!value->is_object() || (*value)["id"].missing()) return not_a_backup("A vector of collection '" + now_.name + "' has no id");
  auto p = rest::read_archived_point(*value, payload_max());
  if (!p) return not_a_backup("A vector of collection '" + now_.name + "' is not valid: " + p.error().message);
  if ((*value)["integer_id"].is_bool() && (*value)["integer_id"].as_bool()) {
    std::uint64_t n = 0;
    const auto& text = p->id.str();
    const auto end = std::from_chars(text.data(), text.data() + text.size(), n).ptr;
    if (end != text.data() + text.size() || std::to_string(n) != text) return not_a_backup("An id is marked as an integer but is not one");
    p->id = point_id::from_integer(n);
  }
  if (std::int64_t stage = 0; (*value)["stage"].get_int64(stage) && stage > 0 && is_staged(-stage)) p->expires_ms = -stage;
  return p;
}

result<archived_collection> json_archive_reader::finish_collection() {
  const auto name = collection_name::parse(now_.name);
  if (!name && now_.name != graph_collection_name) return not_a_backup("A collection's name is not valid: " + name.error().message);
  if (!names_.insert(now_.name).second) return not_a_backup("The backup has collection '" + now_.name + "' twice");
  if (now_.said_points && *now_.said_points != now_.points)
    return not_a_backup("Collection '" + now_.name + "' has a different number of vectors than the backup declares");
  if (limits_.hash) {
    const auto found = digest_.take_hex();
    if (!now_.sha256.empty() && found != now_.sha256)
      return invalid_backup("checksum", "The vectors of collection '" + now_.name + "' do not match their checksum");
  }
  const said_collection said{now_.name, now_.metric, now_.config, now_.dimension.value_or(now_.seen_dimension.value_or(0))};
  auto out = read_collection_settings(said, limits_.defaults, parser_);
  if (now_.some_lack_vector && out.problem.empty() && !out.config.may_lack_default_vector())
    return not_a_backup("A vector of collection '" + now_.name + "' has the wrong dimension");
  out.points = now_.points;
  out.bytes = now_.bytes;
  out.sha256 = now_.sha256;
  // Whoever reads a whole backup keeps what its collections are.
  kept_bytes_ += out.notes.size();
  for (const auto& alias : out.aliases) kept_bytes_ += sizeof alias + alias.size();
  if (limits_.foreign && kept_bytes_ > kept_bytes_max) return invalid_backup("limit", "The total size of the metadata and aliases of the backup's collections is too large");
  return out;
}

}  // namespace waggle
