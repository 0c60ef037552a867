#pragma once
// Places in a tenant's past that a restore can go back to (contract backup.md §8). Blocking; any thread.
#include "base/text_out.hpp"
#include "storage/apply/history_reader.hpp"

namespace waggle {

struct restore_points {
  using mark = history_reader::mark;
  std::optional<mark> earliest, latest;  ///< none: nothing is kept of this tenant
  std::vector<mark> marks;               ///< some changes between them
  std::uint64_t bytes = 0;               ///< that the past takes on the disk, about
  std::uint64_t window_ms = 0;
};
result<restore_points> find_restore_points(const kv_store& kv, const tenant_id& user, std::size_t marks_max);

/// A time, or a position.
struct restore_point {
  std::optional<std::int64_t> at_ms;
  std::uint64_t lsn = 0;
};
struct past_contents {
  std::uint64_t lsn = 0;  ///< of the last change up to there
  std::vector<std::string> collections;
};
/// VALIDATION_ERROR with details{field, reason, earliest, latest} when it is outside of what is kept.
result<past_contents> look_back(const kv_store& kv, const tenant_id& user, const restore_point& to, std::int64_t now_ms);

/// `{"lsn": …, "at": …}`, or null.
void write_mark(json_writer& w, const std::optional<restore_points::mark>& mark);

}  // namespace waggle
