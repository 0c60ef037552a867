#include "actors/transfer/abandoned_copies.hpp"

#include <atomic>

#include "actors/backup/built_aside.hpp"
#include "actors/backup/tenant_entries.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/crypto.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/backup/migration_plan.hpp"

namespace waggle {
namespace {

constexpr std::size_t owner_change_plan_digits = 32;

bool is_of_owner_change(const collection_record& staged) {
  const auto& label = staged.config.description;
  const auto sample = unfinished_name(std::string(owner_change_plan_digits, '0'), collection_id{});
  return label.size() == sample.size() && is_unfinished_name(label);
}

/// Spares opening every tenant's database: a staged collection has an id, but does not count as created.
result<std::vector<tenant_id>> tenants_that_have_staged(const kv_store& kv) {
  std::vector<tenant_id> tenants;
  const auto visited = visit_accounts(kv, std::nullopt, [&tenants](const tenant_id& id, const tenant_record& account) {
    if (account.last_collection.value > account.now.total.collections_created) tenants.push_back(id);
    return true;
  });
  if (!visited) return visited.error();
  return tenants;
}

class abandoned_copies {
 public:
  abandoned_copies(node_services& node, ledger& book, const tenant_grants& grants, job_supervisor& jobs)
      : node_(node), book_(book), grants_(grants), jobs_(jobs) {}

  /// The cluster as the owner of a job, if there is something to remove. The job keeps migrations and owner changes
  /// out, so it does not run for nothing.
  boost::asio::awaitable<std::vector<tenant_id>> scan() {
    const job_slot slot{job_class::migration};
    std::vector<tenant_id> owners;
    const bool leads = book_.groups().leads(book_.groups().control());
    if (!leads) due_us_ = 0;
    if (!leads || node_.time.steady_us() < due_us_ || jobs_.find(slot)) co_return owners;
    const auto found = co_await find();
    if (found && found->empty()) postpone();
    if (found && !found->empty()) owners.push_back(slot.owner);
    co_return owners;
  }

  boost::asio::awaitable<result<void>> remove(durable_job& job) {
    const auto found = co_await find();
    if (!found) co_return found.error();
    tenant_entries entries(node_, book_, job.stop_flag());
    for (const auto& copy : *found) {
      if (job.stopped() || !book_.groups().leads(book_.groups().control())) co_return failure(ec::shutting_down);
      if (const auto dropped = co_await entries.drop(copy); !dropped) continue;
      log_event(log_level::info, "tenants", "the staged copy of an interrupted owner change was removed",
                {{"tenant", to_string(copy.owner)}});
    }
    postpone();
    co_return result<void>();
  }

 private:
  void postpone() {
    constexpr std::int64_t hour_us = 3'600'000'000;
    due_us_ = node_.time.steady_us() + hour_us;
  }

  /// Leaves out the tenants that cannot be read now, so that one of them holds up no other.
  boost::asio::awaitable<result<std::vector<collection_record>>> find() {
    auto list_tenants = [this] { return tenants_that_have_staged(node_.kv); };
    const auto tenants = co_await run_blocking(node_.rt, list_tenants);
    if (!tenants) co_return tenants.error();
    std::vector<collection_record> found;
    for (const auto& tenant : *tenants) {
      if (jobs_.stop_flag()) co_return failure(ec::shutting_down);
      if (book_.groups().home_of(tenant).status->elsewhere) continue;
      const auto who = co_await grants_.grant(tenant);
      if (!who) continue;
      auto list_staged = [this, &who] { return all_aside(node_.kv, *who); };
      const auto staged = co_await run_blocking(node_.rt, list_staged);
      if (!staged) continue;
      for (const auto& one : *staged)
        if (is_of_owner_change(one)) found.push_back(one);
    }
    co_return found;
  }

  node_services& node_;
  ledger& book_;
  const tenant_grants& grants_;
  job_supervisor& jobs_;
  std::atomic<std::int64_t> due_us_{0};
};

}  // namespace

std::string owner_change_plan(const tenant_id& from) {
  return sha256_hex(to_string(from)).substr(0, owner_change_plan_digits);
}

void remove_abandoned_copies(node_services& node, ledger& book, const tenant_grants& grants, job_supervisor& jobs) {
  constexpr std::chrono::seconds interval(5);
  const auto copies = std::make_shared<abandoned_copies>(node, book, grants, jobs);
  jobs.resume(
      job_class::migration, interval, [copies] { return copies->scan(); },
      [copies](durable_job& job) { return copies->remove(job); });
}

}  // namespace waggle
