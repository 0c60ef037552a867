#pragma once
// Uploads the small changes of many streams of one group as one object, so that the requests to the bucket do not grow
// with the tenants. A part continues its stream's head, and moves no mark. Coroutines on the service's worker.
#include "actors/archive/checkpoint_writer.hpp"

namespace waggle {

struct batch_request {
  group_id group;
  std::uint64_t after = 0;  ///< the sequence of the group's last batch
  /// As in the batch's name. None: this one.
  std::optional<std::uint64_t> oldest;
  std::vector<stream_head> heads;
  bool even_if_empty = false;
};

struct batch_outcome {
  enum class fate : std::uint8_t { left_for_next, unchanged, needs_checkpoint, archived };
  struct stream {
    fate what = fate::left_for_next;
    stream_head head = {};  ///< the new one, if it is archived
    std::uint64_t bytes = 0;
  };
  std::uint64_t sequence = 0;   ///< 0: nothing was uploaded
  std::vector<stream> streams;  ///< in the order of the request
};

archive_reply<batch_outcome> write_batch(const archive_context& with, state_sequence& sequences, batch_request asked);

}  // namespace waggle
