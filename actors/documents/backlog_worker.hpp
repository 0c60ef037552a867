#pragma once
// Works off one collection's backlog, a round at a time (ADR 0113). Lives in its tenant's embedding job.
#include <optional>

#include "actors/documents/model_calls.hpp"

namespace waggle::documents {

/// What a read of documents has taken for the model.
struct round_input {
  std::vector<std::string> documents;
  waiting_texts waiting;
  std::size_t bytes = 0;  ///< that were read
  /// So many texts of the first document are embedded before they are stored, as long as it has this digest.
  std::size_t texts_min = 0;
  std::string digest;
};

class backlog_worker {
 public:
  backlog_worker(database& db, const tenant_context& who, const std::atomic<bool>& stop)
      : db_(db), who_(who), calls_(db, who, stop) {}

  /// Embeds the oldest waiting chunks, and stores what has come of it, also if the provider fails. False: none was
  /// waiting. CONFLICT: their documents have changed meanwhile.
  database::reply<bool> run_round(const collection_record& collection);
  /// That were waiting when the last round began.
  std::uint64_t chunks() const { return chunks_; }

 private:
  result<model_calls::model> model_of(const collection_record& collection) const;
  /// Counts the backlog, and drops the held texts of a document that has been replaced or deleted. Blocking.
  result<void> survey(const collection_reader& reader);
  /// Surveys and, if it `reads`, fills `input_` unless that is held or nothing waits.
  database::reply<void> prepare(const collection_record& collection, bool reads);
  /// NOT_READY if the name has gone to another collection.
  database::reply<std::shared_ptr<const collection_reader>> open(call_context& scope,
                                                                 const collection_record& collection);
  /// Returns whether it has written anything.
  database::reply<bool> store(const collection_record& collection, std::span<const std::string> ids,
                              const model_results& results);

  database& db_;
  const tenant_context who_;
  model_calls calls_;
  /// Kept from round to round while a large document collects vectors.
  std::optional<round_input> input_;
  model_results results_;
  std::uint64_t chunks_ = 0;
  bool probes_first_ = false;  ///< the model has failed after a large read
};

}  // namespace waggle::documents
