#pragma once
// The vectors that providers have returned for writes that are not stored yet, so that a retry continues where the last
// attempt ended. Only the same tenant's request with the same id finds them. Owned by `database`; any thread.
#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"

namespace waggle {

class embedding_cache {
 public:
  using batch = std::shared_ptr<const std::vector<std::vector<float>>>;
  using digest = std::array<std::uint8_t, 32>;  ///< of the provider's name and the batch's texts

  explicit embedding_cache(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// Null if it is not there.
  batch find(const tenant_id& tenant, std::string_view request, const digest& texts);
  /// Room is made at the expense of the tenant that holds the most.
  void put(const tenant_id& tenant, std::string_view request, const digest& texts, batch vectors);
  void forget(const tenant_id& tenant, std::string_view request);

 private:
  struct pending_write {
    std::string request;
    std::map<digest, batch> batches;
    std::size_t bytes = 0;
    std::int64_t used_us = 0;
  };
  struct tenant_share {
    std::list<pending_write> writes;  ///< the least recently used first; never empty
    std::size_t bytes = 0;
  };
  using shares = std::map<tenant_id, tenant_share>;

  /// Moves the write to the end of its list. Null if there is none.
  pending_write* touch(const tenant_id& tenant, std::string_view request);
  void drop(shares::iterator share, std::list<pending_write>::iterator write);
  void expire();

  const std::size_t bytes_max_;
  std::mutex lock_;
  shares shares_;
  std::size_t bytes_ = 0;
};

}  // namespace waggle
