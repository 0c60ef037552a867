#include "actors/graph/tenant_graph.hpp"

#include "actors/data/collection_state.hpp"
#include "actors/protocol/account_board.hpp"
#include "base/work_limit.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/graph/loader.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {

std::uint64_t memory_of(const graph_version_ptr& version) { return version ? version->data->memory_bytes() : 0; }

}  // namespace

tenant_graph::tenant_graph(node_services& node, const tenant_context& who)
    : node_(node),
      budget_(*node.memory),
      who_(who),
      embeddings_(stored_embeddings(node.kv, who)),
      resized_(node.index.resized) {}

tenant_graph::~tenant_graph() {
  charge_.resize(0);
  report_memory();
}

void tenant_graph::report_memory() {
  const auto bytes = static_cast<std::int64_t>(charge_.bytes());
  if (const auto by = bytes - std::exchange(reported_bytes_, bytes); by != 0) resized_(owner(), by);
}

template <class Use>
auto tenant_graph::observed(Use use) {
  version_chain::garbage garbage;
  std::unique_lock guard(lock_);
  const auto before = chain_.head();
  // Read under the lock, so that the chain never sees an older stamp after a newer one.
  const auto account = node_.accounts.find(owner());
  if (account) chain_.observe(account->graph_stamp, garbage);
  if (account && account->graph_stamp == 0 && !chain_.committed()) chain_.install(empty_graph_version());
  auto answer = use(account.has_value(), garbage);
  const bool moved = chain_.head() != before;
  if (moved) charge_.resize(memory_of(chain_.head()));
  report_memory();
  const bool replaced = moved && memory_of(before) > charge_.bytes() + memory_budget::small_bytes;
  guard.unlock();
  if (moved || !garbage.empty()) settled.notify();
  // Freeing a whole graph takes too long for a worker.
  if (replaced) static_cast<void>(node_.rt.submit(work_class::bulk, owner(), [before, unused = std::move(garbage)] {}));
  return answer;
}

graph_version_ptr tenant_graph::committed() {
  used_us_ = node_.time.steady_us();
  return observed([this](bool current, auto&) { return current ? chain_.committed() : nullptr; });
}

tenant_graph::newest tenant_graph::head() {
  used_us_ = node_.time.steady_us();
  return observed(
      [this](bool current, auto&) { return current ? newest{chain_.head(), chain_.fate_of_head()} : newest{}; });
}

version_chain::fate tenant_graph::fate_of(const newest& head) {
  const std::lock_guard guard(lock_);
  return head.fate ? *head.fate : version_chain::fate::committed;
}

result<graph_version_ptr> tenant_graph::load(const graph_size& size) {
  const auto fits = charge_load(*node_.memory, size.nodes + size.relationships, size.bytes);
  if (!fits) return fits.error();
  result<graph_version_ptr> loaded = failure(ec::shutting_down);
  try {
    const work_limit until_stopped(work_limit::time_point::max(), node_.rt.stop_flag());
    loaded = load_graph(node_.kv, who_, *fits);
  } catch (const work_stopped&) {
    return loaded;
  }
  if (!loaded) return loaded;
  used_us_ = node_.time.steady_us();
  return observed([&](bool, auto&) {
    loaded_us_ = used_us_;
    chain_.install(*loaded);
    return *loaded;
  });
}

result<void> tenant_graph::propose(const graph_version& base, graph_version_ptr version) {
  const auto bytes = memory_of(version);
  const bool grows = bytes > base.data->memory_bytes();
  return observed([&](bool, auto&) -> result<void> {
    if (grows && !charge_.try_resize(bytes)) return node_.memory->refuse("a larger graph");
    chain_.propose(base.stamp, std::move(version));
    return {};
  });
}

void tenant_graph::settle(const graph_version& version, bool in_doubt) {
  observed([&](bool, auto& garbage) {
    chain_.settle(version, in_doubt, garbage);
    return true;
  });
}

void tenant_graph::leave_to_store(entity_key owner, const graph_query::embedding& stored) const {
  stored.leave_to(embedding_source(embeddings_, owner, stored.shape));
}

result<std::optional<remembered_outcome>> tenant_graph::remembered(std::string_view request_key) const {
  std::string bytes;
  const auto key = tenant_keyspace(who_).request_record(request_id_of(owner(), request_key));
  const auto found = node_.kv.get(kv_family::meta, key, bytes);
  if (!found) return found.error();
  if (!*found) return std::optional<remembered_outcome>();
  auto outcome = decode_outcome(bytes);
  if (!outcome) return outcome.error();
  return std::optional(std::move(*outcome));
}

tenant_graph::memory_state tenant_graph::memory() {
  const auto now_us = node_.time.steady_us();
  const std::lock_guard guard(lock_);
  return {charge_.bytes(), (now_us - used_us_) / 1000, (now_us - loaded_us_) / 1000};
}

bool tenant_graph::has_lists_to_convert() {
  const std::lock_guard guard(lock_);
  return chain_.committed() && chain_.committed()->unconverted;
}

void tenant_graph::expire(bool pressure) {
  constexpr std::int64_t old_version_us_max = 1'000'000;
  // This also frees a version that another leader or a restore has replaced.
  const auto current = observed([this](bool, auto&) { return chain_.committed().get(); });
  const auto now_us = node_.time.steady_us();
  transactions.expire([&](const open_transaction& one) {
    const auto idle_us = now_us - one.used_us;
    return now_us >= one.ends_us || idle_us > one.idle_us_max ||
           (pressure && one.work.base.get() != current && now_us - one.began_us > old_version_us_max);
  });
  const auto idle_ms_max = std::int64_t{1000} * node_.idle_hibernate_seconds;
  if (current && idle_ms_max > 0 && memory().idle_ms > idle_ms_max && transactions.empty()) unload();
}

void tenant_graph::interrupt() {
  ++interruptions_;
  transactions.expire([](const open_transaction&) { return true; });
}

bool tenant_graph::unload() {
  version_chain::garbage garbage;
  {
    const std::lock_guard guard(lock_);
    if (!chain_.committed() || chain_.fate_of_head() || writers.is_held()) return false;
    chain_.clear(garbage);
    charge_.resize(0);
    report_memory();
  }
  plans.clear();
  return true;
}

}  // namespace waggle
