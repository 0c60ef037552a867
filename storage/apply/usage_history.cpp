#include "storage/apply/usage_history.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "base/codec.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle::usage_history {
namespace {
using kv_family::meta;
using key_range = std::pair<std::string, std::string>;

constexpr char open_day_kind = 'u', day_kind = 'd', report_kind = 'r';
constexpr std::uint8_t report_version = 1;
constexpr std::string_view step_space = "usage_history";
constexpr std::string_view report_step_key = "report", trim_step_key = "trim", restart_step_key = "restart";
// Replicas must delete the same reports, so this number never changes.
constexpr std::size_t reports_per_trim = 1024;
constexpr std::size_t page_bytes = std::size_t{4} << 20;

key_range keys_of(const tenant_id& owner, char kind) {
  return tenant_keyspace::of_verified_owner(owner).range(collection_id{}, shard_id{}, kind);
}
std::string open_day_key(const tenant_id& owner) { return keys_of(owner, open_day_kind).first; }
std::string day_key(const tenant_id& owner, std::int64_t day) {
  return keys_of(owner, day_kind).first + tenant_keyspace::be64(static_cast<std::uint64_t>(day));
}
/// Inverted, so that the newest comes first.
std::string report_key(const tenant_id& owner, const report_id& id) {
  const auto time = static_cast<std::uint64_t>(std::max<std::int64_t>(id.period_end_ms, 0));
  return keys_of(owner, report_kind).first + tenant_keyspace::be64(~time) + tenant_keyspace::be64(~id.position);
}
/// The reports from this key on ended before `day`.
std::string reports_before(const tenant_id& owner, std::int64_t day) {
  return report_key(owner, {day * day_ms, 0}) + '\0';
}

void add(usage_counters& sum, const usage_counters& more) {
  each_counter([](std::string_view, std::uint64_t& to, std::uint64_t n) { to += n; }, sum, more);
}
void subtract(usage_counters& sum, const usage_counters& less) {
  each_counter([](std::string_view, std::uint64_t& from, std::uint64_t n) { from -= n; }, sum, less);
}

usage_mark dated(usage_mark mark, std::int64_t day) {
  mark.time_ms = day * day_ms;
  return mark;
}

/// Adds the usage of `later`, and takes its sizes.
void extend(usage_mark& day, const usage_mark& later) {
  const auto so_far = std::exchange(day, later).total;
  add(day.total, so_far);
}

/// What the open day has counted up to `now`.
usage_mark usage_since(const usage_mark& open, const usage_mark& now) {
  auto used = dated(now, day_of(open.time_ms));
  subtract(used.total, open.total);
  return used;
}

result<std::optional<usage_mark>> load_mark(const write_overlay& store, const std::string& key) {
  const auto bytes = store.get(meta, key);
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<usage_mark>();
  const auto mark = decode_mark(**bytes);
  if (!mark) return mark.error();
  return std::optional(*mark);
}

/// By day, the open one included.
result<std::map<std::int64_t, usage_mark>> load_days(const write_overlay& store, const tenant_id& owner,
                                                     const usage_mark& now, std::int64_t today) {
  std::map<std::int64_t, usage_mark> days;
  const auto take = [&](const usage_mark& one) { extend(days[std::min(day_of(one.time_ms), today)], one); };
  const auto [begin, end] = keys_of(owner, day_kind);
  result<void> bad;
  const auto scanned = store.scan_while(meta, begin, end, [&](std::string_view, std::string_view bytes) {
    const auto day = decode_mark(bytes);
    if (day)
      take(*day);
    else
      bad = day.error();
    return day.has_value();
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  const auto open = load_mark(store, open_day_key(owner));
  if (!open) return open.error();
  if (!*open) return days;
  take(usage_since(**open, now));
  take(usage_since(dated(now, today), now));
  return days;
}

result<std::vector<std::string>> first_keys(const write_overlay& store, const key_range& range, std::size_t most) {
  std::vector<std::string> keys;
  const auto scanned = store.scan_while(meta, range.first, range.second, [&](std::string_view key, std::string_view) {
    keys.emplace_back(key);
    return keys.size() < most;
  });
  if (!scanned) return scanned.error();
  return keys;
}

result<std::vector<std::string>> expired_keys(const write_overlay& store, const tenant_id& owner,
                                              const retention& kept) {
  auto days = first_keys(store, {day_key(owner, 0), day_key(owner, kept.days_from)}, SIZE_MAX);
  if (!days) return days;
  if (!days->empty()) days->pop_back();  // The idle days after it show its sizes.
  auto keys = first_keys(store, {reports_before(owner, kept.reports_from), keys_of(owner, report_kind).second},
                         reports_per_trim);
  if (keys) keys->insert(keys->end(), days->begin(), days->end());
  return keys;
}

result<bool> erase_keys(write_overlay& store, const result<std::vector<std::string>>& keys) {
  if (!keys) return keys.error();
  for (const auto& key : *keys) store.erase(meta, key);
  return true;
}

put_record_op make_step(std::string_view key, std::string value) {
  return {std::string(step_space), std::string(key), std::move(value), std::nullopt};
}

}  // namespace

usage_counters statement::total() const {
  auto sum = earlier;
  for (const auto& day : days) add(sum, day.total);
  return sum;
}

result<statement> read_days(const kv_store& kv, const tenant_id& owner, const day_range& range) {
  const auto snapshot = kv.snapshot(owner);
  const write_overlay store(kv, snapshot.get());
  const auto account = load_account(store, owner);
  if (!account) return account.error();
  if (!*account) return statement{};
  const auto days = load_days(store, owner, (*account)->now, range.today);
  if (!days) return days.error();
  statement out{(*account)->now.total, {}};
  for (const auto& [day, used] : *days)
    if (day >= range.from) subtract(out.earlier, used.total);
  for (auto day = range.from; day <= std::min(range.to, range.today); ++day) {
    auto last = days->upper_bound(day);
    if (last == days->begin()) continue;
    auto row = dated((--last)->second, day);
    if (last->first != day) row.total = {};
    if (row.total != usage_counters{} || row.has_data() || row.bytes > 0) out.days.push_back(row);
  }
  return out;
}

std::string encode_report(const sent_report& report) {
  std::string out;
  byte_writer w(out);
  w.fixed(report_version);
  w.fixed(report.id.period_end_ms);
  w.varint(report.id.position);
  w.fixed(report.sent_ms);
  w.fixed(static_cast<std::uint8_t>(report.ended));
  w.text(report.error);
  w.fixed(static_cast<std::uint8_t>(report.sdk));
  w.text(report.body);
  w.varint(report.calls.size());
  for (const auto& call : report.calls) {
    w.text(call.method);
    w.text(call.path);
    w.text(call.body);
    w.varint(static_cast<std::uint64_t>(call.status));
  }
  return out;
}

result<sent_report> decode_report(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != report_version) r.fail();
  sent_report report;
  report.id.period_end_ms = r.fixed<std::int64_t>();
  report.id.position = r.varint();
  report.sent_ms = r.fixed<std::int64_t>();
  const auto ended = r.fixed<std::uint8_t>();
  if (ended > static_cast<std::uint8_t>(sent_report::outcome::unanswered)) r.fail();
  report.ended = static_cast<sent_report::outcome>(ended);
  report.error = r.text();
  report.sdk = r.fixed<std::uint8_t>() != 0;
  report.body = r.text();
  for (auto left = r.varint(); left > 0 && r.ok(); --left)
    report.calls.push_back(
        {std::string(r.text()), std::string(r.text()), std::string(r.text()), static_cast<int>(r.varint())});
  if (!r.done()) return failure(ec::corrupt_data, "A stored usage report cannot be read");
  return report;
}

result<report_page> read_reports(const kv_store& kv, const tenant_id& owner, const day_range& range,
                                 const std::optional<report_id>& after, std::size_t most) {
  auto begin = range.to < range.today ? reports_before(owner, range.to + 1) : keys_of(owner, report_kind).first;
  if (after) begin = std::max(begin, report_key(owner, *after) + '\0');
  const auto end = reports_before(owner, range.from);
  report_page page;
  if (begin >= end) return page;
  std::size_t size = 0;
  result<void> bad;
  const auto scanned = write_overlay(kv).scan_while(meta, begin, end, [&](std::string_view, std::string_view bytes) {
    page.more = page.reports.size() == most || size > page_bytes;
    if (page.more) return false;
    size += bytes.size();
    auto report = decode_report(bytes);
    if (report)
      page.reports.push_back(std::move(*report));
    else
      bad = report.error();
    return bad.has_value();
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  return page;
}

result<std::optional<sent_report>> find_report(const kv_store& kv, const tenant_id& owner, const report_id& id) {
  const auto bytes = write_overlay(kv).get(meta, report_key(owner, id));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<sent_report>();
  auto report = decode_report(**bytes);
  if (!report) return report.error();
  return std::optional(std::move(*report));
}

result<bool> has_expired(const kv_store& kv, const tenant_id& owner, const retention& kept) {
  const auto keys = expired_keys(write_overlay(kv), owner, kept);
  if (!keys) return keys.error();
  return !keys->empty();
}

put_record_op keep_report_step(const sent_report& report) { return make_step(report_step_key, encode_report(report)); }

put_record_op trim_step(const retention& kept) {
  std::string value;
  byte_writer w(value);
  w.varint(static_cast<std::uint64_t>(kept.days_from));
  w.varint(static_cast<std::uint64_t>(kept.reports_from));
  return make_step(trim_step_key, std::move(value));
}

put_record_op restart_step() { return make_step(restart_step_key, {}); }

const put_record_op* step_in(const log_entry& entry) {
  if (!entry.in_current_format || entry.parts.size() != 1 || entry.parts.front().ops.size() != 1) return nullptr;
  const auto* put = std::get_if<put_record_op>(&entry.parts.front().ops.front());
  return put != nullptr && put->space == step_space ? put : nullptr;
}

result<bool> apply_step(write_overlay& store, const log_entry& entry, const usage_mark& now) {
  const auto& step = *step_in(entry);
  const auto& owner = entry.owner;
  if (step.key == trim_step_key) {
    byte_reader r(step.value);
    const retention kept{static_cast<std::int64_t>(r.varint()), static_cast<std::int64_t>(r.varint())};
    return r.done() ? erase_keys(store, expired_keys(store, owner, kept)) : false;
  }
  const auto open = load_mark(store, open_day_key(owner));
  if (!open) return open.error();
  const bool is_erased = !*open && !now.has_data();
  if (step.key == restart_step_key) {
    if (!is_erased) store.put(meta, open_day_key(owner), encode_mark(dated(now, day_of(entry.time_ms))));
    return erase_keys(store, first_keys(store, keys_of(owner, day_kind), SIZE_MAX));
  }
  const auto report = decode_report(step.value);
  if (step.key != report_step_key || !report) return false;
  if (!is_erased) store.put(meta, report_key(owner, report->id), step.value);
  return true;
}

bool may_begin_day(const log_entry& entry, const tenant_record& account) {
  // The account's time is in the open day. But there is none yet after an upgrade, and none any more after an erasure.
  return entry.in_current_format && (day_of(entry.time_ms) != day_of(account.now.time_ms) ||
                                     !account.in_current_format || !account.now.has_data());
}

result<void> count_in_day(write_overlay& store, const tenant_id& owner, std::int64_t time_ms, const usage_mark& before,
                          const usage_mark& after) {
  const auto day = day_of(time_ms);
  const auto open = load_mark(store, open_day_key(owner));
  if (!open) return open.error();
  if (!*open) {
    // An erasure, and the work that follows it, begin no new history.
    const bool is_use =
        after.has_data() || after.bytes > before.bytes || after.total.api_requests > before.total.api_requests;
    if (!is_use) return {};
  } else {
    const auto closed = day_of((*open)->time_ms);
    if (closed == day) return {};
    // Clocks differ and go back, so a day may be closed more than once.
    const auto stored = load_mark(store, day_key(owner, closed));
    if (!stored) return stored.error();
    auto sum = stored->value_or(usage_mark{});
    extend(sum, usage_since(**open, before));
    store.put(meta, day_key(owner, closed), encode_mark(sum));
  }
  store.put(meta, open_day_key(owner), encode_mark(dated(before, day)));
  return {};
}

}  // namespace waggle::usage_history
