// The state machine's operations on one shard's points.
#include <algorithm>

#include "base/time_slice.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/graph_header.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/usage_history.hpp"
#include "storage/apply/vector_rules.hpp"

namespace waggle {
namespace {
using kv_family::meta;
constexpr auto has_moved = "The collection's shards have moved; retry";
// A small entry may name many large points, or one again and again. All replicas must refuse the same entries: this number never changes.
constexpr std::uint64_t written_bytes_max = 512u << 20;
}  // namespace

result<write_outcome> state_machine::runner::run() {
  tx_.begin_entry();
  tx_.time_ms = entry_.time_ms;
  auto tenant = tx_.tenant(entry_.owner);
  if (!tenant) return tenant.error();
  tenant_ = *tenant;
  if (auto begun = begin_history(); !begun) return begun.error();
  const auto dropped = tenant_->now.total.collections_deleted;
  std::optional<usage_mark> before;
  if (usage_history::may_begin_day(entry_, *tenant_) && !is_annex(entry_.owner)) before = tenant_->now;
  if (auto done = run_parts(); !done) return done.error();
  // What is built aside counts when it takes its place; then the outcome has a collection.
  if (collection_ && collection_->aside() && !out_.collection)
    out_.inserted = out_.updated = out_.deleted = out_.bytes_added = out_.bytes_freed = 0;
  if (out_.code == ec::ok && collection_ && is_annex(entry_.owner))
    if (auto counted = count_for_shard(); !counted) return counted.error();
  if (out_.code == ec::ok && about_graph())
    if (auto counted = count_graph(); !counted) return counted.error();
  if (out_.code == ec::ok && out_.inserted > 0)
    if (auto checked = check_collection_limit(); !checked) return checked.error();
  if (out_.code == ec::ok) settle(out_.collection || tenant_->now.total.collections_deleted != dropped);
  if (out_.code == ec::ok)
    if (auto kept = keep_changes(); !kept) return kept.error();
  if (out_.code == ec::ok && before && before->position != tenant_->now.position)
    if (auto dated = usage_history::count_in_day(tx_.overlay, entry_.owner, entry_.time_ms, *before, tenant_->now); !dated) return dated.error();
  if (committed_graph_) out_.collection.reset();  // the task is no part of the answer
  if (out_.code != ec::ok) {
    tx_.roll_back_entry();
    machine_.collections_.erase(keys_.collection_record(entry_.collection));
  }
  return std::move(out_);
}

result<void> state_machine::runner::run_parts() {
  const auto of_no_collection = [](const operation& op) {
    return holds_one_of<create_collection_op, count_reads_op, begin_report_op, end_report_op, erase_tenant_op, hold_backups_op, build_aside_op, spread_op, offload_op,
                        deleted_collection_op>(op);
  };
  if (const auto policy = policy_in(entry_)) return set_history(*policy);
  if (usage_history::step_in(entry_) != nullptr) {
    const auto readable = usage_history::apply_step(tx_.overlay, entry_, tenant_->now);
    if (!readable) return readable.error();
    return *readable ? result<void>() : refuse(ec::bad_request, "The step of the usage history can't be read");
  }
  if (about_records()) return run_records();
  // What a new collection has beside its configuration comes with it.
  const auto is_founding = [](const std::vector<operation>& ops) {
    return ops.size() > 1 && std::holds_alternative<create_collection_op>(ops[0]) && std::all_of(ops.begin() + 1, ops.end(), [](const auto& op) {
             return holds_one_of<set_notes_op, set_ttl_op, replace_collection_op>(op);
           });
  };
  const bool alone = entry_.parts.size() == 1 && (entry_.parts.front().ops.size() == 1 || is_founding(entry_.parts.front().ops));
  if (!alone || !of_no_collection(entry_.parts.front().ops.front())) {
    auto found = machine_.find_collection(tx_, entry_.owner, entry_.collection);
    if (!found) return found.error();
    collection_ = std::move(*found);
    // A restore has replaced the graph. Unlike the other refusal, this one is not remembered, so the request can try again.
    if (!collection_ && !entry_.parts.empty() && std::ranges::any_of(entry_.parts.front().ops, holds_one_of<commit_graph_op>))
      return refuse(ec::not_ready, failure_reason::stale_graph_commit);
    if (!collection_) return refuse(ec::collection_not_found);
    const auto held = limited_points();
    if (!held) return held.error();
    points_before_ = *held;
  }
  for (const auto& part : entry_.parts) {
    shard_ = part.shard;
    if (collection_ && shard_.value >= collection_->config.shard_count) return refuse(ec::collection_not_found);
    for (const auto& op : part.ops) {
      if (!collection_ && !of_no_collection(op)) return refuse(ec::collection_not_found);
      if (about_graph() && !may_change_graph(op)) return refuse(ec::collection_not_found);
      if (collection_ && collection_->spread && is_about_points(op)) return refuse(ec::not_ready, has_moved);
      if (collection_ && collection_->offloaded() && (is_about_points(op) || holds_one_of<snapshot_task_op>(op))) return refuse_as_offloaded();
      if (collection_ && collection_->locked() && is_about_points(op) && !holds_one_of<filter_write_op>(op) && tx_.recorder == nullptr)
        return refuse_as_busy();
      if (auto done = std::visit(*this, op); !done) return done.error().code == ec::payload_too_large ? refuse(done.error().code, done.error().message) : done;
      if (out_.code != ec::ok) return {};
      if (out_.collection && (!collection_ || out_.collection->id == collection_->id))
        collection_ = std::make_shared<const collection_record>(*out_.collection);
    }
  }
  return {};
}

result<void> state_machine::runner::refuse(ec code, std::string message) {
  out_ = {};
  out_.code = code;
  out_.message = message.empty() ? std::string(info(code).text) : std::move(message);
  return {};
}

result<void> state_machine::runner::refuse(ec code, failure_reason reason) {
  out_ = refused_entry(code, reason);
  return {};
}

result<void> state_machine::runner::refuse_as_busy(const collection_record* busy) {
  return refuse(ec::not_ready, (busy ? *busy : *collection_).has_staged_write() ? failure_reason::staged_write_running : failure_reason::snapshot_task_running);
}

result<void> state_machine::runner::keep(const result<item_outcome>& item, const std::string& id) {
  if (!item) return item.error();
  if (tx_.written_by_entry() > written_bytes_max) return failure(ec::payload_too_large, "The write would change more than 512 MiB of points; send fewer ids");
  if (!commits_graph_) {
    out_.items.push_back(*item);
    if (!entry_.request.is_nil()) out_.ids.push_back(id);
  } else if (item->code != ec::ok) {
    return failure(ec::payload_too_large, "The indexed vectors of '" + id + "' are too large");
  }
  end_slice_if_over();
  return {};
}

result<void> state_machine::runner::operator()(const upsert_points_op& op) {
  auto writer = shard();
  if (!writer) return writer.error();
  for (const auto& p : op.points)
    if (auto kept = keep((*writer)->upsert(point(p), out_), p.id.str()); !kept) return kept;
  return {};
}

result<void> state_machine::runner::operator()(const replace_text_op& op) {
  auto writer = shard();
  if (!writer) return writer.error();
  if (auto done = (*writer)->replace_text(op, out_); !done) return done;
  if (!entry_.request.is_nil())
    for (const auto& p : op.points) out_.ids.push_back(p.id.str());
  return {};
}

result<void> state_machine::runner::operator()(const delete_points_op& op) {
  auto writer = shard();
  if (!writer) return writer.error();
  if (auto read = (*writer)->read_ahead(op.ids); !read) return read;
  for (std::size_t i = 0; i < op.ids.size(); ++i) {
    const auto only = i < op.only_versions.size() ? op.only_versions[i] : seq_no{};
    if (auto kept = keep((*writer)->erase(op.ids[i], only, out_), op.ids[i]); !kept) return kept;
  }
  return {};
}

result<void> state_machine::runner::operator()(const update_point_op& op) {
  auto writer = shard();
  if (!writer) return writer.error();
  return keep((*writer)->update(op, out_), op.id);
}

result<void> state_machine::runner::operator()(const set_expiry_op& op) {
  auto writer = shard();
  if (!writer) return writer.error();
  if (op.expires_ms != 0) tenant_->expires = true;
  tenant_->now.time_ms = entry_.time_ms;  // whoever frees what has ended sees by it that something is new
  return keep((*writer)->set_expiry(op, out_), op.id);
}

result<void> state_machine::runner::operator()(const patch_payloads_op& op) {
  auto writer = shard();
  if (!writer) return writer.error();
  if (auto read = (*writer)->read_ahead(op.ids); !read) return read;
  for (std::size_t i = 0; i < op.ids.size() && i < op.only_versions.size(); ++i)
    if (auto kept = keep((*writer)->patch(op.ids[i], op.only_versions[i], op.patch, out_), op.ids[i]); !kept)
      return kept;
  return {};
}

result<item_outcome> state_machine::runner::copy_one(shard_writer& from, shard_writer& to, const std::string& id,
                                                     bool remove) {
  auto found = from.find(id, out_);
  if (!found) return found.error();
  if (!*found) return item_outcome{ec::vector_not_found, {}, false};
  drop_undeclared(from.collection().config.vectors, (*found)->data);
  if (!holds_vectors_of(to.collection().config, (*found)->data)) return item_outcome{ec::dimension_mismatch, {}, false};
  (*found)->missing.file = value_reference::no_file;  // a shard reads only its own files
  auto written = to.upsert(std::move((*found)->data), out_, (*found)->missing);
  if (written && written->code == ec::ok && remove)
    if (auto gone = from.erase(id, seq_no{}, out_); !gone) return gone.error();
  return written;
}

result<void> state_machine::runner::operator()(const copy_points_op& op) {
  auto source = machine_.find_collection(tx_, entry_.owner, op.source);
  if (!source) return source.error();
  if (!*source || (*source)->config.is_graph() || op.source_shard.value >= (*source)->config.shard_count) return refuse(ec::collection_not_found);
  if ((*source)->spread) return refuse(ec::not_ready, has_moved);
  if ((*source)->offloaded()) return refuse_as_offloaded();
  if ((*source)->locked()) return refuse_as_busy(source->get());
  auto from = tx_.shard(*source, op.source_shard);
  if (!from) return from.error();
  if (tx_.recorder != nullptr && (*from)->counters().expiring != 0) return failure::internal("a copy may delete expired points of its source");
  auto to = shard();
  if (!to) return to.error();
  for (const auto& id : op.ids) {
    const auto copied = copy_one(**from, **to, id, op.remove);
    if (auto kept = keep(copied, id); !kept) return kept;
    if (copied->code == ec::ok) copied_.insert(id);
  }
  return {};
}

result<void> state_machine::runner::operator()(const drop_replaced_op& op) {
  if (!std::ranges::all_of(op.kept, [this](const std::string& id) { return copied_.contains(id); })) return {};
  auto writer = shard();
  if (!writer) return writer.error();
  return (*writer)->erase_text(op.parent, {op.kept.begin(), op.kept.end()}, out_);
}

result<void> state_machine::runner::operator()(const create_snapshot_op& op) {
  auto known = tx_.overlay.get(meta, keys_.snapshot_record(entry_.collection, shard_, op.snapshot));
  if (!known) return known.error();
  if (*known) return refuse(ec::conflict, "A snapshot with that name already exists");
  auto writer = shard();
  if (!writer) return writer.error();
  auto made = (*writer)->create_snapshot(op.snapshot, entry_.time_ms);
  if (!made) return made.error();
  out_.bytes_added += made->bytes;
  return {};
}

result<void> state_machine::runner::operator()(const snapshot_indexes_op& op) {
  const auto key = keys_.snapshot_record(entry_.collection, shard_, op.snapshot);
  const auto known = tx_.overlay.get(meta, key);
  if (!known) return known.error();
  if (!*known) return refuse(ec::snapshot_not_found);
  auto record = decode_snapshot(op.snapshot, **known);
  if (!record) return record.error();
  record->index_schemas = op.schemas;
  record->bytes += op.schemas.size();
  out_.bytes_added += op.schemas.size();
  tx_.overlay.put(meta, key, encode_snapshot(*record));
  return {};
}

result<void> state_machine::runner::operator()(const restore_snapshot_op& op) {
  if (collection_->task) return refuse(ec::not_ready, failure_reason::snapshot_task_running);
  auto known = tx_.overlay.get(meta, keys_.snapshot_record(entry_.collection, shard_, op.snapshot));
  if (!known) return known.error();
  if (!*known) return refuse(ec::snapshot_not_found);
  auto writer = shard();
  if (!writer) return writer.error();
  return (*writer)->restore_snapshot(op.snapshot, out_);
}

}  // namespace waggle
