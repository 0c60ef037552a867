#pragma once
// When a user's backups are made by themselves, and what became of the last one: a record in the log, one for each user. Pure; any thread.
#include "storage/backup/backup_record.hpp"

namespace waggle {

struct backup_schedule {
  static constexpr std::uint32_t every_hours_max = 24 * 366;
  static constexpr std::uint32_t full_every_max = 32;  ///< so many may add to each other
  static constexpr std::size_t keep_max = 1000, made_max = keep_max + full_every_max;

  tenant_id user;
  std::uint32_t every_hours = 0;            ///< 0: once a day
  std::optional<std::uint32_t> daily_minute;  ///< of the day in UTC, when it is once a day
  bool native = true, incremental = false;
  std::uint32_t full_every = 1;  ///< of incremental ones each so manieth has everything
  std::size_t keep = 0;          ///< so many of those that it made; 0: all that the node keeps
  std::optional<std::vector<std::string>> collections;  ///< bare names; none: all
  std::int64_t set_ms = 0;

  // What it has done.
  struct outcome {
    std::int64_t due_ms = 0, ended_ms = 0;  ///< 0: there was none
    std::string backup_id;                  ///< "": it failed
    std::string error_code, error;
  };
  outcome last;
  std::vector<std::string> made;  ///< ids of backups, the newest first; those that are gone are forgotten
  std::uint32_t since_full = 0;   ///< incremental ones after the last full one
  bool has_full = false;          ///< there was one
  std::uint64_t version = 0;      ///< of its record in the log; not in it

  /// The time that has come and was not served, the latest alone; none: it is served. Users' times are spread over the
  /// period, or over half an hour after the minute that was said.
  std::optional<std::int64_t> due(std::int64_t now_ms) const;
  std::int64_t next_ms(std::int64_t now_ms) const;
  bool next_is_full() const { return !incremental || !has_full || since_full + 1 >= full_every; }
  void take(outcome now, bool full);

 private:
  std::int64_t latest_ms(std::int64_t now_ms) const;
  std::int64_t period_ms() const;
};

/// "03:30"
std::optional<std::uint32_t> read_minute(std::string_view text);

void write_schedule(json_writer& w, const backup_schedule& schedule, std::int64_t now_ms);
std::string encode_schedule(const backup_schedule& schedule);
/// ec::corrupt_data.
result<backup_schedule> decode_schedule(std::string_view json);

/// The space of all schedules by user, among the node's records.
inline constexpr std::string_view schedules_space = "backup_schedules";

}  // namespace waggle
