#include "storage/backup/backup_schedule.hpp"

#include <algorithm>

#include "base/checksum.hpp"
#include "base/json.hpp"

namespace waggle {
namespace {
constexpr std::int64_t minute_ms = 60'000, hour_ms = 60 * minute_ms, day_ms = 24 * hour_ms;
constexpr std::int64_t spread_ms = 30 * minute_ms;  ///< behind the minute that was said

std::string text_of(std::uint32_t minute) {
  const auto two = [](std::uint32_t n) { return std::string(n < 10 ? "0" : "") + std::to_string(n); };
  return two(minute / 60) + ":" + two(minute % 60);
}

void write_wish(json_writer& w, const backup_schedule& s) {
  w.member("user_id", to_string(s.user)).key("every_hours");
  if (s.every_hours > 0)
    w.value(s.every_hours);
  else
    w.null();
  w.key("daily_at");
  if (s.daily_minute)
    w.value(text_of(*s.daily_minute));
  else
    w.null();
  w.member("format", s.native ? "native" : "json").member("mode", s.incremental ? "incremental" : "full").member("full_every", s.full_every);
  w.member("keep", s.keep).key("collections");
  if (s.collections)
    w.value(*s.collections);
  else
    w.null();
}

std::string text_in(json_value of, std::string_view name) {
  const auto value = of[name];
  return value.is_string() ? std::string(value.as_string()) : std::string();
}
std::uint64_t number_in(json_value of, std::string_view name) {
  std::uint64_t n = 0;
  static_cast<void>(of[name].get_uint64(n));
  return n;
}
std::vector<std::string> names_in(json_value list) {
  std::vector<std::string> out;
  if (list.is_array())
    for (const auto one : list.as_array())
      if (json_value(one).is_string()) out.emplace_back(json_value(one).as_string());
  return out;
}
}  // namespace

std::int64_t backup_schedule::period_ms() const { return every_hours > 0 ? every_hours * hour_ms : day_ms; }

/// The last time that was to be served, at or before `now_ms`.
std::int64_t backup_schedule::latest_ms(std::int64_t now_ms) const {
  const auto chance = static_cast<std::int64_t>(content_hash(to_string(user)) >> 1);
  const auto first = daily_minute ? *daily_minute * minute_ms + chance % spread_ms : chance % period_ms();
  return now_ms - (now_ms - first) % period_ms();
}

std::optional<std::int64_t> backup_schedule::due(std::int64_t now_ms) const {
  const auto latest = latest_ms(now_ms);
  return latest > std::max(set_ms, last.due_ms) ? std::optional(latest) : std::nullopt;
}

std::int64_t backup_schedule::next_ms(std::int64_t now_ms) const {
  const auto waits = due(now_ms);
  return waits ? *waits : latest_ms(now_ms) + period_ms();
}

void backup_schedule::take(outcome now, bool full) {
  if (!now.backup_id.empty()) {
    made.insert(made.begin(), now.backup_id);
    since_full = full ? 0 : since_full + 1;
    has_full = has_full || full;
  }
  last = std::move(now);
}

std::optional<std::uint32_t> read_minute(std::string_view text) {
  const auto digit = [&text](std::size_t at) { return text[at] >= '0' && text[at] <= '9'; };
  if (text.size() != 5 || text[2] != ':' || !digit(0) || !digit(1) || !digit(3) || !digit(4)) return std::nullopt;
  const auto two = [&text](std::size_t at) { return static_cast<std::uint32_t>(10 * (text[at] - '0') + text[at + 1] - '0'); };
  return two(0) < 24 && two(3) < 60 ? std::optional(60 * two(0) + two(3)) : std::nullopt;
}

void write_schedule(json_writer& w, const backup_schedule& s, std::int64_t now_ms) {
  w.begin_object();
  write_wish(w, s);
  w.member("set_at", format_rfc3339(s.set_ms)).member("next_at", format_rfc3339(s.next_ms(now_ms))).member("backups", s.made).key("last");
  if (s.last.ended_ms == 0) {
    w.null().end_object();
    return;
  }
  w.begin_object().member("due_at", format_rfc3339(s.last.due_ms)).member("ended_at", format_rfc3339(s.last.ended_ms)).key("backup_id");
  if (s.last.backup_id.empty())
    w.null().key("error").begin_object().member("code", s.last.error_code).member("message", s.last.error).end_object();
  else
    w.value(s.last.backup_id);
  w.end_object().end_object();
}

std::string encode_schedule(const backup_schedule& s) {
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_wish(w, s);
  w.member("set_ms", s.set_ms).member("made", s.made).member("since_full", s.since_full).member("has_full", s.has_full);
  w.key("last").begin_object().member("due_ms", s.last.due_ms).member("ended_ms", s.last.ended_ms).member("backup_id", s.last.backup_id);
  w.member("error_code", s.last.error_code).member("error", s.last.error).end_object().end_object();
  return out;
}

result<backup_schedule> decode_schedule(std::string_view json) {
  json_parser parser;
  const auto root = parser.parse(json);
  if (!root || !root->is_object()) return failure(ec::corrupt_data);
  backup_schedule s;
  s.every_hours = static_cast<std::uint32_t>(number_in(*root, "every_hours"));
  s.daily_minute = read_minute(text_in(*root, "daily_at"));
  if (!parse_uuid(text_in(*root, "user_id"), s.user.bytes) || (s.every_hours == 0) != s.daily_minute.has_value()) return failure(ec::corrupt_data);
  s.native = text_in(*root, "format") == "native";
  s.incremental = text_in(*root, "mode") == "incremental";
  s.full_every = static_cast<std::uint32_t>(number_in(*root, "full_every"));
  s.keep = number_in(*root, "keep");
  if ((*root)["collections"].is_array()) s.collections = names_in((*root)["collections"]);
  s.set_ms = static_cast<std::int64_t>(number_in(*root, "set_ms"));
  s.made = names_in((*root)["made"]);
  s.since_full = static_cast<std::uint32_t>(number_in(*root, "since_full"));
  s.has_full = (*root)["has_full"].is_bool() && (*root)["has_full"].as_bool();
  const auto last = (*root)["last"];
  s.last = {static_cast<std::int64_t>(number_in(last, "due_ms")), static_cast<std::int64_t>(number_in(last, "ended_ms")),
            text_in(last, "backup_id"), text_in(last, "error_code"), text_in(last, "error")};
  return s;
}

}  // namespace waggle
