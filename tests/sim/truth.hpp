#pragma once
// What really happened, as the logs of all members have it, and the rules that every answer is held against.
//
// Each tenant has one collection with one shard, whose changes are numbered. So a state of it is a number: how far somebody has
// got. An answer is linearizable when its number is not behind any that was answered before the question was asked.
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "storage/apply/state_machine.hpp"
#include "timeline.hpp"

namespace waggle::sim {

/// The values of one write differ behind their last '.', and all but the last one end with this.
inline constexpr char more_follows = '+';

/// What a member's shard shows to searches.
struct shown_shard {
  std::uint64_t at = 0;  ///< number of the last change
  std::map<std::string, std::string> values;
  std::map<std::uint64_t, std::string> ids;  ///< by the change that made them
};

class truth {
 public:
  explicit truth(const timeline& time) : time_(time) {}

  /// A member has applied this; all that do must agree. `shown` moves on.
  void applied(const shard_delta& delta, shown_shard& shown);

  /// A member that starts finds this change in its store; of each point it has the last one only.
  void loaded(const tenant_id& who, std::uint64_t number, const std::string& id, const std::optional<std::string>& value);

  /// How far somebody who asks now has to see at least.
  std::uint64_t seen_by(const tenant_id& who) const;
  /// The same at an earlier moment.
  std::uint64_t seen_by(const tenant_id& who, std::int64_t at_us) const;
  /// A write was answered: this change made `value`.
  void acknowledged(const tenant_id& who, std::uint64_t asked_at, std::uint64_t change, const std::string& id,
                    const std::optional<std::string>& value);
  /// A write counts as done, whatever its number will be.
  void promised(const tenant_id& who, const std::string& value) { tenants_[who].promised.insert(value); }
  /// A read was answered from this state; `least`: what it had to see.
  void read(const tenant_id& who, std::uint64_t least, const shown_shard& from, const std::string& id, bool strong);

  /// In the end everybody shows all of it.
  void compare_final(const tenant_id& who, const shown_shard& shown) const;
  /// Points that were made and deleted, by all changes. None: everybody died before telling of one.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> made_and_deleted(const tenant_id& who) const;
  std::uint64_t changes() const;

 private:
  struct change {
    std::string id;
    std::optional<std::string> value;  ///< none: deleted
    bool operator==(const change&) const = default;
  };
  struct history {
    std::map<std::uint64_t, change> changes;
    std::map<std::uint64_t, change> awaited;  ///< acknowledged before any member told of them
    std::map<std::string, std::map<std::uint64_t, std::optional<std::string>>> by_id;
    std::set<std::string> values, promised;
    std::vector<std::pair<std::int64_t, std::uint64_t>> seen;  ///< from this moment on everybody must see so much
  };
  void learn(const tenant_id& who, std::uint64_t number, change what);
  void saw(history& of, std::uint64_t number);

  const timeline& time_;
  std::map<tenant_id, history> tenants_;
};

}  // namespace waggle::sim
