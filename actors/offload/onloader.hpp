#pragma once
// Sends an offloaded collection's keys back through the log, once however many ask. An onload that was interrupted
// starts from its first key. Any thread.
#include <map>
#include <memory>
#include <mutex>

#include "actors/offload/fetch_cache.hpp"

namespace waggle {

class onloader {
 public:
  onloader(offload_context& with, fetch_cache& cache) : with_(with), cache_(cache) {}

  /// Succeeds also if the collection is not offloaded.
  std::shared_ptr<shared_outcome<void>> start(const tenant_id& owner, collection_id collection);

 private:
  using key = std::pair<tenant_id, collection_id>;
  boost::asio::awaitable<void> run(key of);
  offload_reply<void> onload(key of, object_descriptor object);
  offload_reply<void> send_keys(tenant_id owner, object_id object, const object_reader& keys);

  offload_context& with_;
  fetch_cache& cache_;
  std::mutex lock_;
  std::map<key, std::shared_ptr<shared_outcome<void>>> running_;
};

}  // namespace waggle
