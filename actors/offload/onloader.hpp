#pragma once
// Sends an offloaded collection's keys back through the log, once however many ask. An onload that was interrupted
// starts from its first key. Any thread.
#include "actors/offload/fetch_cache.hpp"

namespace waggle {

class onloader {
 public:
  onloader(offload_context& with, fetch_cache& cache) : with_(with), cache_(cache) {}

  /// Succeeds also if the collection is not offloaded.
  job_handle start(const tenant_id& owner, collection_id collection);

 private:
  offload_reply<void> run(durable_job& job);
  offload_reply<void> onload(durable_job& job, object_descriptor object);
  offload_reply<void> send_keys(durable_job& job, object_id object, const object_reader& keys);

  offload_context& with_;
  fetch_cache& cache_;
};

}  // namespace waggle
