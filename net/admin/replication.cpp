// How far the copies of the data are (contract cluster.md §2). Whoever leads sends, the others receive.
#include <algorithm>
#include <optional>

#include "base/text_out.hpp"
#include "metrics/metrics.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/identity/authenticator.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {
constexpr std::uint64_t lagging_operations = 1000;

/// Milliseconds since which this node may lack something that is committed; none: it has heard no leader yet.
std::optional<std::int64_t> lag_ms(const group_status& status) {
  if (status.leads) return 0;
  if (status.fresh_us == 0) return std::nullopt;
  return std::max<std::int64_t>(0, (system_clock().steady_us() - status.fresh_us) / 1000);
}

/// Whoever may see the figures of the whole node, and where others are.
bool sees_all(const replication_context& c) { return c.who->may.operator_scope || !c.door.mandatory(); }

std::uint64_t counted(replication_context& c, std::string_view name) { return c.metrics.counter(name, "").value(); }

void write_stats(json_writer& w, replication_context& c) {
  const auto* members = c.node.members;
  w.begin_object();
  if (!members) {
    for (const auto name : {"lag_ms", "bytes_sent", "bytes_received"}) w.member(name, 0);
    w.key("last_sync").null();
    for (const auto name : {"operations_pending", "snapshot_size", "connected_replicas", "master_offset", "replica_offset",
                            "lag_operations", "total_replicated"})
      w.member(name, 0);
    w.end_object();
    return;
  }
  const auto& status = members->status();
  const auto list = lines_of(c.node);
  const auto others = [&](auto counts) { return std::count_if(list.begin(), list.end(), [&](const auto& n) { return !n.leads && counts(n); }); };
  const std::uint64_t committed = status.committed, applied = status.applied;
  std::uint64_t lag = committed - std::min(committed, applied);
  if (status.leads)
    for (const auto& n : list) lag = std::max(lag, n.alive ? n.lag : 0);
  const auto behind_ms = lag_ms(status);
  // What all tenants together write is none of one's business.
  const bool all = sees_all(c);
  const auto number = [&](std::string_view name, std::uint64_t value) { w.member(name, all ? value : 0); };
  w.member("role", status.leads ? "Master" : "Replica").key("lag_ms");
  if (behind_ms)
    w.value(*behind_ms).member("last_sync", format_rfc3339(system_clock().unix_ms() - *behind_ms));
  else
    w.null().key("last_sync").null();
  number("bytes_sent", counted(c, "vectorizer_replication_bytes_sent_total"));
  number("bytes_received", counted(c, "vectorizer_replication_bytes_received_total"));
  number("operations_pending", status.waiting);
  number("snapshot_size", counted(c, "waggle_replication_state_bytes_total"));
  // Only who leads hears the others.
  w.member("connected_replicas", status.leads ? others([](const auto& n) { return n.alive; }) : 0);
  number("master_offset", committed);
  number("replica_offset", committed - lag);
  number("lag_operations", lag);
  number("total_replicated", applied);
  w.end_object();
}

std::string_view replica_status(const node_line& n) {
  if (!n.alive) return "Disconnected";
  if (!n.has_joined) return "Syncing";
  return n.lag > lagging_operations ? "Lagging" : "Connected";
}

/// The leader's; others have none. A tenant learns no addresses, and not how much all tenants write.
std::size_t write_replicas(json_writer& w, replication_context& c) {
  std::size_t count = 0;
  const bool whole = sees_all(c);
  const auto committed = c.node.members ? c.node.members->status().committed.load() : 0;
  const auto now_ms = system_clock().unix_ms();
  w.begin_array();
  if (c.node.members && c.node.members->status().leads)
    for (const auto& n : lines_of(c.node)) {
      if (n.leads) continue;
      ++count;
      const auto id = std::to_string(n.who.id);
      const auto offset = committed - std::min(committed, n.lag);
      w.begin_object().member("id", id).member("replica_id", id);
      if (whole) {
        const auto [host, port] = parts_of(n.who.address);
        w.member("host", host).member("port", port).member("address", n.who.address);
      }
      w.member("status", replica_status(n)).member("lag_ms", std::max<std::int64_t>(0, n.heard_ms));
      write_moment(w, "last_heartbeat", n.heard_ms < 0 ? 0 : now_ms - n.heard_ms);
      if (whole) w.member("operations_synced", offset).member("offset", offset).member("lag", n.lag).member("lag_operations", n.lag);
      w.end_object();
    }
  w.end_array();
  return count;
}
}  // namespace

answer replication_status(replication_context& c) {
  std::string out;
  json_writer w(out);
  const auto role = role_of(c.node);
  w.begin_object().member("role", role == "leader" ? "Master" : role == "follower" ? "Replica" : "Standalone");
  w.member("enabled", c.node.members != nullptr).key("stats");
  write_stats(w, c);
  w.key("replicas");
  write_replicas(w, c);
  w.end_object();
  co_return json_response(std::move(out));
}

answer replication_stats(replication_context& c) {
  std::string out;
  json_writer w(out);
  write_stats(w, c);
  co_return json_response(std::move(out));
}

answer replication_replicas(replication_context& c) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("replicas");
  const auto count = write_replicas(w, c);
  w.member("count", count).member("message", count == 0 ? "This node has no replicas" : "Replicas of replication group 0").end_object();
  co_return json_response(std::move(out));
}

answer replication_configure(replication_context&) {
  co_return failure(ec::conflict, "Replication follows membership: use wagglectl members, token, remove and failover");
}

}  // namespace waggle::rest
