#include "actors/replication/group_state.hpp"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <map>
#include <unordered_map>

#include "actors/protocol/collection_files.hpp"
#include "actors/replication/fork_files.hpp"
#include "actors/replication/replica.hpp"
#include "actors/replication/work_charges.hpp"
#include "actors/runtime/ask_actor.hpp"

namespace waggle {
namespace {
constexpr int changes_deadline_ms = limits::ask_deadline_ms_max;

class group_state final : public replication_group_actor::base, private replica_world {
 public:
  group_state(caf::actor_config& cfg, node_services& node, group_id group, std::shared_ptr<group_status> status)
      : replication_group_actor::base(cfg), node_(node), status_(std::move(status)), replica_(node, group, *status_, *this) {}

  behavior_type make_behavior() override {
    replica_.start();
    return {
        [this](const propose& m) {
          return answered<write_outcome>([&](auto answer) { replica_.take(m, std::move(answer)); });
        },
        [this](const peer_said& m) { return replica_.hear(m); },
        [this](const change_member& m) {
          return answered<bool>([&](auto answer) { replica_.change(m, std::move(answer)); });
        },
        [this](const group_is_elsewhere& m) -> result<bool> {
          replica_.hear_news(*m.news);
          return true;
        },
        [this](const attach_shard& m) -> result<bool> {
          shards_.insert_or_assign(m.key, m.shard);
          return true;
        },
        [this](const attach_tenant& m) -> result<bool> {
          tenants_.insert_or_assign(m.owner, m.tenant);
          return true;
        },
        [this](const detach_shard& m) {
          if (const auto it = shards_.find(m.key); it != shards_.end() && it->second.address() == m.shard) shards_.erase(it);
        },
        [this](const detach_tenant& m) {
          if (const auto it = tenants_.find(m.owner); it != tenants_.end() && it->second.address() == m.tenant) tenants_.erase(it);
        },
        [this](const forget_log& m) {
          return answered<bool>([&](auto answer) { replica_.forget(m.upto, std::move(answer)); });
        },
        [this](const exchange_state& m) -> result<bool> {
          if (m.only_dismissed && !status_->dismissed) return failure(ec::conflict);
          replica_.exchange_state(*m.how);
          return true;
        },
        [this](const show_state& m) {
          return answered<bool>([&](auto answer) { replica_.show(m, std::move(answer)); });
        },
        [](const go_on& m) { (*m.with)(); },
    };
  }

  /// Tenants and shards hold the group, and the group them: without this none of them would be freed.
  void on_exit() override {
    shards_.clear();
    tenants_.clear();
  }

  const char* name() const override { return "replication_group"; }

 private:
  template <class Reply, class Begin>
  caf::typed_response_promise<result<Reply>> answered(Begin begin) {
    auto promise = make_response_promise<result<Reply>>();
    begin([promise](result<Reply> reply) mutable { promise.deliver(std::move(reply)); });
    return promise;
  }

  result<void> run(job_kind kind, job work, call done) override {
    auto both = [self = replication_group_actor(this), &rt = node_.rt, kind, work = std::move(work), done = std::make_shared<call>(std::move(done))] {
      const auto began_ns = thread_cpu_ns();
      const auto owners = work();
      const auto ns = thread_cpu_ns() - began_ns;
      caf::anon_send(self, go_on{done});
      charge_owners(rt, owners, ns);
      if (kind == job_kind::apply) charge_store_upkeep(rt, owners);
    };
    return node_.rt.submit(kind == job_kind::log ? work_class::log : work_class::apply, {}, std::move(both));
  }

  void after(std::chrono::microseconds pause, call done) override {
    delayed_send(this, pause, go_on{std::make_shared<call>(std::move(done))});
  }

  std::function<void(call)> way_back() override {
    return [self = replication_group_actor(this)](call done) {
      caf::anon_send(self, go_on{std::make_shared<call>(std::move(done))});
    };
  }

  void link_files(const applied_batch& applied) override { link_fork_files(node_, applied); }

  void tell(applied_batch& changes, call done) override {
    struct counting {
      call done;
      std::size_t missing = 1;
      void one() {
        if (--missing == 0) done();
      }
    };
    auto all = std::make_shared<counting>(counting{std::move(done)});
    const auto ok = [all](bool) { all->one(); };
    const auto err = [all](const failure&) { all->one(); };
    for (auto& change : changes.catalog) {
      const auto tenant = tenants_.find(change.record.owner);
      if (tenant == tenants_.end()) {
        // An annex, or a tenant on a follower, may never wake.
        if ((change.dropped && !change.restorable) || change.record.spread) forget_files(node_, change.record);
        if (change.replaced) forget_files(node_, *change.replaced);
        continue;
      }
      ++all->missing;
      auto news = std::make_shared<const catalog_change>(std::move(change));
      ask_actor<bool>(this, tenant->second, catalog_changed{std::move(news)}, changes_deadline_ms, ok, err);
    }
    for (auto& delta : changes.shards) {
      const auto shard = shards_.find(delta.key);
      if (shard == shards_.end()) continue;
      ++all->missing;
      auto rows = std::make_shared<shard_delta>(std::move(delta));
      ask_actor<bool>(this, shard->second, apply_delta{std::move(rows)}, changes_deadline_ms, ok, err);
    }
    all->one();
  }

  node_services& node_;
  const std::shared_ptr<group_status> status_;
  std::map<shard_key, shard_actor> shards_;
  std::unordered_map<tenant_id, tenant_actor> tenants_;
  replica replica_;
};

}  // namespace

replication_group_actor spawn_replication_group(node_services& node, group_id group,
                                                std::shared_ptr<group_status> status) {
  return node.rt.system().spawn<group_state>(std::ref(node), group, std::move(status));
}

}  // namespace waggle
