#pragma once
// Each tenant's searches that took long, newest last. In memory, of this node, since it started. Any thread.
#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <string>

#include "base/ids.hpp"

namespace waggle::rest {

class slow_searches {
 public:
  struct entry {
    std::int64_t unix_ms = 0;
    std::string collection;
    std::size_t k = 0;  ///< results asked for
    std::int64_t took_us = 0;
  };
  struct rule {
    std::int64_t threshold_ms = 100;
    std::size_t capacity = 100;  ///< entries kept
  };
  static constexpr std::size_t capacity_max = 1000;

  void note(const tenant_id& tenant, std::int64_t took_us, const std::string& collection, std::size_t k);
  void set(const tenant_id& tenant, const rule& wanted);
  void forget(const tenant_id& tenant);
  std::pair<rule, std::deque<entry>> of(const tenant_id& tenant) const;

 private:
  static constexpr std::size_t tenants_max = 10'000;
  struct log {
    rule keeps;
    std::deque<entry> entries;
  };
  log& open(const tenant_id& tenant);

  std::atomic<std::int64_t> least_us_{1000 * rule().threshold_ms};  ///< below it nobody wants to know
  mutable std::mutex lock_;
  std::map<tenant_id, log> by_tenant_;
};

}  // namespace waggle::rest
