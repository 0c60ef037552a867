#pragma once
// A tenant's usage by UTC day, and its reports as HiveHub was sent them (docs/internals/formats/usage-history.md).
// The state machine writes them among the tenant's keys. Any thread that may read the disk.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/usage_counters.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/log/fwd.hpp"

namespace waggle::usage_history {

inline constexpr std::int64_t day_ms = 86'400'000;
/// Days since 1970.
constexpr std::int64_t day_of(std::int64_t unix_ms) { return unix_ms < 0 ? 0 : unix_ms / day_ms; }

/// Calls `visit(name, value…)` with the same counter of each argument.
void each_counter(auto visit, auto&... counters) {
  for (const auto& [name, value] : billed_counters) visit(name, counters.*value...);
  visit(std::string_view("cpu_us"), counters.cpu_us...);
  visit(std::string_view("total_cpu_us"), counters.total_cpu_us...);
  visit(std::string_view("bytes_in"), counters.bytes_in...);
  visit(std::string_view("bytes_out"), counters.bytes_out...);
  for (const auto& [name, value] : model_counters) visit(name, counters.models.*value...);
}

/// Both ends count. Usage that a wrong clock has dated after `today` counts as today's.
struct day_range {
  std::int64_t from = 0, to = 0, today = 0;
};

struct statement {
  usage_counters earlier;  ///< all usage before the first of `days`
  /// Oldest first. `time_ms` begins the day, `total` is its usage, and the sizes are those at its end.
  std::vector<usage_mark> days;
  usage_counters total() const;
};
result<statement> read_days(const kv_store& kv, const tenant_id& owner, const day_range& range);

struct report_id {
  std::int64_t period_end_ms = 0;
  std::uint64_t position = 0;
  bool operator==(const report_id&) const = default;
};

struct sent_report {
  enum class outcome : std::uint8_t { acknowledged, rejected, unanswered };
  struct call {
    std::string method, path, body;
    int status = 0;  ///< 0: there was no response
  };
  report_id id;
  std::int64_t sent_ms = 0;  ///< of the attempt that had this outcome
  outcome ended = outcome::acknowledged;
  std::string error;
  bool sdk = false;
  std::string body;         ///< JSON
  std::vector<call> calls;  ///< under hub.protocol: sdk
};
std::string encode_report(const sent_report& report);
result<sent_report> decode_report(std::string_view bytes);

struct report_page {
  std::vector<sent_report> reports;  ///< newest first
  bool more = false;
};
/// Up to `most` of those that follow `after`; fewer if they are large.
result<report_page> read_reports(const kv_store& kv, const tenant_id& owner, const day_range& range,
                                 const std::optional<report_id>& after, std::size_t most);
result<std::optional<sent_report>> find_report(const kv_store& kv, const tenant_id& owner, const report_id& id);

/// The first day that is kept of each.
struct retention {
  std::int64_t days_from = 0, reports_from = 0;
};
result<bool> has_expired(const kv_store& kv, const tenant_id& owner, const retention& kept);

// Steps: each is the only operation of an entry of its tenant, and needs protocol version 20.
/// Replaces the report of the same id.
put_record_op keep_report_step(const sent_report& report);
/// Deletes a bounded part of what has expired.
put_record_op trim_step(const retention& kept);
/// Deletes the days, so that all usage so far is undated.
put_record_op restart_step();

// The state machine's part.
/// Null if the entry is no step.
const put_record_op* step_in(const log_entry& entry);
/// False if the step cannot be read.
result<bool> apply_step(write_overlay& store, const log_entry& entry, const usage_mark& now);

/// False for nearly every entry of a busy tenant, which then needs no `count_in_day`. Reads nothing.
bool may_begin_day(const log_entry& entry, const tenant_record& account);
/// Has the change from `before` to `after` count in the day of `time_ms`.
result<void> count_in_day(write_overlay& store, const tenant_id& owner, std::int64_t time_ms, const usage_mark& before,
                          const usage_mark& after);

}  // namespace waggle::usage_history
