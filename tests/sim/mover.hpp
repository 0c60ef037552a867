#pragma once
// Where tenants are at home, and their moves between two groups, in the steps of net/peers/tenant_mover (ADR 0033). Group 0 is not there: its
// record of a move is known to all members at once, and never lost.
#include <functional>
#include <optional>

#include "member.hpp"
#include "world.hpp"

namespace waggle::sim {

class mover {
 public:
  mover(timeline& time, network& net, const group_layout& layout, mutant with) : time_(time), net_(net), layout_(layout), with_(with) {}

  /// None: its requests wait.
  std::optional<group_id> home_of(const tenant_id& who) const;
  /// Into the other group, unless a member of the network objects. One at a time; members don't change meanwhile.
  void begin(const tenant_id& who);
  bool idle() const { return !now_; }
  std::int64_t completed() const { return completed_; }

 private:
  using call = std::function<void()>;
  using verdict = std::function<void(bool)>;
  void cross();
  void decide(bool moves);
  void end();
  /// Once; false: it may have been taken or not.
  void say(group_id group, residence::stage step, verdict done);
  void insist(group_id group, residence::stage step, call done);
  /// Whether all say yes within a second.
  void ask_all(bool released, verdict done);

  timeline& time_;
  network& net_;
  const group_layout& layout_;
  const mutant with_;
  std::map<tenant_id, group_id> homes_;
  std::optional<crossing> now_;
  bool door_closed_ = false;
  std::uint64_t moves_ = 0;
  std::int64_t completed_ = 0;
};

}  // namespace waggle::sim
