// The state machine's operations on collections.
#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "storage/apply/account.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/reported.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/vector_rules.hpp"

namespace waggle {
namespace {
using kv_family::meta;
}

result<std::shared_ptr<const collection_record>> state_machine::runner::holder_of(const std::string& name) {
  auto holder = tx_.overlay.get(meta, keys_.name_record(name));
  if (!holder) return holder.error();
  if (!*holder) return std::shared_ptr<const collection_record>();
  return machine_.find_collection(tx_, entry_.owner, collection_id(tenant_keyspace::read_be64(**holder)));
}

result<void> state_machine::runner::name_taken(const std::string& name, bool& taken) {
  auto holder = tx_.overlay.get(meta, keys_.name_record(name));
  if (!holder) return holder.error();
  taken = holder->has_value();
  return {};
}

void state_machine::runner::store_collection(const std::string& key, collection_record& record) {
  record.in_current_format = entry_.in_current_format;
  tx_.overlay.put(meta, key, encode_collection(record));
  machine_.collections_.erase(key);
}

void state_machine::runner::put_collection(collection_record record) {
  keep_collection(record.id);
  if (record.spread) ++record.spread->revision;
  store_collection(keys_.collection_record(record.id), record);
  tx_.catalog.push_back({record, false});
  out_.collection = std::move(record);
}

bool state_machine::runner::may_have_another_collection() {
  const auto held = tenant_->now.collections;
  const auto& limits = entry_.limits;
  if (!limits.no_growth && (!limits.collections || held < *limits.collections)) return true;
  refuse_growth(quota_type::collection_count, limits.no_growth ? held : *limits.collections, held, 1);
  return false;
}

void state_machine::runner::count_new_collection() {
  ++tenant_->now.collections;
  ++tenant_->now.total.collections_created;
  ++tx_.totals.collections;
}

result<void> state_machine::runner::operator()(const create_collection_op& op) {
  bool taken = false;
  if (auto read = name_taken(op.config.name, taken); !read) return read;
  if (taken) return refuse(ec::collection_already_exists);
  if (!op.config.is_graph() && !may_have_another_collection()) return {};
  const auto id = collection_id(++tenant_->last_collection.value);
  if (!op.config.is_graph()) count_new_collection();
  tx_.overlay.put(meta, keys_.name_record(op.config.name), tenant_keyspace::be64(id.value));
  const auto uuid = collection_uuid(entry_.owner, op.config.name);
  put_collection({entry_.owner, id, op.config, entry_.time_ms, entry_.time_ms, uuid});
  return {};
}

result<void> state_machine::runner::operator()(const update_collection_op& op) {
  collection_record record = *collection_;
  if (op.description) record.config.description = *op.description;
  if (op.ef_search) record.config.hnsw.ef_search = *op.ef_search;
  if (op.replication_factor) record.config.replication_factor = *op.replication_factor;
  record.updated_ms = entry_.time_ms;
  put_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::operator()(const rename_collection_op& op) {
  if (collection_->is_unfinished_fork()) return refuse_as_busy();  // its request finds it by name
  bool taken = false;
  if (auto read = name_taken(op.new_name, taken); !read) return read;
  if (taken) return refuse(ec::collection_already_exists);
  collection_record record = *collection_;
  tx_.overlay.erase(meta, keys_.name_record(record.config.name));
  tx_.overlay.put(meta, keys_.name_record(op.new_name), tenant_keyspace::be64(record.id.value));
  record.config.name = op.new_name;
  record.updated_ms = entry_.time_ms;
  put_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::operator()(const adopt_collection_uuid_op& op) {
  if (collection_->uuid == op.uuid) return {};
  collection_record record = *collection_;
  record.uuid = op.uuid;
  put_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::operator()(const set_notes_op& op) {
  if (collection_->notes != op.before) return refuse(ec::conflict, "The collection was changed by a concurrent request; retry");
  if (op.notes.size() > collection_notes_bytes_max) return refuse(ec::payload_too_large);
  collection_record record = *collection_;
  record.notes = op.notes;
  change_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::operator()(const set_ttl_op& op) {
  collection_record record = *collection_;
  record.ttl_seconds = op.seconds;
  if (op.seconds != 0) tenant_->expires = true;
  change_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::operator()(const set_index_op& op) {
  collection_record record = *collection_;
  record.config.hnsw = op.hnsw;
  change_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::operator()(const set_encoding_op& op) {
  collection_record record = *collection_;
  record.config.quantization = op.quantization;
  change_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::operator()(const change_vectors_op& op) {
  // Shards that are being filled have the schema of before, and would drop the new vectors.
  const auto states = spread_states_of(tx_.overlay, entry_.owner);
  if (!states) return states.error();
  for (const auto& state : *states)
    if (state.collection == collection_->id && state.now == spread_state::phase::filling) return refuse(ec::not_ready, "The collection is being resharded; retry");
  collection_record record = *collection_;
  if (const auto changed = change_schema(record.config.vectors, op); !changed) return refuse(changed.error().code, changed.error().message);
  change_collection(std::move(record));
  return {};
}

void state_machine::runner::change_collection(collection_record record) {
  record.updated_ms = entry_.time_ms;
  // The same entry has made it: others hear of one new collection.
  if (entry_.collection.value == 0) tx_.catalog.pop_back();
  put_collection(std::move(record));
}

/// The collections that a list of changes is about, as they become. Each is copied and written once, however many changes there are.
struct state_machine::runner::alias_holders {
  struct holder {
    std::shared_ptr<const collection_record> before;
    std::vector<std::string> aliases;  ///< sorted
  };
  std::vector<holder> all;  ///< in the order of their first change
  std::map<collection_id, std::size_t> places;
  std::size_t last = 0;  ///< changed

  std::vector<std::string>& aliases_of(const std::shared_ptr<const collection_record>& record) {
    const auto [place, fresh] = places.try_emplace(record->id, all.size());
    if (fresh) all.push_back({record, record->aliases});
    return all[last = place->second].aliases;
  }
};

result<void> state_machine::runner::operator()(const change_aliases_op& op) {
  alias_holders holders;
  for (const auto& change : op.changes) {
    if (auto done = change_alias(change, holders); !done) return done;
    if (out_.code == ec::ok) continue;
    // What the entry has written before this may have been read, and is taken back.
    for (const auto& c : tx_.catalog) machine_.collections_.erase(keys_.collection_record(c.record.id));
    return {};
  }
  const auto with = [](const alias_holders::holder& one, std::vector<std::string> aliases) {
    collection_record record = *one.before;
    record.aliases = std::move(aliases);
    return record;
  };
  // A name leads somewhere all the time: the catalog hears of a loss only when it has heard of the gain.
  std::set<std::string_view> not_told;
  for (const auto& one : holders.all)
    std::ranges::set_difference(one.aliases, one.before->aliases, std::inserter(not_told, not_told.end()));
  std::vector<const alias_holders::holder*> waiting;
  for (const auto& one : holders.all) {
    for (const auto& alias : one.aliases) not_told.erase(alias);
    auto meanwhile = one.aliases;
    std::ranges::copy_if(one.before->aliases, std::back_inserter(meanwhile), [&](const auto& alias) { return not_told.contains(alias); });
    if (meanwhile.size() == one.aliases.size()) {
      put_collection(with(one, one.aliases));
      continue;
    }
    tx_.catalog.push_back({with(one, std::move(meanwhile)), false});
    waiting.push_back(&one);
  }
  for (const auto* one : waiting) put_collection(with(*one, one->aliases));
  if (!holders.all.empty()) out_.collection = with(holders.all[holders.last], holders.all[holders.last].aliases);
  return {};
}

result<void> state_machine::runner::change_alias(const change_aliases_op::change& change, alias_holders& holders) {
  auto had = holder_of(change.alias);
  if (!had) return had.error();
  if (*had && took_place_) return {};
  auto gets = change.collection.empty() ? result<std::shared_ptr<const collection_record>>(nullptr) : holder_of(change.collection);
  if (!gets) return gets.error();
  if (!change.collection.empty() && (!*gets || (*gets)->config.is_graph())) return refuse(ec::collection_not_found, "Collection '" + change.collection + "' not found");
  if (*had && (*had)->config.name == change.alias) return refuse(ec::collection_already_exists);
  if (*had && *gets ? (*had)->id == (*gets)->id : *had == *gets) return {};
  if (*gets) {
    auto& aliases = holders.aliases_of(*gets);
    if (aliases.size() >= collection_aliases_max) return refuse(ec::conflict, "The collection has too many aliases");
    aliases.insert(std::upper_bound(aliases.begin(), aliases.end(), change.alias), change.alias);
    tx_.overlay.put(meta, keys_.name_record(change.alias), tenant_keyspace::be64((*gets)->id.value));
  } else {
    tx_.overlay.erase(meta, keys_.name_record(change.alias));
  }
  if (*had) std::erase(holders.aliases_of(*had), change.alias);
  return {};
}

result<void> state_machine::runner::operator()(const delete_unchanged_op& op) {
  std::uint64_t last_seqs = 0;
  for (std::uint32_t s = 0; s < collection_->config.shard_count; ++s) {
    const auto counters = tx_.counters(*collection_, shard_id(s));
    if (!counters) return counters.error();
    last_seqs += counters->last_seq.value;
  }
  if (last_seqs != op.last_seqs) return refuse(ec::conflict, "The collection was written to during the operation; retry");
  return (*this)(delete_collection_op{});
}

result<void> state_machine::runner::operator()(const erase_tenant_op&) {
  // The nil tenant's keys hold the node's own records, too.
  if (entry_.owner.is_nil()) return refuse(ec::tenant_not_found);
  // The entry names the first collection that it does not mean: whoever is late with it finds a tenant that has come back.
  if (entry_.collection != collection_id{} && tenant_->last_collection >= entry_.collection) return refuse(ec::conflict);
  drop_history();
  auto collections = collections_of(tx_.overlay, keys_);
  if (!collections) return collections.error();
  for (const auto& record : *collections)
    if (auto dropped = drop_collection(record); !dropped) return dropped;
  const auto deleted = deleted_collections_of(tx_.overlay, entry_.owner);
  if (!deleted) return deleted.error();
  for (const auto& one : *deleted)
    if (auto purged = purge(one); !purged) return purged;
  release_objects(collection_id{}, false);
  // Where the tenant's database could not be used it went first, with all that it held; the account still says how much that was.
  if (auto& now = tenant_->now; now.has_data()) {
    now.graph = {};
    tenant_->graph_stamp = 0;
    now.total.collections_deleted += std::exchange(now.collections, 0);
    out_.deleted = now.points;
    out_.bytes_freed = now.bytes - tenant_->backup_bytes;
  }
  // HiveHub still has to hear that they hold nothing: their ids stay, their names don't.
  auto kept = nameless_reported(tx_.overlay, entry_.owner);
  if (!kept) return kept.error();
  // What no collection leads to: those that are being built, requests remembered, and whatever a fault may have left. The account is written after this.
  const auto [begin, end] = keys_.owner_range();
  tx_.overlay.erase_range(kv_family::points, begin, end);
  tx_.overlay.erase_range(meta, begin, end);
  for (auto& [key, bytes] : *kept) tx_.overlay.put(meta, key, std::move(bytes));
  std::erase_if(tx_.shards, [this](const auto& writer) { return writer.first.owner == entry_.owner; });
  machine_.collections_.clear();
  tenant_->limits = {};
  tenant_->annexes = 0;
  return {};
}

}  // namespace waggle
