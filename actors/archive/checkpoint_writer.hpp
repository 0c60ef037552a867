#pragma once
// Uploads a stream's checkpoint and moves its mark. A checkpoint has the changes since the last one; when the chain has
// become much larger than the stream, a base replaces it. Coroutines on the service's worker.
#include <set>

#include "actors/archive/stream_keys.hpp"
#include "actors/runtime/async_semaphore.hpp"

namespace waggle {

/// Numbers the states that this node uploads, in the order of their snapshots. A later leader's are higher, since they
/// follow the clock. Any thread.
class state_sequence {
 public:
  explicit state_sequence(const clock& time) : time_(time) {}
  std::uint64_t next(std::uint64_t above);

 private:
  const clock& time_;
  std::mutex lock_;
  std::uint64_t last_ = 0;
};

/// The newest state of a stream that this leader has uploaded.
struct stream_head {
  stream_name name;
  secret_key key;
  std::uint64_t timeline = 0;
  std::uint64_t checkpoint = 0;  ///< the sequence of its mark
  std::uint64_t sequence = 0;
  std::optional<log_index> index = {};  ///< none: that of the mark
};

/// Whether the chain of checkpoints takes so much more room, or so many more requests, that a base is worth its upload.
/// After 30 days any change is enough, so that deleted points leave the archive.
bool needs_base(const archive_mark& mark, std::uint64_t logical_bytes, std::int64_t now_ms);

class checkpoint_writer {
 public:
  checkpoint_writer(const archive_context& with, stream_keys& keys, state_sequence& sequences)
      : with_(with), keys_(keys), sequences_(sequences) {}

  struct request {
    archive_stream stream;
    std::optional<stream_head> head;
    bool may_be_large = false;
    bool even_if_unchanged = false;
  };
  struct outcome {
    std::optional<stream_head> head = {};  ///< none: nothing was to be done
    bool is_large = false;                 ///< nothing was done; ask again with `may_be_large`
  };
  archive_reply<outcome> write(request asked);
  bool is_writing_base(const archive_stream& stream) const { return bases_.contains(stream); }

 private:
  /// A snapshot with its changes selected, under a current mark. None: the stream is not archived.
  archive_reply<std::optional<stream_snapshot>> select(stream_name name);
  archive_reply<void> begin(stream_name name);
  archive_reply<secret_key> obtain_key(stream_name name, bool has_checkpoints);
  /// Gives the bytes of its objects.
  archive_reply<std::uint64_t> upload(stream_snapshot& from, const stream_head& head, archived_state state);
  archive_reply<outcome> write_selected(stream_snapshot& changes, stream_head head);
  boost::asio::awaitable<void> write_base(stream_snapshot whole, stream_head head, archived_state state,
                                          archive_mark mark, async_semaphore::permit turn);

  const archive_context& with_;
  stream_keys& keys_;
  state_sequence& sequences_;
  async_semaphore base_turns_{2};
  std::set<archive_stream> bases_;  ///< that are being uploaded beside their streams' checkpoints
};

}  // namespace waggle
