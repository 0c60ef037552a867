// The state machine's part in a tenant's property graph: the stamp, the quotas and the account (ADR 0081).
#include "storage/apply/graph_header.hpp"
#include "storage/apply/runner.hpp"

namespace waggle {

result<void> state_machine::runner::operator()(const commit_graph_op& op) {
  if (!about_graph()) return refuse(ec::collection_not_found);
  if (op.read_stamp != tenant_->graph_stamp) return refuse(ec::not_ready, failure_reason::stale_graph_commit);
  commits_graph_ = true;
  graph_before_ = tenant_->now.graph;
  tenant_->graph_stamp = op.stamp;
  if (!entry_.request.is_nil()) out_.message = op.response;
  return {};
}

bool state_machine::runner::may_change_graph(const operation& op) const {
  if (holds_one_of<upsert_points_op, delete_points_op, change_vectors_op>(op)) return commits_graph_;
  return holds_one_of<commit_graph_op, take_place_op, delete_collection_op, delete_unchanged_op, set_notes_op,
                      trim_changes_op, filter_write_op, snapshot_task_op>(op);
}

result<void> state_machine::runner::count_graph() {
  out_.inserted = out_.updated = out_.deleted = 0;
  if (!commits_graph_ && !took_place_) return {};
  if (committed_graph_) return account_graph(*committed_graph_);

  const auto counters = tx_.counters(*collection_, shard_id{});
  if (!counters) return counters.error();
  const auto stored = tx_.overlay.get(kv_family::points, keys_.point(collection_->id, shard_id{}, graph_header_id));
  if (!stored) return stored.error();
  const auto record = *stored ? decode_point(graph_header_id, **stored) : result<point_record>(point_record{});
  if (!record) return record.error();
  const auto header = *stored ? decode_graph_header(record->data.payload) : result<graph_header>(graph_header{});
  const std::uint64_t header_and_schema = *stored ? 2 : 0;
  const auto& config = collection_->config;
  if (!header || header->nodes + header->relationships + header->embeddings + header_and_schema != counters->points ||
      counters->expiring != 0 || config.shard_count != 1 || config.dimension != 0)
    return refuse(ec::invalid_backup, "The points are not those of a graph");

  return account_graph({header->nodes, header->relationships, counters->bytes});
}

result<void> state_machine::runner::account_graph(const graph_size& size) {
  const auto more_bytes = size.bytes - std::min(size.bytes, graph_before_.bytes);
  const auto fits = [&](quota_type type, std::optional<std::uint64_t> limit, std::uint64_t graph_size::* member) {
    const auto before = graph_before_.*member;
    if (entry_.limits.no_growth) limit = before;
    if (!limit || size.*member <= std::max(before, *limit)) return true;
    refuse_growth(type, *limit, before, size.*member - before, more_bytes);
    return false;
  };
  const auto& limits = entry_.limits.graph;
  if (fits(quota_type::node_count, limits.nodes, &graph_size::nodes) &&
      fits(quota_type::relationship_count, limits.relationships, &graph_size::relationships) &&
      fits(quota_type::graph_storage, limits.bytes, &graph_size::bytes))
    tenant_->now.graph = size;
  return {};
}

}  // namespace waggle
