#pragma once
// The objects that this node has fetched, or is fetching: one download serves all who ask. An object stays while it is
// in use, and a few stay for some seconds longer. Any thread.
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "actors/offload/fetched_collection.hpp"
#include "actors/offload/shared_outcome.hpp"
#include "storage/kv/offload_source.hpp"

namespace waggle {

class fetch_cache final : public offload_source {
 public:
  using fetched = std::shared_ptr<fetched_collection>;

  fetch_cache(offload_context& with, metric_registry& metrics);

  /// NOT_READY after `patience`; the download goes on.
  offload_reply<fetched> get(tenant_id owner, collection_id collection, object_descriptor object, wait_time patience);
  /// The object open in place, if that is sooner to be had, and few requests read in this way; else null. Its download
  /// is not started. The result holds one of those few places.
  boost::asio::awaitable<fetched> get_in_place(tenant_id owner, collection_id collection, object_descriptor object,
                                               wait_time patience);
  result<std::shared_ptr<const offloaded_keys>> open(const tenant_id& owner, collection_id collection,
                                                     const object_descriptor& object) override;
  std::shared_ptr<void> hold(const tenant_id& owner) override;
  bool is_held(const tenant_id& owner) const;

  /// Those who have it keep it; the next `get` downloads it again.
  void evict(const tenant_id& owner, const object_id& object);
  void evict_idle();

 private:
  using key = std::pair<tenant_id, object_id>;
  using download = shared_outcome<fetched>;
  struct recent {
    key of;
    fetched kept;
    std::int64_t used_us;
  };
  struct opening {
    std::shared_ptr<download> outcome;
    std::int64_t since_us = 0;
  };
  struct holders {
    std::mutex lock;
    std::multiset<tenant_id> tenants;
  };
  /// One that is complete if the object is here. Null if it is not, unless `starts`.
  std::shared_ptr<download> find(const tenant_id& owner, collection_id collection, const object_descriptor& object,
                                 bool starts);
  boost::asio::awaitable<void> run(key of, collection_id collection, object_descriptor object);
  boost::asio::awaitable<void> run_in_place(key of, collection_id collection, object_descriptor object,
                                            std::shared_ptr<download> waiters);
  /// Null unless it is open and sound.
  fetched find_in_place(const key& of);
  /// Under the lock.
  void note_use(const key& of, fetched used);

  offload_context& with_;
  histogram_cell& seconds_;
  std::mutex lock_;
  std::map<key, std::shared_ptr<download>> running_;
  std::map<key, std::weak_ptr<fetched_collection>> present_;
  std::map<key, opening> in_place_;
  const std::shared_ptr<std::atomic<std::size_t>> in_place_readers_ = std::make_shared<std::atomic<std::size_t>>(0);
  std::deque<recent> recent_;  ///< the newest last
  const std::shared_ptr<holders> holders_ = std::make_shared<holders>();
};

}  // namespace waggle
