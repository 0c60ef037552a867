// `wagglectl scrub`: starts a scrub on every node and waits for the results.
#include <chrono>
#include <ostream>
#include <thread>
#include <vector>

#include "base/text_out.hpp"
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

struct node_scrub {
  std::string id, name;
  std::uint64_t awaited = 0;
  std::string error = {};

  std::string target() const { return "/cluster/scrub?node=" + id; }
};

outcome<json_value> wait_for_scrub(node_api& api, const node_scrub& node) {
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(500))) {
    auto status = api.get(node.target());
    if (!status || number_of((*status)["finished"]) >= node.awaited) return status;
    if (number_of((*status)["awaited"]) < node.awaited)
      return command_failure(exit_code::failed, "The node restarted during the scrub");
  }
}

/// Describes a finished pass. False if it has left damage or skipped files.
bool describe_scrub(json_value pass, std::string& text) {
  text += shown(pass["files"]) + " files, " + format_bytes(number_of(pass["bytes"])) + " read, " +
          shown(pass["damaged"]) + " damaged\n";
  bool sound = !pass["error"].is_string();
  if (!sound) text += "  " + shown(pass["error"]) + "\n";
  if (!pass["findings"].is_array()) return false;
  for (const auto item : pass["findings"].as_array()) {
    const json_value found(item);
    text += "  " + shown(found["outcome"]) + ": " + shown(found["file"]) + " (" + shown(found["problem"]) + ")\n";
    sound = sound && shown(found["outcome"]) != "damaged";
  }
  return sound;
}

outcome<std::vector<node_scrub>> start_scrubs(node_api& api) {
  const auto listed = api.get("/cluster/nodes");
  if (!listed) return listed.error();
  const auto members = (*listed)["nodes"];
  if (!members.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of nodes");
  std::vector<node_scrub> nodes;
  for (const auto item : members.as_array())
    nodes.push_back({shown(json_value(item)["id"]), shown(json_value(item)["name"])});
  for (auto& node : nodes) {
    if (const auto begun = api.post(node.target(), "{}"))
      node.awaited = number_of((*begun)["awaited"]);
    else if (begun.error().code == exit_code::auth)
      return begun.error();
    else
      node.error = begun.error().message;
  }
  return nodes;
}
}  // namespace

outcome<exit_code> run_scrub(command_context& context, bool waits) {
  if (context.global.dry_run) {
    context.io.out << "would scrub the data of every node\n";
    return exit_code::ok;
  }
  auto api = context.api();
  auto nodes = start_scrubs(api);
  if (!nodes) return nodes.error();
  bool sound = true;
  std::string text, json;
  json_writer w(json);
  w.begin_object().key("nodes").begin_array();
  for (auto& node : *nodes) {
    text += node.name + ": ";
    w.begin_object().member("id", node.id).member("name", node.name);
    if (node.error.empty() && !waits) text += "started\n";
    if (node.error.empty() && waits) {
      if (const auto pass = wait_for_scrub(api, node)) {
        sound = describe_scrub(*pass, text) && sound;
        w.member_raw("scrub", pass->to_text());
      } else {
        node.error = pass.error().message;
      }
    }
    if (!node.error.empty()) {
      sound = false;
      text += printable(node.error) + "\n";
      w.member("error", node.error);
    }
    w.end_object();
  }
  w.end_array().end_object();
  if (!sound) text += "Some data is damaged or was not verified; run `wagglectl doctor` for the remedy\n";
  context.io.out << (context.json() ? json + "\n" : text);
  return sound ? exit_code::ok : exit_code::failed;
}

}  // namespace waggle::ctl
