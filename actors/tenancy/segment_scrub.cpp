#include "actors/tenancy/segment_scrub.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/data/collection_reader.hpp"
#include "actors/data/live_rows.hpp"
#include "actors/data/segment_transfer.hpp"
#include "actors/data/view_cell.hpp"
#include "base/uuid.hpp"
#include "storage/segment/block_cache.hpp"
#include "storage/segment/payload_file.hpp"
#include "storage/segment/segment_verify.hpp"
#include "storage/shard/view_damage.hpp"

namespace waggle {
namespace {

std::vector<std::string> names_in(const std::filesystem::path& directory) {
  std::vector<std::string> names;
  std::error_code failed;
  for (std::filesystem::directory_iterator it(directory, failed), end; !failed && it != end; it.increment(failed))
    names.push_back(it->path().filename());
  return names;
}

/// A merge or a delete may have removed the file since the manifest was read.
bool is_still_needed(const node_services& node, const tenant_context& who, const shard_key& shard,
                     const segment_ref& ref) {
  const tenant_keyspace keys(who);
  const auto stored = read_stored_shard(node.kv, keys, shard, nullptr);
  if (!stored || std::ranges::count(stored->segments, ref) == 0) return false;
  bool has_rows = last_updated_version(shard_directory(node, shard) / ref.file) != seq_no();
  const auto note = [&has_rows](seq_no, std::string_view) {
    has_rows = true;
    return false;
  };
  const auto scanned = scan_live_rows(node.kv, keys, shard, ref.range, nullptr, note);
  return (has_rows || !scanned) && name_of_local_collection(node, who, shard.collection).has_value();
}

std::shared_ptr<const shard_view> view_if_loaded(const node_services& node, const shard_key& shard) {
  for (const auto& [key, loaded] : node.loaded->list())
    if (const auto cell = key == shard ? loaded.lock() : nullptr)
      if (auto view = cell->view()) return view;
  return nullptr;
}

/// Damage makes the shard load again, and a load verifies the file by itself.
result<void> scrub_payload_file(const shard_view& view, const std::string& segment_path, const read_pacer& pace) {
  for (const auto& part : view.parts())
    if (const auto* updates = part.rows->updates(); updates && part.rows->file()->mapping().path() == segment_path)
      return updates->verify(pace);
  return {};
}
}  // namespace

std::vector<shard_key> shards_with_files(const node_services& node, const tenant_id& owner) {
  std::vector<shard_key> shards;
  const auto directory = node.data_dir / to_string(owner);
  for (const auto& collection : names_in(directory)) {
    const collection_id id(std::strtoull(collection.c_str(), nullptr, 16));
    if (to_string(id) != collection) continue;
    for (const auto& shard : names_in(directory / collection))
      shards.push_back({owner, id, shard_id(static_cast<std::uint32_t>(std::strtoul(shard.c_str(), nullptr, 10)))});
  }
  return shards;
}

std::set<tenant_id> tenants_with_files(const node_services& node) {
  std::set<tenant_id> tenants;
  for (const auto& name : names_in(node.data_dir))
    if (tenant_id owner; parse_uuid(name, owner.bytes)) tenants.insert(owner);
  return tenants;
}

result<void> scrub_segments(const node_services& node, const tenant_context& who, const store_scrub::observer& to) {
  result<void> status;
  for (const auto& shard : shards_with_files(node, who.tenant())) {
    const auto stored = read_stored_shard(node.kv, tenant_keyspace(who), shard, nullptr);
    if (!stored) return stored.error();
    for (const auto& ref : stored->segments) {
      const std::string path = shard_directory(node, shard) / ref.file;
      to.begins_file();
      auto sound = verify_segment_file(path, shard, to.pace);
      const auto code = sound ? ec::ok : sound.error().code;
      if (code == ec::shutting_down) return sound;
      if (const auto view = last_updated_version(path) != seq_no() ? view_if_loaded(node, shard) : nullptr)
        if (auto done = scrub_payload_file(*view, path, to.pace); !done && done.error().code == ec::shutting_down)
          return done;
      if (sound || !is_still_needed(node, who, shard, ref)) continue;
      if (code == ec::corrupt_data || code == ec::not_found) {
        if (node.blocks) node.blocks->suspect(path);
        if (const auto view = view_if_loaded(node, shard)) mark_file_damaged(*view, path);
        to.found({path, shard.owner, shard.collection, sound.error().log_text});
      } else {
        status = sound;
      }
    }
  }
  return status;
}

result<std::string> name_of_local_collection(const node_services& node, const tenant_context& who, collection_id id) {
  const shard_replica first{node.kv, *node.segments, tenant_keyspace(who), {who.tenant(), id, shard_id()}, {}};
  const auto record = first.record();
  if (!record) return record.error();
  if (record->aside()) return failure(ec::collection_not_found);
  return record->config.name;
}

}  // namespace waggle
