// Moves a collection's points out of the store and back (ADR 0123). No step changes a version, a counter or the
// ledger's position, and none calls the bucket.
#include <algorithm>

#include "storage/apply/runner.hpp"
#include "storage/apply/tier_record.hpp"
#include "storage/kv/tenant_route.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {
namespace {
/// A step that is repeated finds the state that it has made.
bool allows_step(object_state state, offload_op::step step) {
  using enum offload_op::step;
  switch (step) {
    case begin_upload:
    case commit: return state == object_state::uploading;
    case abandon: return state == object_state::uploading || state == object_state::abandoned;
    case begin_onload: return state == object_state::live || state == object_state::onloading;
    case put_keys:
    case finish_onload: return state == object_state::onloading;
    case release: return state == object_state::history;
    case forget: return state >= object_state::released;
  }
  return false;
}
}  // namespace

result<void> state_machine::runner::operator()(const offload_op& op) {
  using enum offload_op::step;
  auto& objects = tenant_->objects;
  const auto object = std::ranges::find(objects, op.object, &bucket_object::id);
  if (object == objects.end() && op.what == begin_upload) {
    const auto record = machine_.find_collection(tx_, entry_.owner, op.collection);
    if (!record) return record.error();
    if (!*record) return refuse(ec::collection_not_found);
    objects.push_back({op.object, op.collection, object_state::uploading, entry_.time_ms});
    return {};
  }
  if (object == objects.end() || !allows_step(object->state, op.what))
    return refuse(ec::conflict, failure_reason::collection_offloaded);
  switch (op.what) {
    case begin_upload: break;
    case commit: return commit_offload(op, *object);
    case abandon: set_state(*object, object_state::abandoned); break;
    case begin_onload: set_state(*object, object_state::onloading); break;
    case put_keys: return put_onloaded_keys(op, object->collection);
    case finish_onload:
      set_state(*object, object_state::released);
      tenant_->now.time_ms = entry_.time_ms;  // it is not idle any more
      return change_tier(object->collection, {});
    case release: {
      const auto tier = read_tier(tx_.overlay, entry_.owner, object->collection);
      if (!tier) return tier.error();
      if (tier->object) return refuse(ec::conflict);
      set_state(*object, object_state::released);
      break;
    }
    case forget: objects.erase(object); break;
  }
  return {};
}

result<void> state_machine::runner::commit_offload(const offload_op& op, bucket_object& object) {
  const auto found = machine_.find_collection(tx_, entry_.owner, object.collection);
  if (!found) return found.error();
  if (!*found) return refuse(ec::collection_not_found);
  const auto& record = **found;
  const auto descriptor = decode_descriptor(op.descriptor);
  if (!descriptor || descriptor->id != object.id) return refuse(ec::bad_request);
  const auto spreads = spread_states_of(tx_.overlay, entry_.owner);
  if (!spreads) return spreads.error();
  const bool is_spreading = std::ranges::any_of(*spreads, [&record](const spread_state& one) {
    return one.collection == record.id && one.now == spread_state::phase::filling;
  });
  std::uint64_t last_seqs = 0;
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    const auto counters = tx_.counters(record, shard_id(s));
    if (!counters) return counters.error();
    last_seqs += counters->last_seq.value;
    object.points += counters->points;
    object.logical_bytes += counters->bytes;
  }
  if (record.offloaded() || record.spread || is_spreading || record.task || record.aside() ||
      record.config.is_graph() || last_seqs != op.last_seqs)
    return refuse(ec::conflict, "The collection was changed while it was uploaded");
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    // The last three describe segment files, which each node deletes.
    for (const char kind : {'P', 'R', 'S', 'G', 'M', 'T'}) {
      const auto [begin, end] = keys_.range(record.id, shard_id(s), kind);
      tx_.overlay.erase_range(kv_family::points, begin, end);
    }
  }
  object.object_bytes = descriptor->stored_bytes();
  set_state(object, object_state::live);
  return change_tier(record.id, op.descriptor);
}

result<void> state_machine::runner::put_onloaded_keys(const offload_op& op, collection_id collection) {
  const auto prefix = keys_.tier(collection).substr(0, tenant_route::collection_prefix_bytes);
  for (std::size_t i = 0; i < op.keys.size(); ++i) {
    auto key = prefix + op.keys[i];
    if (!is_offloaded_kind(key) || is_value_reference(kv_family::points, key, op.values[i]))
      return refuse(ec::bad_request);
    tx_.written += op.values[i].size();
    tx_.overlay.put(kv_family::points, std::move(key), op.values[i]);
  }
  tx_.has_task_step = true;
  return {};
}

result<void> state_machine::runner::change_tier(collection_id collection, std::string_view descriptor) {
  const auto found = machine_.find_collection(tx_, entry_.owner, collection);
  if (!found) return found.error();
  if (!*found) return refuse(ec::collection_not_found);
  auto record = **found;
  ++record.tier_changes;
  tx_.overlay.put(kv_family::points, keys_.tier(collection), encode_tier(record.tier_changes, descriptor));
  // Not by `put_collection`: neither the history nor a usage report has anything to learn.
  store_collection(keys_.collection_record(collection), record);
  tx_.catalog.push_back({std::move(record), false});
  return {};
}

void state_machine::runner::set_state(bucket_object& object, object_state state) const {
  if (std::exchange(object.state, state) != state) object.since_ms = entry_.time_ms;
}

void state_machine::runner::release_objects(collection_id collection, bool kept) {
  for (auto& object : tenant_->objects) {
    if (object.is_garbage() || (collection != collection_id{} && object.collection != collection)) continue;
    if (object.state == object_state::uploading)
      set_state(object, object_state::abandoned);
    else
      set_state(object, kept ? object_state::history : object_state::released);
  }
}

result<void> state_machine::runner::refuse_as_offloaded() {
  return refuse(ec::not_ready, failure_reason::collection_offloaded);
}

}  // namespace waggle
