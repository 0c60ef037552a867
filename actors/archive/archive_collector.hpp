#pragma once
// Removes what no restore needs any more, and what erasures have left; and has a stream whose objects are missing
// uploaded again. Each node does so for the streams and groups that it leads. Coroutines on the service's worker.
#include "actors/archive/archive_uploader.hpp"

namespace waggle {

class archive_collector {
 public:
  archive_collector(const archive_context& with, archive_ownership& ownership, stream_keys& keys,
                    archive_uploader& uploader);

  boost::asio::awaitable<void> run();
  /// Destroys the keys of an erased tenant and of its annexes, and removes their checkpoints.
  archive_reply<void> erase(stream_name name);

 private:
  archive_reply<void> erase_stream(stream_name name);
  archive_reply<void> remove_all(std::vector<std::string> objects);
  /// Gives the streams that have a key.
  archive_reply<std::set<stream_name>> tend_keys();
  archive_reply<void> collect(owner_document owner);
  /// False unless the archive has the state of the stream's mark.
  archive_reply<bool> collect_stream(stream_name name, const state_tree& tree, const owner_document& owner);
  archive_reply<void> repair(stream_name name);
  archive_reply<void> collect_batches(const owner_document& owner);

  const archive_context& with_;
  archive_ownership& ownership_;
  stream_keys& keys_;
  archive_uploader& uploader_;
  counter_cell& repairs_;
};

}  // namespace waggle
