// Where a collection's shards are.
#include <vector>

#include "net/qdrant/envelope.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::qdrant {
namespace {

/// As in /cluster/shard-distribution.
constexpr std::uint64_t single_node_id = 1;

struct shard_replica {
  std::uint64_t node = 0;
  std::string_view state;
};

std::vector<shard_replica> replicas_of(const rest::node_state& node, const collection_record& record,
                                       std::size_t shard) {
  if (node.members == nullptr) return {{single_node_id, "Active"}};
  const auto& groups = node.members->groups();
  const bool distributed = record.spread && shard < record.spread->groups.size();
  const auto* group = distributed ? groups.find(record.spread->groups[shard]) : &groups.home_of(record.owner);
  std::vector<shard_replica> replicas;
  if (group == nullptr) return replicas;
  const auto lines = rest::lines_of(node);
  for (const auto& member : group->status->members()) {
    const bool alive = std::ranges::any_of(lines, [&](const auto& to) { return to.who.id == member.id && to.alive; });
    const std::string_view when_alive = member.has_joined() ? "Active" : "Partial";
    replicas.push_back({member.id, alive ? when_alive : "Dead"});
  }
  return replicas;
}

std::string write_shards(const rest::node_state& node, const collection_summary& summary) {
  const std::uint64_t self = node.members == nullptr ? single_node_id : node.members->lines().self();
  std::string out, others;
  json_writer local(out), remote(others);
  local.begin_object().member("peer_id", self).member("shard_count", summary.shard_points.size());
  local.key("local_shards").begin_array();
  remote.begin_array();
  for (std::size_t shard = 0; shard < summary.shard_points.size(); ++shard)
    for (const auto& replica : replicas_of(node, summary.record, shard)) {
      auto& w = replica.node == self ? local : remote;
      w.begin_object().member("shard_id", shard);
      if (replica.node == self)
        w.member("points_count", summary.shard_points[shard]);
      else
        w.member("peer_id", replica.node);
      w.member("state", replica.state).end_object();
    }
  remote.end_array();
  local.end_array().member_raw("remote_shards", others).member_raw("shard_transfers", "[]").end_object();
  return out;
}

}  // namespace

answer collection_shards(service_context& c) {
  const auto reader = co_await c.db.open_catalog(c.scope, c.scope.path_value(0));
  if (!reader) co_return reader.error();
  auto reading = c.db.summarize(c.scope, *reader);
  const auto summary = co_await std::move(reading);
  if (!summary) co_return summary.error();
  co_return enveloped(c.http(), write_shards(c.node, *summary));
}

}  // namespace waggle::qdrant
