#pragma once
// The memory of a transaction that is not running: one between its statements, or a statement between its batches. It
// counts against the node's budget and its tenant's share. One thread at a time.
#include <atomic>
#include <cstdint>

#include "base/error.hpp"
#include "base/memory_budget.hpp"

namespace waggle {

class pending_memory {
 public:
  /// `of_tenant` is the sum over the tenant's transactions, and outlives this.
  pending_memory(memory_budget& budget, std::atomic<std::uint64_t>& of_tenant)
      : budget_(budget), of_tenant_(of_tenant), charge_(budget, memory_use::indexes) {}
  ~pending_memory() { resize(0); }
  pending_memory(const pending_memory&) = delete;
  pending_memory& operator=(const pending_memory&) = delete;

  /// 429 if the node has no room, or if the tenant's transactions would hold over a quarter of its budget.
  result<void> try_resize(std::uint64_t bytes);
  void resize(std::uint64_t bytes);

 private:
  memory_budget& budget_;
  std::atomic<std::uint64_t>& of_tenant_;
  memory_charge charge_;
};

}  // namespace waggle
