#pragma once
// All tenants of the node, read from the store: for operators, and for a tenant that asks about itself. Reading makes nothing and
// wakes nobody. Coroutines; any worker's. One per node; in a cluster actors/cluster/cluster_roll also knows those of other nodes.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/runtime/runtime.hpp"
#include "base/clock.hpp"
#include "base/tenant_context.hpp"
#include "storage/apply/reported.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

class tenant_roll {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  struct line {
    tenant_id tenant;
    tenant_record account;
  };
  struct sums {
    std::uint64_t tenants = 0;
    std::uint64_t bytes = 0;  ///< logical
  };

  tenant_roll(runtime& rt, const kv_store& kv, const clock& time) : rt_(rt), kv_(kv), time_(time) {}
  virtual ~tenant_roll() = default;

  struct news {
    tenant_id tenant;
    std::int64_t since_ms = 0;  ///< 0: nothing of it was ever reported
  };
  /// Tenants with usage that HiveHub has not got, by id.
  reply<std::vector<news>> with_news();
  /// All that the tenant used until now, for the next report; none while one is on its way, or when there is nothing new.
  reply<std::optional<frozen_usage>> freeze(tenant_id tenant);
  /// The same, also while one is on its way.
  reply<std::optional<frozen_usage>> newest(tenant_id tenant);
  /// What each collection holds in the tenant's report that is on its way, and ends at `position`.
  reply<reported_collections> reported(tenant_id tenant, std::uint64_t position);
  /// A tenant that has done nothing since `before_ms`, and all of which was reported.
  struct idle {
    tenant_id tenant;
    usage_mark at;
    reported_collections held;
  };
  struct idle_page {
    std::vector<idle> tenants;
    std::optional<tenant_id> last;  ///< looked at; none: there are no more
  };
  /// Up to `most` of them, by id, behind `after`.
  virtual reply<idle_page> idle_since(std::int64_t before_ms, std::optional<tenant_id> after, std::size_t most);
  /// None for a tenant that nobody has ever seen.
  virtual reply<std::optional<tenant_record>> account(tenant_id tenant);
  /// Names, sorted.
  reply<std::vector<std::string>> collections(tenant_context who);
  /// By collection name; empty if this node has no replica of the tenant.
  reply<std::map<std::string, std::uint32_t>> dimensions(tenant_id tenant);
  /// The next `most` by id, behind `after`.
  virtual reply<std::vector<line>> page(std::optional<tenant_id> after, std::size_t most);
  /// None: no tenant has a collection or a graph.
  reply<std::optional<line>> first_with_data();
  /// The same as `page`, of those whose data this node has.
  reply<std::vector<line>> page_here(std::optional<tenant_id> after, std::size_t most) { return page_of({}, after, most); }
  /// Up to ten seconds old: it takes a look at every tenant, and who watches the node asks again and again.
  reply<sums> totals();

 protected:
  using chosen = std::function<bool(const tenant_id&)>;  ///< none: all
  reply<std::vector<line>> page_of(chosen which, std::optional<tenant_id> after, std::size_t most);
  reply<idle_page> idle_of(chosen which, std::int64_t before_ms, std::optional<tenant_id> after, std::size_t most);
  reply<sums> sums_of(chosen which);
  virtual reply<sums> count() { return sums_of({}); }

  runtime& rt_;
  const kv_store& kv_;
  const clock& time_;

 private:
  std::mutex lock_;
  std::optional<sums> totals_;
  std::int64_t totals_us_ = 0;  ///< when they were read
};

}  // namespace waggle
