#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "actors/client/tenant_grants.hpp"
#include "actors/runtime/ask_actor.hpp"
#include "actors/runtime/fault_injection.hpp"
#include "actors/tenancy/tenant_state.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
constexpr int tenant_deadline_ms = limits::ask_deadline_ms_max;

failure not_restored() { return {ec::not_ready, "The tenant is not restored from the archive yet; retry"}; }

class directory_state final : public tenant_directory_actor::base {
 public:
  directory_state(caf::actor_config& cfg, node_services& node, const group_set& groups, tenant_watch watch)
      : tenant_directory_actor::base(cfg), node_(node), groups_(groups), watch_(std::move(watch)) {
    set_down_handler([this](caf::down_msg& m) { ended(m); });
  }

  behavior_type make_behavior() override {
    return {
        [this](const open_tenant& m) { return open(m.who.tenant()); },
        [this](const grant_tenant& m) -> result<tenant_context> {
          if (barred_.contains(m.owner)) return failure(ec::tenant_not_found);
          if (watch_.is_archived(m.owner)) return not_restored();
          return context_mint::tenant(m.owner);
        },
        [this](const hibernate_tenant& m) { return tell(m.owner, hibernate{}); },
        [this](const reclaim_memory& m) {
          if (const auto it = tenants_.find(m.owner); it != tenants_.end()) anon_send(it->second, reclaim_memory(m));
        },
        [this](const wake_tenant& m) -> result<bool> {
          const auto woken = open(m.owner);
          return woken ? result<bool>(true) : result<bool>(woken.error());
        },
        [this](const which_are_awake& m) -> result<std::vector<bool>> {
          std::vector<bool> awake;
          for (const auto& tenant : *m.tenants) awake.push_back(tenants_.contains(tenant));
          return awake;
        },
        [this](const bar_tenant& m) {
          barred_.insert(m.owner);
          return tell(m.owner, close_door{});
        },
        [this](const end_tenant& m) { return end(m.owner); },
        [this](const admit_tenant& m) { return admit(m.owner); },
        [this](const close_group& m) -> result<std::vector<tenant_id>> {
          closed_.insert(m.group);
          std::vector<tenant_id> awake;
          for (const auto& [owner, tenant] : tenants_)
            if (groups_.home_of(owner).id == m.group) awake.push_back(owner);
          return awake;
        },
        [this](const reopen_group& m) -> result<bool> { return closed_.erase(m.group) > 0; },
    };
  }

  /// Ended, not only forgotten: the deadlines of requests hold their actors for up to 30 s.
  void on_exit() override {
    for (auto& [owner, tenant] : tenants_) caf::anon_send_exit(tenant, caf::exit_reason::user_shutdown);
    tenants_.clear();
  }

  const char* name() const override { return "tenant_directory"; }

 private:
  using promise = caf::typed_response_promise<result<bool>>;

  result<tenant_actor> open(const tenant_id& owner) {
    if (const auto it = tenants_.find(owner); it != tenants_.end()) return it->second;
    if (barred_.contains(owner)) return failure(ec::tenant_not_found);
    if (watch_.is_archived(owner)) return not_restored();
    const bool sealed = groups_.door_of(owner) == group_set::door::sealed;  // first: when it opens, the home is final
    const auto& home = groups_.home_of(owner);
    if (closed_.contains(home.id) || home.status->elsewhere || sealed) return failure(ec::not_ready);
    const auto tenant = spawn_tenant(node_, home.actor, owner, watch_);
    monitor(tenant);
    owners_.emplace(tenant.address(), owner);
    tenants_.emplace(owner, tenant);
    return tenant;
  }

  /// True at once for a tenant that sleeps.
  template <class Request>
  promise tell(const tenant_id& owner, Request request) {
    auto reply = make_response_promise<result<bool>>();
    const auto it = tenants_.find(owner);
    if (it == tenants_.end()) {
      reply.deliver(result<bool>(true));
      return reply;
    }
    ask_actor<bool>(
        this, it->second, std::move(request), tenant_deadline_ms,
        [reply](bool done) mutable { reply.deliver(result<bool>(done)); },
        [reply](const failure& why) mutable { reply.deliver(result<bool>(why)); });
    return reply;
  }

  promise end(const tenant_id& owner) {
    auto reply = make_response_promise<result<bool>>();
    const auto it = tenants_.find(owner);
    if (it == tenants_.end()) {
      reply.deliver(result<bool>(true));
      return reply;
    }
    ending_.emplace(owner, reply);
    caf::anon_send_exit(it->second, caf::exit_reason::user_shutdown);
    return reply;
  }

  /// An actor whose door was closed never opens it again.
  promise admit(const tenant_id& owner) {
    if (barred_.erase(owner) > 0) return end(owner);
    auto reply = make_response_promise<result<bool>>();
    reply.deliver(result<bool>(true));
    return reply;
  }

  void ended(const caf::down_msg& m) {
    if (next_exit_is_late_->exchange(false))
      return clock().schedule_message(clock().now() + std::chrono::milliseconds(500), caf::strong_actor_ptr(ctrl()),
                                      caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, m));
    const auto known = owners_.find(m.source);
    if (known == owners_.end()) return;
    const auto owner = known->second;
    owners_.erase(known);
    tenants_.erase(owner);
    ++node_.exits->count;
    node_.exits->changed.notify();
    const auto [first, last] = ending_.equal_range(owner);
    // A fault otherwise: the next request activates the tenant again, from disk, the same path as at boot.
    if (first == last && m.reason) {
      log_event(log_level::error, "tenant", "tenant actor ended", {{"tenant", to_string(owner)}});
      watch_.failed();
    }
    for (auto it = first; it != last; ++it) it->second.deliver(result<bool>(true));
    ending_.erase(owner);
  }

  node_services& node_;
  const group_set& groups_;
  const tenant_watch watch_;
  std::unordered_map<tenant_id, tenant_actor> tenants_;
  std::unordered_map<caf::actor_addr, tenant_id> owners_;
  std::unordered_set<tenant_id> barred_;
  std::set<group_id> closed_;
  std::unordered_multimap<tenant_id, promise> ending_;
  const std::shared_ptr<std::atomic<bool>> next_exit_is_late_ = std::make_shared<std::atomic<bool>>(false);
  const fault_injection::registration late_exit_ = fault_injection::add("delay tenant exit", [late = next_exit_is_late_] { *late = true; });
};

}  // namespace

tenant_directory_actor spawn_tenant_directory(node_services& node, const group_set& groups, tenant_watch watch) {
  return node.rt.system().spawn<directory_state>(std::ref(node), std::cref(groups), std::move(watch));
}

}  // namespace waggle
