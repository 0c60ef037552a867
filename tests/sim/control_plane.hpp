#pragma once
// Hosts the product's `controller_core`: one on each member, and one for the leader of group 0. It builds their views
// and performs their effects. Group 0 itself is not simulated: all members see its records at once.
#include "cluster/control/controller_core.hpp"
#include "world.hpp"

namespace waggle::sim {

class control_plane {
 public:
  /// `wanted`: the members on which every group is placed. `changed` is told when a group's members have changed.
  control_plane(timeline& time, network& net, const group_layout& layout, mutant with,
                const std::vector<std::unique_ptr<member>>& wanted, std::function<void(group_id)> changed)
      : time_(time), net_(net), layout_(layout), with_(with), wanted_(wanted), changed_(std::move(changed)) {}

  /// Repeats itself.
  void tick();
  /// None: its requests wait.
  std::optional<group_id> home_of(const tenant_id& who) const;
  /// An operator asks to move it into the other group.
  void move(const tenant_id& who);
  std::optional<tenant_move> running_move() const;
  std::int64_t completed_moves() const { return completed_; }

 private:
  struct controller {
    member* node = nullptr;  ///< null: a leader of group 0, or a deposed one
    std::uint64_t life = 0;
    bool killed = false;
    controller_core core;

    bool runs() const { return !killed && (!node || node->life() == life); }
  };
  using handle = std::shared_ptr<controller>;
  using completion = std::function<void(bool ok)>;

  cluster_view view_of(const controller& one) const;
  /// The controller leaves group 0 out of placement, so it sees the only group of a layout as group 1.
  group_id simulated(group_id id) const { return layout_.used[id.value - 1]; }
  void deliver(const handle& to, const control_event& event);
  void run(const handle& by, effect_batch batch);
  /// Only its first call counts, and it fails by itself after `us`.
  completion within(std::int64_t us, completion done);
  bool commit(tenant_move move);
  void change_replica(member& leader, const effect::change_replica& change, const completion& done);
  void log_residence(const effect::log_residence& step, const completion& done);
  void ask_all(const move_question& question, const completion& done);
  void ask(member& one, const move_question& question, std::int64_t until_us, const std::function<void()>& yes);

  timeline& time_;
  network& net_;
  const group_layout& layout_;
  const mutant with_;
  const std::vector<std::unique_ptr<member>>& wanted_;
  const std::function<void(group_id)> changed_;
  handle leader_ = std::make_shared<controller>();
  std::map<std::uint64_t, handle> on_members_;
  std::map<tenant_id, tenant_move> moves_;
  std::int64_t completed_ = 0;
};

}  // namespace waggle::sim
