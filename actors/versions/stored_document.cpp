#include "actors/versions/stored_document.hpp"

#include <algorithm>
#include <set>

#include "actors/data/collection_reader.hpp"
#include "actors/versions/chunk_metadata.hpp"
#include "base/limits.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle::documents {
namespace {

std::string key_of_point(const collection_reader& reader, const std::string& id) {
  const auto& record = reader.record();
  return reader.keys().point(record.id, shard_of(id, record.config.shard_count), id);
}

result<void> add_point(stored_document& document, std::string_view id, std::string_view value) {
  auto record = decode_marked_point(id, value);
  if (!record) return record.error();
  document.bytes += value.size();
  if (document.bytes > 2 * limits::log_entry_bytes_max)
    return failure(ec::payload_too_large, "The points with the id '" + document.id + "' exceed 512 MiB");
  add_version(document.versions, record->seq);
  document.point_ids.emplace_back(id);
  if (is_staged(record->data.expires_ms)) {
    if (id == head_id(document.id)) document.pending = manifest_in(record->data.payload);
    document.staged.emplace_back(std::move(record->data), record->seq);
  } else if (!record->data.expired(system_clock().unix_ms())) {
    document.current.emplace_back(std::move(record->data), record->seq);
  }
  return {};
}

/// `whole` is the value of the point that has the document's own id.
result<stored_document> read_points(const collection_reader& reader, const std::string& id,
                                    const collection_store::value& whole) {
  stored_document document;
  document.id = id;
  auto added = whole ? add_point(document, id, *whole) : result<void>();
  if (!added) return added.error();
  const auto add_chunk = [&](std::string_view key, std::string_view value) {
    if (const auto chunk = tenant_keyspace::rest(key); is_chunk_of(id, chunk))
      added = add_point(document, chunk, value);
    return added.has_value();
  };
  const auto scanned = reader.store().marking_lost().scan(kv_family::points, key_of_point(reader, id + "#0"),
                                                          key_of_point(reader, id + "#:"), add_chunk);
  if (!scanned) return scanned.error();
  if (!added) return added.error();
  std::ranges::stable_sort(document.current, {}, &stored_chunk::index);
  std::ranges::stable_sort(document.staged, {}, &stored_chunk::index);
  return document;
}

result<void> visit_shards(const collection_reader& reader, std::int64_t stage,
                          const std::function<bool(std::string_view id)>& visit) {
  const auto& record = reader.record();
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s)
    if (auto visited = visit_staged(reader.store(), reader.keys(), record.id, shard_id(s), stage, visit); !visited)
      return visited;
  return {};
}

bool is_head(std::string_view id) { return id.ends_with("#00"); }

}  // namespace

std::optional<published_version> stored_document::published() const {
  if (auto version = current.empty() ? std::nullopt : version_in(current.front().data.payload)) return version;
  for (const auto& chunk : current)
    if (chunk.index > 0 && is_document_chunk(chunk.data.id.str(), chunk.data.payload))
      return published_version{{"", "", metadata_of_chunk(chunk.data.payload)}, 0};
  return std::nullopt;
}

result<stored_document> read_document(const collection_reader& reader, const std::string& id) {
  constexpr int reads_max = 8;
  const auto store = reader.store().marking_lost();
  auto whole = store.get(key_of_point(reader, id));
  // A version of one chunk can replace one of several between the two reads, or the other way round.
  for (int reads = 0; whole && reads < reads_max; ++reads) {
    auto document = read_points(reader, id, *whole);
    if (!document) return document;
    const auto before = std::exchange(whole, store.get(key_of_point(reader, id)));
    if (whole && *whole == *before) return document;
  }
  if (!whole) return whole.error();
  return failure(ec::conflict, "Concurrent writes keep changing document '" + id + "'; retry");
}

result<std::optional<pending_manifest>> read_manifest(const collection_reader& reader, const std::string& id) {
  const auto head = head_id(id);
  const auto value = reader.store().marking_lost().get(key_of_point(reader, head));
  if (!value) return value.error();
  if (!*value) return std::optional<pending_manifest>();
  const auto record = decode_marked_point(head, **value);
  if (!record) return record.error();
  return is_staged(record->data.expires_ms) ? manifest_in(record->data.payload) : std::nullopt;
}

result<backlog> read_backlog(const collection_reader& reader) {
  backlog found;
  auto visited = visit_shards(reader, chunk_stage::waiting, [&found](std::string_view id) {
    ++found.chunks;
    if (is_head(id)) ++found.documents;
    return true;
  });
  if (!visited) return visited.error();
  visited = visit_shards(reader, chunk_stage::failed, [&found](std::string_view id) {
    if (is_head(id)) ++found.failed;
    return true;
  });
  if (!visited) return visited.error();
  return found;
}

result<std::vector<std::string>> waiting_documents(const collection_reader& reader, std::size_t chunks) {
  const auto& record = reader.record();
  std::vector<std::pair<std::size_t, std::string>> by_place;
  std::set<std::string, std::less<>> seen;
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    std::size_t place = 0;
    const auto note = [&](std::string_view id) {
      if (const auto [name, is_new] = seen.emplace(document_of(id)); is_new) by_place.emplace_back(place, *name);
      return ++place < chunks;
    };
    const auto visited =
        visit_staged(reader.store(), reader.keys(), record.id, shard_id(s), chunk_stage::waiting, note);
    if (!visited) return visited.error();
  }
  std::ranges::sort(by_place);
  std::vector<std::string> ids;
  ids.reserve(by_place.size());
  for (auto& one : by_place) ids.push_back(std::move(one.second));
  return ids;
}

result<std::vector<std::string>> unpublished_documents(const collection_reader& reader) {
  std::vector<std::string> ids;
  const auto note = [&ids](std::string_view id) {
    if (is_head(id)) ids.emplace_back(document_of(id));
    return true;
  };
  for (const auto stage : {chunk_stage::waiting, chunk_stage::failed})
    if (const auto visited = visit_shards(reader, stage, note); !visited) return visited.error();
  return ids;
}

}  // namespace waggle::documents
