#pragma once
// One write request on its way into the log. Private to this folder; it lives in the coroutine of `run_write`.
#include "actors/data/collection_reader.hpp"
#include "actors/operations/match_queue.hpp"
#include "actors/operations/text_write.hpp"
#include "actors/operations/write_request.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"

namespace waggle::ops {

/// What a retry of the request finds of a log entry.
enum class entry_kind : std::uint8_t {
  keyed,                  ///< its outcome, by the request id and the step
  unkeyed,                ///< nothing: the retry decides anew
  matches,                ///< its outcome with the ids, because a filter finds other points by then
  matches_in_all_shards,  ///< the same, also from the shards of a distributed collection that have no item
};

class write_run {
 public:
  write_run(context& call, const std::string& collection, write_request& asked, reader_ptr opened)
      : c(call), name(collection), request(asked), reader(std::move(opened)), embeddings(call) {}

  context& c;
  const std::string& name;
  write_request& request;
  reader_ptr reader;  ///< null until the collection is opened
  text_write embeddings;
  embedded_sizes document_bytes;  ///< what a provider has embedded, by the place of the point in the request
  write_result out;
  /// What `write_pending_documents` has changed.
  struct written_document {
    std::vector<std::string> ids;     ///< of the chunks, as they are reported
    std::size_t visible_matches = 0;  ///< among the chunks that searches saw
  };
  std::map<std::string, written_document, std::less<>> written_documents;

  bool is_native() const { return request.dialect == write_dialect::native; }
  bool fails_whole() const { return request.on_failure == failure_mode::whole; }
  const collection_config& config() const { return reader->record().config; }
  /// With views for a target by filter.
  reply<void> reopen();
  failure missing_point(const std::string& id) const;

  /// The point at `place` of the request is item `row` of the next log entry.
  void meter_documents(std::size_t place, std::size_t row) {
    if (place < document_bytes.size()) embeddings.meter(row, document_bytes[place]);
  }
  /// A conditional write with a request id calls it before each entry. The first call pays for all documents that are
  /// not known to be skipped, unless the points of `next` exceed the quota.
  reply<void> pay_for_documents(std::span<const operation> next);
  /// Makes one log entry, after the quota check if it brings points. Step names are stored, so they never change.
  reply<write_outcome> commit(std::vector<operation> ops, entry_kind kind = entry_kind::keyed,
                              std::string_view step = {});
  reply<write_outcome> commit_one(operation op, entry_kind kind, std::string_view step = {});
  /// Before the first point without the default vector is written. It is never undone.
  reply<void> make_default_optional();
  bool has_committed() const { return has_committed_; }

  /// Appends an item to the result that was refused before the write.
  void reject(const failure& why, std::string id = {});
  /// Appends an item that has the next `points` items of the log entry.
  void accept(std::string id, std::size_t points = 1);
  std::size_t accepted_points() const { return item_of_row_.size(); }
  /// Gives the accepted items their outcomes. Fails if one has failed and the request fails as a whole.
  result<void> settle(const write_outcome& outcome);
  /// Refuses an atomic request if it could reach only some shards.
  reply<void> check_atomic();

 private:
  reply<write_outcome> submit(std::shared_ptr<write_command> command, bool has_embeddings);

  std::vector<std::size_t> item_of_row_;
  bool has_committed_ = false, has_paid_ = false;
};

/// Logs an entry without items under the request id. CONFLICT if another request has used that id.
reply<void> mark_complete(write_run& run);
failure atomic_refusal(std::size_t item, const std::string& reason);

// The changes. All but the first two need `run.reader`.
reply<void> upsert(write_run& run, point_upsert& change);
reply<void> delete_listed(write_run& run);
reply<void> update_listed(write_run& run, point_updates& change);
reply<void> expire_listed(write_run& run, const expiry_change& change);
reply<void> erase_vectors(write_run& run, const vector_deletion& change);
reply<void> edit_payloads(write_run& run);
/// Deletes or patches. Atomic; in a distributed collection, per shard.
reply<void> write_matches(write_run& run);

/// Before a payload edit, or a delete or patch by filter: does it to the selected documents that have a pending
/// version.
reply<void> write_pending_documents(write_run& run);
/// After a delete or patch by filter.
void report_written_documents(write_run& run);
/// Does the updates that name documents, or marks them as invalid. Returns the chunks of each, by its place.
reply<std::map<std::size_t, std::size_t>> update_documents(write_run& run, point_updates& change);

/// What the request's edit or patch makes of a payload.
result<std::string> edited_payload(const write_run& run, std::string_view stored);
/// Whether the edit makes a payload without regard to the stored one.
inline bool replaces_payloads(const write_request& request) {
  return request.is<payload_overwrite>() || request.is<payload_clearing>();
}
/// The target's ids as they are stored. It reads the disk.
result<std::vector<std::string>> stored_target_ids(const write_run& run);

/// A read-modify-write. The update of each point is bound to the version that was read, and planned again if the point
/// has changed by then.
struct point_rewrite {
  /// For the id at `place`; none: the point is skipped. `stored` is null if it is missing. Runs where the disk is read,
  /// and has no side effects.
  using planned = result<std::optional<update_point_op>>;
  std::function<planned(std::size_t place, const std::string& id, const point* stored)> plan;
  /// Each update is a new payload, and nothing else. The request's size does not bound those, so many are staged.
  bool of_payloads = false;
  bool must_exist = false;
};
reply<void> rewrite_points(write_run& run, std::vector<std::string> ids, const point_rewrite& rewrite);
/// The same for the points that the target's filter finds, a page at a time.
reply<void> rewrite_matches(write_run& run, const point_rewrite& rewrite);
bool meets(const write_condition& condition, const std::string& id, const point* stored);

std::uint64_t new_staging_attempt();
/// False if some shard has answered with what an earlier attempt did.
bool is_commit_of(std::uint64_t attempt, const write_outcome& done);
/// Frees the shards that have not committed, also after the request's deadline. If it fails, their lock expires.
reply<write_outcome> abort_staging(write_run& run, std::uint64_t attempt);

/// A queue after its first `fill`. If that finds a damaged file, it waits for the repair and selects again.
reply<match_queue> select_matches(write_run& run, const match_queue::row_check& check, std::size_t added_bytes);
reply<void> fill_matches(context& c, match_queue& matches, const match_queue::row_check& check);

}  // namespace waggle::ops
