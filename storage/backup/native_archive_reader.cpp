#include "storage/backup/native_archive_reader.hpp"

#include <algorithm>

#include "storage/apply/records.hpp"
#include "storage/backup/backup_file.hpp"
#include "storage/backup/json_pieces.hpp"
#include "storage/chunk_stage.hpp"

namespace waggle {
namespace {
constexpr std::size_t kept_bytes_max = 64u << 20;

failure not_a_backup(std::string message) { return invalid_backup("format", std::move(message)); }
}  // namespace

result<native::file> open_native_file(const std::filesystem::path& path, native::file::bounds limits) {
  auto in = file_input::open(path);
  if (!in) return in.error();
  const auto shared = std::make_shared<file_input>(std::move(*in));
  auto read = [shared](std::uint64_t offset, std::size_t length) { return shared->read(offset, length); };
  return native::file::open(std::move(read), shared->bytes(), limits);
}

result<std::unique_ptr<archive_reader>> native_archive_reader::open(const std::vector<std::filesystem::path>& paths, bounds limits) {
  std::vector<native::file> files;
  for (const auto& path : paths) {
    auto one = open_native_file(path, {limits.payload_bytes_max, limits.foreign, limits.unpacked_bytes_max});
    if (!one) return one.error();
    files.push_back(std::move(*one));
  }
  return open(std::move(files), std::move(limits));
}

result<std::unique_ptr<archive_reader>> native_archive_reader::open(std::vector<native::file> files, bounds limits) {
  for (std::size_t i = 0; i < files.size(); ++i) {
    const bool last = i + 1 == files.size();
    if (last ? !files[i].base_id().empty() : files[i].base_id() != files[i + 1].id())
      return not_a_backup("The backup is incremental, and its base backup is missing");
  }
  return std::unique_ptr<archive_reader>(new native_archive_reader(std::move(files), std::move(limits)));
}

result<void> native_archive_reader::begin_collection() {
  const auto* one = &files_.front().sections()[at_];
  lanes_.push_back({native::entry_cursor(files_.front(), *one, limits_.hash)});
  for (std::size_t i = 1; one->since; ++i) {
    if (i == files_.size()) return not_a_backup("Collection '" + one->name + "' has no full backup at the start of its chain");
    const auto& older = files_[i].sections();
    const auto base = std::ranges::find_if(older, [&one](const section& s) { return s.at.collection == one->at.collection; });
    if (base == older.end() || base->at.shards != *one->since || base->dimension != one->dimension)
      return not_a_backup("Collection '" + one->name + "' does not continue from the state in its base backup");
    one = &*base;
    lanes_.push_back({native::entry_cursor(files_[i], *one, limits_.hash)});
  }
  graphs_.emplace(files_[lanes_.size() - 1], *one);
  points_ = bytes_ = 0;
  return {};
}

result<const native::entry*> native_archive_reader::next_live() {
  while (true) {
    const lane* first = nullptr;
    for (auto& one : lanes_) {
      if (one.taken) {
        const auto next = one.cursor.next();
        if (!next) return next.error();
        one.now = *next;
        one.taken = false;
      }
      if (one.now && (!first || one.now->id < first->now->id)) first = &one;
    }
    if (!first) return nullptr;
    for (auto& one : lanes_) one.taken = one.now && one.now->id == first->now->id;
    // What has ended since it was saved was not there any more.
    const auto ends_ms = first == &lanes_.front() ? 0 : first->now->expires_ms;
    if (first->now->gone || has_lapsed(ends_ms, files_.front().taken_ms())) continue;
    if (limits_.hash) root_.add(first->cursor.leaf());
    return first->now;
  }
}

result<archive_part> native_archive_reader::next() {
  archive_part part;
  part.end = at_ == files_.front().sections().size();
  if (part.end) return part;
  if (lanes_.empty())
    if (auto begun = begin_collection(); !begun) return begun.error();
  const auto dimension = files_.front().sections()[at_].dimension;
  for (std::size_t bytes = 0; bytes < page_bytes && part.points.size() < page_points;) {
    const auto entry = next_live();
    if (!entry) return entry.error();
    if (!*entry) return with_rest(std::move(part));
    auto p = native::read_point(**entry, dimension, limits_.foreign, limits_.payload_bytes_max);
    if (!p) return p.error();
    const auto size = logical_bytes(*p);
    bytes += size;
    bytes_ += size;
    ++points_;
    part.points.push_back(std::move(*p));
  }
  return part;
}

result<archive_part> native_archive_reader::with_rest(archive_part part) {
  auto piece = graphs_->next();
  if (!piece) return piece.error();
  if (*piece) {
    if (limits_.graphs) part.graph = std::move(*piece);
    return part;
  }
  auto ended = finish_collection();
  if (!ended) return ended.error();
  part.ended = std::move(*ended);
  return part;
}

result<archived_collection> native_archive_reader::finish_collection() {
  const auto& one = files_.front().sections()[at_++];
  lanes_.clear();
  const auto text = files_.front().head_of(one);
  if (!text) return text.error();
  const auto json = parser_.parse(*text);
  if (!json) return not_a_backup("Collection '" + one.name + "' has a malformed description in the backup");
  const auto metric = (*json)["metric"], config = (*json)["metadata"]["config"];
  const said_collection said{bare_name_of(one.name), metric.is_string() ? std::string(metric.as_string()) : std::string(),
                             config.is_object() ? config.to_text() : std::string(), one.dimension};
  const auto name = collection_name::parse(said.name);
  if (!name && said.name != graph_collection_name) return not_a_backup("A collection's name is not valid: " + name.error().message);
  if (!names_.insert(said.name).second) return not_a_backup("The backup has collection '" + said.name + "' twice");
  if (points_ != one.points) return not_a_backup("Collection '" + said.name + "' has a different number of vectors than the backup declares");
  auto out = read_collection_settings(said, limits_.defaults, parser_);
  out.points = points_;
  out.bytes = bytes_;
  if (limits_.hash) out.merkle_root = to_hex(root_.take());
  kept_bytes_ += out.notes.size();
  for (const auto& alias : out.aliases) kept_bytes_ += sizeof alias + alias.size();
  if (limits_.foreign && kept_bytes_ > kept_bytes_max)
    return invalid_backup("limit", "The total size of the metadata and aliases of the backup's collections is too large");
  return out;
}

}  // namespace waggle
