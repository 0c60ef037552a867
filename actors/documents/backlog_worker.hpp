#pragma once
// Works off one collection's backlog, a round at a time (ADR 0113). Lives in its tenant's embedding job.
#include "actors/documents/model_calls.hpp"

namespace waggle::documents {

class backlog_worker {
 public:
  backlog_worker(database& db, const tenant_context& who, const std::atomic<bool>& stop)
      : db_(db), who_(who), calls_(db, who, stop) {}

  /// Embeds the oldest waiting chunks, and stores what has come of it, also if the provider fails. False: none was
  /// waiting. CONFLICT: their documents have changed meanwhile.
  database::reply<bool> run_round(const collection_record& collection);

 private:
  /// NOT_READY if the name has gone to another collection.
  database::reply<std::shared_ptr<const collection_reader>> open(call_context& scope,
                                                                 const collection_record& collection);
  /// Returns whether it has written anything.
  database::reply<bool> store(const collection_record& collection, std::span<const std::string> ids,
                              const model_results& results);

  database& db_;
  const tenant_context who_;
  model_calls calls_;
};

}  // namespace waggle::documents
