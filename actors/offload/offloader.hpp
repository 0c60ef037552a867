#pragma once
// Offloads a tenant's collections, one after the other and once however many ask. Any thread.
//
//   seal if it is worth it ─▶ index ─▶ begin_upload ─▶ upload ─▶ fetch ─▶ compare with the store ─▶ commit
#include "actors/client/database.hpp"
#include "actors/offload/offload_context.hpp"
#include "actors/offload/tier_survey.hpp"

namespace waggle {

class offloader {
 public:
  offloader(offload_context& with, database& db) : with_(with), db_(db) {}

  /// The job's outcome is the first failure. Its output is a bool: some collection with points has stayed on disk.
  job_handle start(const tenant_id& owner, std::int64_t expiry_margin_ms);

 private:
  struct object_content;
  offload_reply<void> offload_all(durable_job& job, std::int64_t expiry_margin_ms);
  offload_reply<void> offload(tenant_context who, const collection_tier& which);
  offload_reply<void> seal(tenant_context who, std::string name);
  /// `room`: for the keys that no file has.
  offload_reply<object_content> gather(tenant_context who, const collection_tier& which, std::uint64_t room);
  offload_reply<object_descriptor> upload(const collection_tier& which, object_id id, object_content content);
  offload_reply<void> commit(tenant_context who, const collection_record& record, object_descriptor object);

  offload_context& with_;
  database& db_;
};

}  // namespace waggle
