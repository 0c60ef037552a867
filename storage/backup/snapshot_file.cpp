#include "storage/backup/snapshot_file.hpp"

#include "storage/apply/records.hpp"
#include "storage/apply/vector_rules.hpp"
#include "storage/backup/collection_settings.hpp"
#include "storage/backup/points_root.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/schema/notes_document.hpp"

namespace waggle {

snapshot_cursor::snapshot_cursor(const tenant_context& who, const collection_record& of,
                                 const snapshot_record& snapshot)
    : schema_(of.config.vectors), expected_(snapshot.points) {
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) {
    const auto prefix = tenant_keyspace(who).snapshot_point(of.id, shard_id(s), snapshot.id, "");
    lanes_.push_back({prefix, prefix});
  }
}

result<void> snapshot_cursor::fill(const collection_store& store, lane& one) const {
  constexpr std::size_t all_pages_bytes = 1U << 20;
  const auto page_bytes = all_pages_bytes / lanes_.size();
  const auto begin = std::exchange(one.from, {});
  std::size_t bytes = 0;
  result<void> decoded;
  const auto add = [&](std::string_view key, std::string_view value) {
    auto record = decode_point(key.substr(one.prefix.size()), value);
    if (!record) {
      decoded = record.error();
      return false;
    }
    // As a restore does, this leaves out the vectors that the collection has dropped since.
    drop_undeclared(schema_, record->data);
    one.page.push_back(std::move(record->data));
    bytes += key.size() + value.size();
    if (bytes < page_bytes) return true;
    one.from.assign(key).push_back('\0');
    return false;
  };
  const auto end = tenant_keyspace::after_prefix(one.prefix);
  const auto scanned = store.scan(kv_family::points, begin, end, add, page_bytes + page_bytes / 4);
  return scanned ? decoded : scanned;
}

result<std::optional<point>> snapshot_cursor::next(const collection_store& store) {
  lane* first = nullptr;
  for (auto& one : lanes_) {
    if (one.page.empty() && !one.from.empty())
      if (auto filled = fill(store, one); !filled) return filled.error();
    if (!one.page.empty() && (first == nullptr || one.page.front().id < first->page.front().id)) first = &one;
  }
  if (first == nullptr) {
    if (seen_ == expected_) return std::optional<point>();
    return failure(ec::not_ready, "The snapshot is still being made, or has been deleted; retry");
  }
  std::optional<point> taken(std::move(first->page.front()));
  first->page.pop_front();
  ++seen_;
  return taken;
}

snapshot_file_writer::snapshot_file_writer(const tenant_context& who, collection_record of, snapshot_record snapshot)
    : collection_(std::move(of)),
      snapshot_(std::move(snapshot)),
      points_(who, collection_, snapshot_),
      out_([this](std::string_view bytes) { return piece_.append(bytes), result<void>(); }, watch_) {}

result<void> snapshot_file_writer::begin() {
  // The file may be handed to others, so it names neither its tenant nor the collection's other names.
  auto shown = collection_;
  shown.owner = {};
  shown.uuid = {};
  shown.aliases.clear();
  if (snapshot_.index_schemas) {
    auto notes = with_index_schemas(shown.notes, *snapshot_.index_schemas);
    if (!notes) return notes.error();
    shown.notes = std::move(*notes);
  }
  std::string about;
  json_writer(about).begin_object().member("id", snapshot_.id).member("taken_ms", snapshot_.created_ms).end_object();
  auto version = shown.config.has_new_vector_kinds() ? native::version_with_vectors : native::first_version;
  if (collection_.schema()->stages_documents()) version = native::version_with_documents;
  if (auto written = out_.begin(version, about); !written) return written;
  std::string head;
  json_writer w(head);
  w.begin_object();
  write_collection_settings(w, shown, snapshot_.points, "");
  w.end_object();
  return out_.begin_collection(head);
}

result<std::string> snapshot_file_writer::next_piece(const collection_store& store) {
  if (!std::exchange(begun_, true))
    if (auto written = begin(); !written) return written.error();
  for (const auto before = piece_.size(); piece_.size() == before;) {
    const auto next = points_.next(store);
    if (!next) return next.error();
    finished_ = !*next;
    auto written = finished_ ? out_.end_collection(snapshot_.points) : out_.add(**next);
    if (written && finished_) written = out_.end();
    if (!written) return written.error();
  }
  return std::exchange(piece_, {});
}

result<std::string> merkle_root_of(snapshot_cursor& points, const collection_store& store, const work_watch& watch) {
  points_root root;
  while (!watch.stopped()) {
    const auto next = points.next(store);
    if (!next) return next.error();
    if (!*next) return root.take_hex();
    root.add(**next);
  }
  return failure(ec::shutting_down);
}

}  // namespace waggle
