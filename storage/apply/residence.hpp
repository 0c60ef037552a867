#pragma once
// What a group knows of tenants that have moved into it or out of it (ADR 0033). Each step of a move is an entry of the group's log, and may
// be said again: only a later one changes anything. Values; any thread. Reading blocks.
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {

class kv_snapshot;
class kv_store;

struct residence {
  enum class stage : std::uint8_t {
    expected,  ///< it may come
    released,  ///< it may go: its keys stay as they are
    here,
    gone,
  };
  std::uint64_t move = 0;  ///< of the tenant, from 1
  stage now = stage::here;
  std::uint64_t index = 0;  ///< of the entry that said so

  /// Nobody has said yet where the tenant stays.
  bool is_open() const { return now == stage::expected || now == stage::released; }
  bool is_later_than(const residence& other) const { return move != other.move ? move > other.move : !is_open() && other.is_open(); }
};

/// A step is a `put_record_op` of nobody's in this space: the tenant is its key, the residence its value.
inline constexpr std::string_view residence_space = "residence";
std::string encode_residence(const residence& one);
/// CORRUPT_DATA.
result<residence> decode_residence(std::string_view bytes);

/// Those of one group.
struct residences {
  group_id group;
  std::map<tenant_id, residence> moved;

  static result<residences> read(const kv_store& kv, const kv_snapshot* at, group_id group);

  std::optional<residence> find(const tenant_id& tenant) const;
  /// The group takes no entry for it.
  bool is_away(const tenant_id& tenant) const;
  /// Its keys are the group's state, in a cluster of so many groups.
  bool has(const tenant_id& tenant, group_hash groups) const;
  /// The same, or they may be again: a copy of the state needs them.
  bool may_have(const tenant_id& tenant, group_hash groups) const;
  bool any_open() const;
  /// Of the last step that ended a move; 0: there was none. Nobody can make the state of a log that begins before it.
  std::uint64_t last_index() const;
};

}  // namespace waggle
