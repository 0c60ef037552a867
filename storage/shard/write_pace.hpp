#pragma once
// How fast a shard is written, which decides what it builds (ADR 0101). Pure; owned by the shard's actor.
#include <cstddef>
#include <cstdint>

namespace waggle {

enum class write_pace : std::uint8_t {
  importing,  ///< bulk writes, and no search: rows are linked once, at the end
  bulk,       ///< bulk writes whose rows cannot wait for that
  trickle,    ///< few writes, or a short pause
  idle,       ///< a long pause, or hibernation
  forced,     ///< whatever the pace, nothing may be deferred: force-save, new settings, or memory is short
  low_disk,   ///< nothing is deferred, and nothing optional is built: no early seal, no postponed merge
};

/// Times are steady microseconds.
class pace_meter {
 public:
  /// Writes are bulk while each `bulk_changes` follow the previous ones within a pause.
  static constexpr std::size_t bulk_changes = 512;
  static constexpr std::int64_t pause_us = 2'000'000;
  static constexpr std::int64_t idle_us = 60'000'000;
  static constexpr std::int64_t import_us_max = 600'000'000;

  /// Inserted and deleted rows. A load counts as a write of none.
  void note_write(std::size_t changes, std::int64_t now_us);
  write_pace at(std::int64_t now_us, bool searched) const;
  /// When `at` returns `trickle` or `idle`, if nothing more is written.
  std::int64_t trickle_from_us() const { return bulk_until_us_; }
  std::int64_t idle_from_us() const { return written_us_ + idle_us; }

 private:
  std::int64_t written_us_ = 0;
  std::int64_t bulk_since_us_ = 0, bulk_until_us_ = 0;
  std::size_t bulk_total_ = 0;  ///< changes since `bulk_since_us_`
  std::int64_t counted_since_us_ = 0;
  std::size_t counted_ = 0;  ///< towards the next `bulk_changes`
};

}  // namespace waggle
