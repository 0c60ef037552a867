#include "net/admin/upgrade.hpp"

#include <string>
#include <utility>

#include "actors/cluster/upgrade_service.hpp"
#include "base/text_out.hpp"
#include "net/admin/handlers.hpp"
#include "storage/format_gate.hpp"

namespace waggle::rest {
namespace {

http_response upgrade_response(const upgrade_status& status) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("state", status.phase).member("held", status.held);
  w.member("active_protocol", status.active).member("node_protocol", format_gate::newest).key("rollback_to");
  if (status.active >= format_gate::newest)
    w.null();
  else
    w.value(format_gate::oldest_release);
  w.key("finalize_at");
  if (status.due_ms == 0)
    w.null();
  else
    w.value(format_rfc3339(status.due_ms));
  w.key("older_nodes").begin_array();
  for (const auto id : status.older_nodes) w.value(std::to_string(id));
  w.end_array().end_object();
  return json_response(std::move(out));
}

answer change_upgrade(upgrade_context& c, upgrade_service::reply change) {
  const auto done = co_await std::move(change);
  if (!done) co_return done.error();
  co_return upgrade_response(c.upgrade.status());
}

answer show_upgrade(upgrade_context& c) { co_return upgrade_response(c.upgrade.status()); }
answer finalize_upgrade(upgrade_context& c) { return change_upgrade(c, c.upgrade.finalize()); }
answer hold_upgrade(upgrade_context& c) { return change_upgrade(c, c.upgrade.hold(true)); }
answer release_upgrade(upgrade_context& c) { return change_upgrade(c, c.upgrade.hold(false)); }

}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<upgrade_context> upgrade_routes = {
    {"GET", "/cluster/upgrade", needs::node_operator, "upgrade.status", show_upgrade,
     "Show whether the upgrade is finalized", ""},
    {"POST", "/cluster/upgrade/finalize", needs::node_operator, "upgrade.finalize", finalize_upgrade,
     "Finalize the upgrade, which rules out a rollback", ""},
    {"POST", "/cluster/upgrade/hold", needs::node_operator, "upgrade.hold", hold_upgrade,
     "Turn automatic finalization off", ""},
    {"POST", "/cluster/upgrade/release", needs::node_operator, "upgrade.release", release_upgrade,
     "Turn automatic finalization on again", ""},
};

}  // namespace waggle::rest
