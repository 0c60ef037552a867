#include "actors/cluster/cluster_controller.hpp"

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/handover_gate.hpp"
#include "cluster/control/controller_core.hpp"

WAGGLE_MESSAGE(waggle::control_event)

namespace waggle {
namespace {
/// Giving up a group's last replica is for an operator to decide: the node's disk may come back.
membership::reply<void> evict(membership& members, placer& places, std::uint64_t member) {
  if (places.has_last_replica(member)) {
    const auto number = std::to_string(member);
    const auto message =
        "Node " + number + " had this name and address, and the last replica of a replication group. " +
        "Restore its data directory, or give the data up with: wagglectl remove " + number + " --force";
    co_return failure(ec::not_ready, message);
  }
  const auto taken_out = co_await places.take_out(member);
  if (!taken_out) co_return taken_out;
  co_return co_await members.remove(member);
}
}  // namespace

class cluster_controller::actor final : public cluster_controller_actor::base {
 public:
  actor(caf::actor_config& config, cluster_controller* node, task_group tasks)
      : cluster_controller_actor::base(config), node_(*node), tasks_(std::move(tasks)) {}

  behavior_type make_behavior() override {
    tasks_.supervise([tasks = tasks_, self = cluster_controller_actor(this)] { return tick(tasks, self); });
    return {[this](const control_event& event) {
      if (tasks_.cancelled()) return;
      for (auto& batch : core_.step(event, node_.places.view()))
        tasks_.spawn(run_batch(node_, tasks_, cluster_controller_actor(this), std::move(batch)));
      node_.places.set_led_since(core_.led_since_us());
    }};
  }

 private:
  static task_group::task tick(task_group tasks, cluster_controller_actor self) {
    constexpr std::chrono::milliseconds interval{100};
    caf::anon_send(self, control_event{});
    while (co_await tasks.sleep(interval)) caf::anon_send(self, control_event{});
  }

  static task_group::task run_batch(cluster_controller& node, task_group tasks, cluster_controller_actor self,
                                    effect_batch batch) {
    control_event done{batch.lane};
    try {
      for (const auto& next : batch.effects) {
        if (tasks.cancelled()) co_return;
        done.error = co_await perform(node, next);
      }
    } catch (...) {
      caf::anon_send(self, control_event{batch.lane, "An internal error"});  // or the lane would stay busy
      throw;
    }
    caf::anon_send(self, std::move(done));
  }

  /// Returns why it failed, or nothing.
  static boost::asio::awaitable<std::string> perform(cluster_controller& node, const control_effect& what) {
    static_assert(std::variant_size_v<control_effect> == 8, "handle the new effect here and in the simulator");
    result<void> done;
    if (const auto* question = std::get_if<move_question>(&what)) co_return co_await node.mover.ask_all(*question);
    if (std::holds_alternative<effect::register_node>(what)) co_await node.members.register_self();
    if (std::holds_alternative<effect::yield_leadership>(what)) co_await node.members.yield(false);
    if (const auto* e = std::get_if<effect::remove_node>(&what)) done = co_await node.members.remove(e->node);
    if (const auto* e = std::get_if<effect::change_replica>(&what)) done = co_await node.members.change_replica(*e);
    if (const auto* e = std::get_if<effect::drop_replica>(&what)) co_await node.drop_(e->group);
    if (const auto* e = std::get_if<effect::write_records>(&what)) done = co_await node.mover.write(*e);
    if (const auto* e = std::get_if<effect::log_residence>(&what)) done = co_await node.mover.say(*e);
    co_return done ? "" : "It failed";
  }

  cluster_controller& node_;
  const task_group tasks_;
  controller_core core_;
};

cluster_controller::cluster_controller(const parts& with)
    : members(with.node),
      places(
          {members, with.node.records, with.node.placements, with.moves.book, with.node.time, with.replace_after_us}),
      witness(with.moves),
      mover({members, with.entries, with.node.records, places, with.moves.book, witness, with.metrics}),
      balancer({with.node.rt, with.node.groups, with.roll, places, mover, with.node.time}),
      rt_(with.node.rt),
      drop_(with.drop),
      news_(rt_, "group_news"),
      balancing_(rt_, "tenant_balancer"),
      actor_(rt_, "cluster_controller",
             [this](const task_group& tasks) { return rt_.system().spawn<actor>(this, tasks); }) {
  members.defers_join = [this] { return balancer.yield_to_join(); };
  members.evict = [this](std::uint64_t member) { return evict(members, places, member); };
}

void cluster_controller::start() {
  actor_.start();
  balancing_.supervise([this] { return balancer.run(balancing_); });
  news_.supervise([this] { return places.tell_others(news_); });
  news_.every(std::chrono::seconds(1), [this] { return members.call_members_if_cut_off(); });
}

void cluster_controller::finish_jobs(wait_time limit) {
  const task_group waiting(rt_, "cluster_controller");
  waiting.spawn(members.handovers().begin_all_within(limit));
  waiting.stop(limit + std::chrono::seconds(10));
}

void cluster_controller::stop() {
  constexpr std::chrono::seconds limit{1};
  balancing_.cancel();
  news_.cancel();
  actor_.stop(wait_time::zero());
  const task_group last(rt_, "cluster_controller");
  last.spawn(members.resign(limit));
  last.stop(limit);
}

}  // namespace waggle
