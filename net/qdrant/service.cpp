// What the service is and how it does.
#include "net/qdrant/client_version.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/rest/node_lines.hpp"
#include "net/rest/node_state.hpp"

namespace waggle::qdrant {

answer version(service_context& c) {
  const auto told = version_for(c.http().header("user-agent").value_or(""), c.config.qdrant.compat_version);
  std::string out;
  json_writer(out).begin_object().member("title", "waggle - vector database").member("version", told)
      .member("commit", "").member("waggle_version", c.node.version).end_object();
  co_return rest::json_response(std::move(out));
}

answer liveness(service_context& c) {
  co_return rest::text_response(c.http().segments.back() == "livez" ? "livez check passed" : "healthz check passed", 200);
}

answer readiness(service_context& c) {
  const bool ready = c.node.takes_requests();
  co_return rest::text_response(ready ? "all shards are ready" : "some shards are not ready", ready ? 200 : 503);
}

answer telemetry(service_context& c) {
  const auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  std::string out;
  json_writer w(out);
  // Clients test for the name; the id is of whom the figures are.
  w.begin_object().member("id", to_string(c.scope.who().tenant()));
  w.key("app").begin_object().member("name", "qdrant").member("version", c.config.qdrant.compat_version)
      .member("waggle_version", c.node.version).end_object();
  w.key("collections").begin_object().member("number_of_collections", list->size()).end_object().end_object();
  co_return enveloped(c.http(), out);
}

answer cluster(service_context& c) {
  if (!c.node.members) co_return enveloped(c.http(), R"({"status":"disabled"})");
  const auto& members = *c.node.members;
  const auto& status = members.status();
  std::string out, failures;
  json_writer w(out), f(failures);
  f.begin_object();
  w.begin_object().member("status", "enabled").member("peer_id", members.lines().self()).key("peers").begin_object();
  const auto lines = rest::lines_of(c.node);
  bool votes = false;
  for (const auto& line : lines) {
    w.key(std::to_string(line.who.id)).begin_object().member("uri", "https://" + line.who.address).end_object();
    votes |= line.who.id == members.lines().self() && line.votes;
    if (!line.alive)
      f.key("https://" + line.who.address).begin_object().member("latest_error", "silent for " + std::to_string(line.heard_ms) + " ms").end_object();
  }
  f.end_object();
  w.end_object().key("raft_info").begin_object().member("term", status.term.load()).member("commit", std::uint64_t{status.committed});
  w.member("pending_operations", std::uint64_t{status.committed} - std::uint64_t{status.applied}).key("leader");
  if (const std::uint64_t leader = status.leader; leader != 0)
    w.value(leader);
  else
    w.null();
  w.member("role", status.leads ? "Leader" : "Follower").member("is_voter", votes).end_object();
  w.key("consensus_thread_status").begin_object().member("consensus_thread_status", status.failed ? "stopped" : "working")
      .member("last_update", format_rfc3339(system_clock().unix_ms())).end_object();
  w.member_raw("message_send_failures", failures).end_object();
  co_return enveloped(c.http(), out);
}

}  // namespace waggle::qdrant
