#include "actors/runtime/scheduling_classes.hpp"

#include <algorithm>

#include "actors/runtime/scheduler.hpp"

namespace waggle {

scheduling_classes::scheduling_classes(const runtime_options& options, scheduler& workers) {
  const auto cores = workers.size();
  const auto spare = options.spare_slots;
  const auto add = [&](work_class of, thread_pool& pool, std::size_t slots, std::size_t spare_slots,
                       fair_queue::spent tell) {
    const auto quantum_us = options.quantum_us * (&pool == &background_ ? 100 : 1);
    // Whoever submits these has one job at a time, and could not do without it.
    const bool bounded = of != work_class::log && of != work_class::apply && of != work_class::build;
    const fair_queue::options limits{slots, spare_slots, bounded ? options.jobs_per_tenant_max : SIZE_MAX, quantum_us,
                                     of == work_class::build};
    queues_[static_cast<std::size_t>(of)] = std::make_unique<fair_queue>(pool, limits, std::move(tell));
  };
  const auto as_query = [&workers](const tenant_id& tenant, std::int64_t ns, std::int64_t waited_ns) {
    workers.charge_job(tenant, ns, waited_ns);
  };
  // An hour's build must not keep its tenant's searches from the workers.
  const auto as_work = [&workers](bool delays_turn) {
    return [&workers, delays_turn](const tenant_id& tenant, std::int64_t ns, std::int64_t /*waited_ns*/) {
      workers.charge_work(tenant, ns, delays_turn);
    };
  };
  // A replication group shares the time of these two among the tenants of each batch.
  add(work_class::log, foreground_, options.blocking_slots, 0, nullptr);
  add(work_class::apply, foreground_, std::max(options.blocking_slots, cores), 0, nullptr);
  add(work_class::read, foreground_, std::max(options.blocking_slots, cores), spare, as_work(true));
  add(work_class::query, foreground_, cores, spare, as_query);
  add(work_class::bulk, bulk_, std::max<std::size_t>(2, cores), 2 * spare, as_work(false));
  add(work_class::maintenance, background_, std::max<std::size_t>(2, cores), spare, as_work(false));
  add(work_class::build, background_, std::max<std::size_t>(1, cores / 2), 3 * spare, as_work(false));
  add(work_class::backup, background_, 2 * backup_slots, spare, as_work(false));
}

bool scheduling_classes::forget(const tenant_id& tenant) const {
  return std::ranges::all_of(queues_, [&tenant](const auto& queue) { return queue->forget(tenant); });
}

void scheduling_classes::fill(runtime_stats& out) const {
  for (std::size_t i = 0; i < queues_.size(); ++i) {
    const auto now = queues_[i]->stats();
    out.classes[i] = {now.waiting, now.running, now.cpu_ns / 1000};
    out.jobs_thrown += now.thrown;
  }
}

void scheduling_classes::stop() {
  for (const auto& queue : queues_) queue->close();
  for (auto* pool : {&background_, &bulk_, &foreground_}) pool->stop();
}

}  // namespace waggle
