// The node's memory budget: its size, its metrics and its reclaimer.
#include <algorithm>

#include "base/log.hpp"
#include "base/system_memory.hpp"
#include "storage/schema/schema_memory.hpp"
#include "storage/segment/block_cache.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {

std::uint64_t node::memory_limit_of(const settings& config) {
  constexpr std::uint64_t smallest = std::uint64_t{32} << 20;
  const std::uint64_t configured = config.tenancy.memory_budget_bytes;
  // The last third is for mapped segments, the allocator and the kernel.
  return std::max(smallest, configured != 0 ? configured : system_memory_limit() / 3 * 2);
}

result<void> node::start_reclaimer() {
  log_event(log_level::info, "node", "memory budget", {{"mib", memory_->limit() >> 20}});
  constexpr std::uint64_t ignored_default = std::uint64_t{1024} << 20;
  if (config_.tenancy.memory_budget_bytes == ignored_default)
    log_event(log_level::warn, "node",
              "tenancy.memory_budget_mb is 1024, the default that release 0.1.0 ignored. It now limits the node; "
              "remove it to use two thirds of the available memory");
  metrics_.family(metric_kind::gauge, "waggle_memory_budget_bytes", "The node's memory budget").sampled({}, [this] {
    return static_cast<double>(memory_->limit());
  });
  auto& used = metrics_.family(metric_kind::gauge, "waggle_memory_used_bytes", "Heap memory by use", {"use"});
  for (std::size_t i = 0; i < memory_use_names.size(); ++i)
    used.sampled({memory_use_names[i]},
                 [this, i] { return static_cast<double>(memory_->used(static_cast<memory_use>(i))); });
  auto& actions = metrics_.family(
      metric_kind::counter, "waggle_memory_pressure_total",
      "Early seals, unloads, delayed writes and refusals that kept the node within its memory budget", {"action"});
  actions.sampled({"seal"}, [this] { return static_cast<double>(memory_->early_seals); });
  actions.sampled({"unload"}, [this] { return static_cast<double>(memory_->unloads); });
  actions.sampled({"delay"}, [this] { return static_cast<double>(memory_->delayed_writes); });
  actions.sampled({"refuse"}, [this] { return static_cast<double>(memory_->refusals); });
  const auto blocks = services_->blocks;
  metrics_.family(metric_kind::gauge, "waggle_paged_segments", "Open segments of collections on disk or loading")
      .sampled({}, [blocks] { return static_cast<double>(blocks->open_files); });
  metrics_.family(metric_kind::gauge, "waggle_block_cache_bytes", "Memory used by cached blocks of paged segments")
      .sampled({}, [blocks] { return static_cast<double>(blocks->bytes()); });
  auto& lookups = metrics_.family(metric_kind::counter, "waggle_block_cache_lookups_total",
                                  "Lookups of blocks of paged segments, by result", {"result"});
  lookups.sampled({"hit"}, [blocks] { return static_cast<double>(blocks->hits); });
  lookups.sampled({"miss"}, [blocks] { return static_cast<double>(blocks->misses); });
  metrics_.family(metric_kind::counter, "waggle_block_read_bytes_total", "Bytes read from files into the block cache")
      .sampled({}, [blocks] { return static_cast<double>(blocks->read_bytes); });
  charge_schemas_to(memory_);
  reclaimer_ = std::make_unique<memory_reclaimer>(*services_, *groups_, directory_);
  return {};
}

}  // namespace waggle
