#pragma once
// The members of a replication group, and a change to them. Values.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace waggle {

/// A member as the leader knows it; the others know only who there is.
struct group_member {
  std::uint64_t id = 0;
  bool votes = false;
  std::uint64_t matched = 0;  ///< how far its log is the leader's
  bool stands_by = false;     ///< it has voted, and still gets the log; only in group 0

  bool has_joined() const { return votes || stands_by; }
};

/// Null: it has no replica.
inline const group_member* find_member(const std::vector<group_member>& all, std::uint64_t id) {
  const auto it = std::find_if(all.begin(), all.end(), [id](const auto& m) { return m.id == id; });
  return it == all.end() ? nullptr : &*it;
}

/// Who belongs to the group. The leader's only; answered when it is committed.
struct change_member {
  enum class act : std::uint8_t {
    add,   ///< gets nothing yet
    vote,  ///< gets the log, and votes when it has caught up
    remove,
    lead,      ///< is asked to take over; answered at once
    stand_by,  ///< votes no longer
  };
  act what = act::add;
  std::uint64_t member = 0;
  std::string address;  ///< to add
};

}  // namespace waggle
