// When a user's backups are made by themselves.
#include "actors/backup/backup_service.hpp"
#include "actors/backup/backup_schedules.hpp"
#include "config/settings.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/requests.hpp"

namespace waggle::rest {
using namespace backup_requests;

namespace {
constexpr std::uint32_t full_every_usual = 7;

http_response one_schedule(std::string_view message, const std::optional<backup_schedule>& schedule) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("message", message).key("schedule");
  if (schedule)
    write_schedule(w, *schedule, system_clock().unix_ms());
  else
    w.null();
  w.end_object();
  return json_response(std::move(out));
}

/// The one that there is. BACKUP_NOT_FOUND: it is about more than the key may see.
boost::asio::awaitable<result<std::optional<backup_schedule>>> schedule_there(tenant_backup_context& c) {
  auto there = co_await c.backups->schedules.find(c.scope.who().tenant());
  if (!there) co_return told(there.error(), ec::backup_list_error);
  if (*there)
    if (const auto may = may_use(c, (*there)->collections.value_or(std::vector<std::string>())); !may) co_return may.error();
  co_return there;
}

/// A member that the body leaves out stays as in `present`; null gives it its default.
backup_schedule read_schedule(tenant_backup_context& c, decoder& d, const backup_schedule& present) {
  const auto stays = [&d](std::string_view name) { return !d.root()[name].present(); };
  backup_schedule s;
  s.user = c.scope.who().tenant();
  s.every_hours = static_cast<std::uint32_t>(d.integer({"every_hours"}, 0, 1, backup_schedule::every_hours_max));
  const auto at = d.optional_text({"daily_at"});
  if (at) s.daily_minute = read_minute(*at);
  if (at && !s.daily_minute) d.refuse("daily_at", "must be a time of day in UTC, such as 03:30");
  if (stays("every_hours") && stays("daily_at")) {
    s.every_hours = present.every_hours;
    s.daily_minute = present.daily_minute;
  }
  if (s.daily_minute.has_value() == (s.every_hours > 0)) d.refuse("every_hours", "is required unless daily_at is given; send exactly one of them");
  const auto format = d.optional_text({"format"}), mode = d.optional_text({"mode"});
  s.incremental = stays("mode") ? present.incremental : mode == "incremental";
  s.native = s.incremental || (stays("format") ? present.native : format != "json");
  if (format && format != "json" && format != "native") d.refuse("format", "must be json or native");
  if (mode && mode != "full" && mode != "incremental") d.refuse("mode", "must be full or incremental");
  if (s.incremental && format == "json") d.refuse("format", "must be native for incremental backups");
  const auto usual = stays("full_every") && present.incremental ? present.full_every : full_every_usual;
  const auto full_every = static_cast<std::uint32_t>(d.integer({"full_every"}, usual, 1, backup_schedule::full_every_max));
  s.full_every = s.incremental ? full_every : 1;
  s.keep = d.integer({"keep"}, stays("keep") ? present.keep : 0, 0, backup_schedule::keep_max);
  if (const auto most = c.node_config.backup.per_user_max; most != 0 && !stays("keep") && s.keep > most)
    d.refuse("keep", "must be at most " + std::to_string(most) + " (backup.max_backups_per_user)");
  s.collections = stays("collections") ? present.collections : read_names(c, d);
  if (s.collections && s.collections->empty()) d.refuse("collections", "must name at least one collection, or be null for all");
  return s;
}
}  // namespace

answer get_backup_schedule(tenant_backup_context& c) {
  if (auto own = check_user(c, c.http().parameter("user_id")); !own) co_return own.error();
  const auto there = co_await schedule_there(c);
  if (!there) co_return there.error();
  co_return one_schedule(*there ? "A backup schedule is set" : "No backup schedule is set", *there);
}

answer set_backup_schedule(tenant_backup_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto user = d.optional_text({"user_id"});
  if (auto own = check_user(c, user); !d.failed() && !own) co_return own.error();
  if (c.scope.is_limited()) co_return failure(ec::forbidden, "A key with scopes cannot set the backup schedule, because its backups would displace all others; use a key without scopes");
  const auto present = co_await schedule_there(c);
  if (!present) co_return present.error();
  auto schedule = read_schedule(c, d, present->value_or(backup_schedule()));
  if (d.failed()) co_return d.fault();
  const auto set = co_await c.backups->schedules.set(std::move(schedule));
  if (!set) co_return told(set.error(), ec::backup_create_error);
  co_return one_schedule("The backup schedule was set", *set);
}

answer delete_backup_schedule(tenant_backup_context& c) {
  if (auto own = check_user(c, c.http().parameter("user_id")); !own) co_return own.error();
  const auto there = co_await schedule_there(c);
  if (!there) co_return there.error();
  const auto gone = co_await c.backups->schedules.remove(c.scope.who().tenant());
  if (!gone) co_return told(gone.error(), ec::backup_delete_error);
  co_return one_schedule("The backup schedule was removed", std::nullopt);
}

}  // namespace waggle::rest
