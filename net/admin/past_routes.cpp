// Going back in a tenant's own past: where to, and what a request says of it (contract backup.md §8).
#include "actors/backup/backup_service.hpp"
#include "base/datetime.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/requests.hpp"

namespace waggle::rest {
using namespace backup_requests;

answer list_restore_points(tenant_backup_context& c) {
  if (auto own = check_user(c, c.http().parameter("user_id")); !own) co_return own.error();
  const auto found = co_await c.backups->restorer.points_in_past(c.scope.who().tenant());
  if (!found) co_return told(found.error(), ec::backup_list_error);
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("message", found->earliest ? "Point-in-time recovery is available from `earliest` to `latest`" : "No restore points: backup.pitr.enabled is off, or none has been recorded yet");
  w.key("earliest");
  write_mark(w, found->earliest);
  w.key("latest");
  write_mark(w, found->latest);
  w.key("marks").begin_array();
  for (const auto& one : found->marks) write_mark(w, one);
  constexpr std::uint64_t hour_ms = 3'600'000;
  w.end_array().member("window_hours", found->window_ms / hour_ms).member("bytes", found->bytes).end_object();
  co_return json_response(std::move(out));
}

std::optional<restore_point> backup_requests::read_restore_point(decoder& d) {
  const auto at = d.optional_text({"at"});
  const auto lsn = d.optional_integer({"lsn"});
  if (!at && !lsn) return std::nullopt;
  if ((at && lsn) || d.member({"backup_id"}).present()) d.refuse(at ? "at" : "lsn", "cannot be combined: give only one of backup_id, at and lsn");
  restore_point to;
  to.lsn = lsn.value_or(0);
  if (!at) return to;
  const auto when = parse_instant(*at);
  if (when)
    to.at_ms = 1000 * when->unix_seconds + when->nanoseconds / 1'000'000;
  else
    d.refuse("at", "must be a time like 2026-11-21T08:30:00Z");
  return to;
}

boost::asio::awaitable<result<void>> backup_requests::find_in_past(tenant_backup_context& c, restore_point to, restore_wish& wish) {
  const auto found = co_await c.backups->restorer.look_back(c.scope.who().tenant(), to);
  if (!found) co_return found.error();
  wish.lsn = found->lsn;
  // A key that is limited to some collections goes back with those.
  if (c.scope.is_limited() && !wish.collections) {
    auto& mine = wish.collections.emplace();
    for (const auto& name : found->collections)
      if (c.scope.may_use(name)) mine.push_back(name);
  }
  if (wish.collections)
    for (const auto& name : *wish.collections)
      if (auto may = c.scope.may_use(name); !may) co_return may;
  co_return result<void>();
}

}  // namespace waggle::rest
