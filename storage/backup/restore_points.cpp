#include "storage/backup/restore_points.hpp"

#include <algorithm>

#include "storage/apply/late_changes.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
/// A snapshot of the store, and the past in it.
struct kept_past {
  std::shared_ptr<const kv_snapshot> at;
  std::optional<history_reader> reader;  ///< none: nothing is kept
};
result<kept_past> past_of(const kv_store& kv, const tenant_id& user) {
  kept_past found;
  found.at = kv.snapshot(user);
  if (!found.at && kv.quarantined(user)) return failure(ec::tenant_unavailable);
  if (!found.at) return found;
  auto reader = history_reader::open(kv, found.at.get(), user);
  if (!reader) return reader.error();
  if (reader->kept().window_ms != 0) found.reader = std::move(*reader);
  return found;
}

std::string range_details(std::string_view field, std::string_view reason, const restore_points& range) {
  std::string details;
  json_writer w(details);
  w.begin_object().member("field", field).member("reason", reason).key("earliest");
  write_mark(w, range.earliest);
  w.key("latest");
  write_mark(w, range.latest);
  w.end_object();
  return details;
}

failure unclear_time(const change_span& span) {
  constexpr std::string_view reason = "cannot be placed among the changes, because a node's clock jumped";
  failure why(ec::validation_error, "at: " + std::string(reason) + "; restore by lsn instead, from " + std::to_string(span.earliest.position) + " to " + std::to_string(span.latest.position));
  restore_points range;
  range.earliest = span.earliest;
  range.latest = span.latest;
  why.details = range_details("at", reason, range);
  return why;
}

failure outside(const restore_point& to, const restore_points& window) {
  const std::string_view field = to.at_ms ? "at" : "lsn";
  const std::string_view reason = window.earliest ? "is outside the range available for point-in-time recovery" : "cannot be restored: there are no restore points; check backup.pitr.enabled";
  failure why(ec::validation_error, std::string(field).append(": ").append(reason));
  const auto shown = [&to](const restore_points::mark& mark) { return to.at_ms ? format_rfc3339(mark.time_ms) : std::to_string(mark.position); };
  if (window.earliest && window.latest) why.message += ", which is " + shown(*window.earliest) + " to " + (to.at_ms ? "now" : shown(*window.latest));
  why.details = range_details(field, reason, window);
  return why;
}
}  // namespace

result<restore_points> find_restore_points(const kv_store& kv, const tenant_id& user, std::size_t marks_max) {
  const auto past = past_of(kv, user);
  if (!past) return past.error();
  restore_points found;
  if (!past->reader) return found;
  const auto& kept = past->reader->kept();
  const auto latest = past->reader->find_position(past->reader->position());
  if (!latest) return latest.error();
  auto marks = past->reader->marks(marks_max);
  if (!marks) return marks.error();
  const write_overlay store(kv, past->at.get());
  marks->push_back(*latest);
  for (auto& mark : *marks) {
    const auto accepted = with_accepted_time(store, user, mark);
    if (!accepted) return accepted.error();
    mark = *accepted;
  }
  found.earliest = {kept.since, kept.since_ms};
  found.latest = marks->back();
  marks->pop_back();
  found.marks = std::move(*marks);
  found.bytes = kept.bytes;
  found.window_ms = kept.window_ms;
  return found;
}

result<past_contents> look_back(const kv_store& kv, const tenant_id& user, const restore_point& to, std::int64_t now_ms) {
  const auto past = past_of(kv, user);
  if (!past) return past.error();
  const auto out_of_range = [&] {
    const auto window = find_restore_points(kv, user, 0);
    return window ? outside(to, *window) : window.error();
  };
  if (!past->reader) return out_of_range();
  const auto& history = *past->reader;
  if (to.at_ms ? *to.at_ms > std::max(now_ms, history.kept().last_ms) : !history.reaches(to.lsn)) return out_of_range();
  auto position = to.lsn;
  if (to.at_ms) {
    const auto span = locate_time(write_overlay(kv, past->at.get()), user, history, *to.at_ms, now_ms);
    if (!span) return span.error();
    if (span->earliest.time_ms > *to.at_ms) return out_of_range();
    if (!span->is_exact()) return unclear_time(*span);
    position = span->earliest.position;
  }
  const auto mark = history.find_position(position);
  if (!mark) return mark.error();
  const auto all = past->reader->collections(mark->position);
  if (!all) return all.error();
  past_contents found{mark->position, {}};
  for (const auto& one : *all) found.collections.push_back(one.record.config.name);
  std::ranges::sort(found.collections);
  return found;
}

void write_mark(json_writer& w, const std::optional<restore_points::mark>& mark) {
  if (mark)
    w.begin_object().member("lsn", mark->position).member("at", format_rfc3339(mark->time_ms)).end_object();
  else
    w.null();
}

}  // namespace waggle
