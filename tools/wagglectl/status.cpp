// `wagglectl status` and `wagglectl version`.
#include <chrono>
#include <iostream>
#include <thread>

#include "base/text_out.hpp"
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {
using pairs = std::vector<std::pair<std::string, std::string>>;

std::string show(json_value value) {
  if (value.missing()) return "-";
  return printable(value.is_string() ? std::string(value.as_string()) : value.to_text());
}
void add(pairs& out, const char* name, json_value value) {
  if (!value.missing()) out.emplace_back(name, show(value));
}
std::string duration_text(std::uint64_t seconds) {
  return std::to_string(seconds / 86400) + "d " + std::to_string(seconds / 3600 % 24) + "h " +
         std::to_string(seconds / 60 % 60) + "m " + std::to_string(seconds % 60) + "s";
}
/// Optional parts of the picture: a caller may see /status and not these.
std::string try_get(node_api& api, const std::string& target) {
  http_request request;
  request.target = target;
  request.repeatable = true;
  const auto response = api.raw(request);
  const bool useful = response && (response->status == 200 || (target == "/health" && response->status == 503));
  json_parser parser;
  return useful && parser.parse(response->body) ? response->body : std::string();
}
/// "3, led by n1, n2 is down"; "" for a node that is alone.
std::string nodes_line(const std::string& text) {
  json_parser parser;
  const auto root = text.empty() ? json_value() : *parser.parse(text);
  const auto list = root["nodes"];
  if (!list.is_array() || list.size() < 2) return "";
  std::string line = std::to_string(list.size()), ill;
  for (const auto element : list.as_array()) {
    const json_value node(element);
    const auto state = text_of(node["status"]);
    if (state != "active") ill += ", " + printable(std::string(text_of(node["name"]))) + " is " + printable(std::string(state));
    if (text_of(node["role"]) == "leader") line += ", led by " + printable(std::string(text_of(node["name"])));
  }
  return line + ill;
}
}  // namespace

outcome<exit_code> run_status(command_context& context) {
  auto api = context.api();
  auto status = api.get("/status");
  if (!status && status.error().code != exit_code::failed) return status.error();
  // Without a quorum, the node can still tell its own health and which members it reaches.
  const std::string status_text = status ? status->to_text() : "null";
  const std::string health_text = try_get(api, "/health");
  if (!status && health_text.empty()) return status.error();
  const std::string stats_text = status ? try_get(api, "/stats") : "";
  json_parser status_parser, health_parser, stats_parser;
  const json_value node = *status_parser.parse(status_text);
  const json_value health = health_text.empty() ? json_value() : *health_parser.parse(health_text);
  const json_value stats = stats_text.empty() ? json_value() : *stats_parser.parse(stats_text);
  const bool unhealthy = text_of(health["status"]) == "unhealthy";
  const auto ending = status ? outcome<exit_code>(unhealthy ? exit_code::failed : exit_code::ok) : status.error();

  if (context.json()) {
    std::string out;
    json_writer w(out);
    w.begin_object().member("endpoint", context.where.text()).member_raw("status", status_text);
    w.member_raw("health", health_text.empty() ? "null" : health.to_text());
    w.member_raw("stats", stats_text.empty() ? "null" : stats.to_text()).end_object();
    context.io.out << out << '\n';
    return ending;
  }
  pairs rows{{"endpoint", context.where.text()}};
  add(rows, "health", health["status"]);
  add(rows, "reason", health["reason"]);
  add(rows, "version", (status ? node : health)["version"]);
  std::uint64_t uptime = 0;
  if (node["uptime_seconds"].get_uint64(uptime)) rows.emplace_back("uptime", duration_text(uptime));
  add(rows, "node", health["cluster"]["node_id"]);
  add(rows, "role", health["cluster"]["role"]);
  if (const auto nodes = nodes_line(try_get(api, "/cluster/nodes")); !nodes.empty()) rows.emplace_back("nodes", nodes);
  add(rows, "hub", health["hub"]["connection"]);
  add(rows, "collections", node["collections_count"]);
  add(rows, "vectors", stats["total_vectors"]);
  std::uint64_t bytes = 0;
  if (stats["total_size_bytes"].get_uint64(bytes)) rows.emplace_back("size", format_bytes(bytes));
  if (stats["memory_usage_bytes"].get_uint64(bytes)) rows.emplace_back("memory", format_bytes(bytes));
  print_pairs(context.io.out, rows);
  return ending;
}

outcome<exit_code> watch_status(command_context& context, std::uint32_t seconds) {
  for (;;) {
    if (context.io.err_is_terminal && !context.json()) context.io.out << "\x1b[H\x1b[2J";  // home, and nothing below
    if (const auto shown = run_status(context); !shown) print_failure(context.io.out, shown.error());
    context.io.out << std::flush;
    std::this_thread::sleep_for(std::chrono::seconds(seconds));
  }
}

outcome<exit_code> run_version(command_context& context) {
  auto api = context.api();
  const auto server = api.get("/");
  const std::string remote = server ? std::string(text_of((*server)["version"])) : std::string();
  if (context.json()) {
    std::string out;
    json_writer w(out);
    w.begin_object().member("wagglectl", WAGGLE_VERSION).key("server");
    if (remote.empty())
      w.null();
    else
      w.value(remote);
    w.end_object();
    context.io.out << out << '\n';
  } else {
    print_pairs(context.io.out,
                {{"wagglectl", WAGGLE_VERSION},
                 {"server", remote.empty() ? "not reached at " + context.where.text() : printable(remote)}});
  }
  return exit_code::ok;
}

}  // namespace waggle::ctl
