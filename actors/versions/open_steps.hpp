#pragma once
// The writes of embedding jobs that are under way in this process. The store has an entry a moment before searches do,
// so whoever learns from the store that a document is published waits for the write's answer. Any thread.
#include <boost/asio/awaitable.hpp>
#include <cstdint>

#include "base/ids.hpp"

namespace waggle::documents {

class open_step {
 public:
  explicit open_step(const tenant_id& tenant);
  ~open_step();
  open_step(const open_step&) = delete;
  open_step& operator=(const open_step&) = delete;

 private:
  tenant_id tenant_;
  std::uint64_t number_ = 0;
};

/// Ends when searches see all that the tenant's job has stored so far.
boost::asio::awaitable<void> await_searchable(tenant_id tenant);

}  // namespace waggle::documents
