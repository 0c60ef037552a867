#pragma once
// Decides when the streams that this node leads go to the archive, and how. In each round a changed stream gets a part
// in its group's batch, or a checkpoint if it has no head here, or enough has gathered since the last. All state is
// rebuilt from the marks and journals after a change of leader. Runs on the service's worker, except where noted.
#include <deque>

#include "actors/archive/archive_ownership.hpp"
#include "actors/archive/batch_writer.hpp"

namespace waggle {

class archive_uploader {
 public:
  archive_uploader(const archive_context& with, archive_ownership& ownership, stream_keys& keys);

  /// The loop of rounds.
  boost::asio::awaitable<void> run();
  /// Gives the stream a checkpoint in the next round, and a base if it needs one.
  void ask_for_checkpoint(const archive_stream& stream);
  /// Objects of the stream may be on their way.
  bool is_uploading(const archive_stream& stream) const;

  /// Any thread. The archive has all changes of this node's streams that are older.
  double age_seconds() const;
  /// As a new leader, or on a new timeline, it has changes of an unknown age to find or upload. Any thread.
  bool is_catching_up() const;
  /// Begins a round, and blocks until the archive has all changes so far, or for `patience`. Not on a worker.
  void flush(wait_time patience);
  /// Any thread. "" unless the last attempt at some stream has failed.
  std::string problem() const;

 private:
  struct tracked_stream {
    group_id group;
    std::optional<stream_head> head;
    std::uint64_t term = 0;         ///< in which the head was made
    std::int64_t changed_us = 0;    ///< of the first change that no upload has taken; 0: there is none
    std::int64_t taken_us = 0;      ///< likewise, of those that are being uploaded
    std::int64_t used_us = 0;       ///< of the last upload
    std::uint64_t first_batch = 0;  ///< with a part of it since its checkpoint; 0: there is none
    std::int64_t first_batch_us = 0;
    std::uint64_t batched_bytes = 0;
    bool is_busy = false;
    bool is_inherited = false;  ///< an earlier leader's batches may have parts of it
    bool wants_checkpoint = false;
  };
  struct led_group {
    std::tuple<std::uint64_t, std::uint64_t, std::uint64_t> swept_in;  ///< the term, timeline and tenants' homes
    std::optional<std::uint64_t> last_batch;                           ///< none: the archive was not asked yet
    bool is_open = false;                                              ///< the last batch names older ones
    bool is_busy = false;
  };
  struct lane {
    std::size_t width;
    std::size_t running = 0;
    std::deque<archive_stream> waiting = {};
  };

  boost::asio::awaitable<void> round();
  void note_change(const archive_stream& stream, std::int64_t since_us);
  void note_changes();
  boost::asio::awaitable<void> follow_leadership();
  archive_reply<void> sweep(group_id group);
  void forget_idle();
  bool has_work() const;
  bool is_checkpoint_due(const archive_stream& stream, const tracked_stream& state) const;
  void queue_checkpoint(const archive_stream& stream, lane& in);
  void start_checkpoints();
  boost::asio::awaitable<void> checkpoint(archive_stream stream, lane& in);
  archive_reply<void> find_last_batch(group_id group);
  batch_request plan_batch(group_id group);
  /// False if all of the request is done with.
  bool note_batch(const batch_request& asked, const result<batch_outcome>& done);
  boost::asio::awaitable<void> write_batches(group_id group);
  boost::asio::awaitable<void> shed_journals();
  void finish_upload(tracked_stream& state, bool succeeded);
  void note_failure(const std::string& what, const failure& why);
  void publish_age();

  const archive_context& with_;
  archive_ownership& ownership_;
  state_sequence sequences_{with_.node.time};
  checkpoint_writer checkpoints_;
  std::map<archive_stream, tracked_stream> streams_;
  std::map<group_id, led_group> groups_;
  /// A large upload holds up no small one, and none holds up a decision.
  lane small_{16}, large_{3}, control_{1};
  std::int64_t noted_us_ = with_.node.time.steady_us(), shed_us_ = noted_us_;
  std::uint64_t noted_control_ = 0, hurried_decision_ = 0;
  counter_cell& failures_;
  std::atomic<std::int64_t> archived_until_us_{0};  ///< 0: no round has begun
  /// The sum of term and timeline of each group that it has swept; 0 while what it found there waits.
  std::atomic<std::uint64_t> caught_up_in_{0};
  std::atomic<bool> is_flushing_{false};
  mutable std::mutex lock_;
  std::string problem_;
  std::int64_t failed_us_ = 0;
};

}  // namespace waggle
