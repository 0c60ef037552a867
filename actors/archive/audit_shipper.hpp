#pragma once
// Appends this node's audit log to the archive, and reads the logs of all nodes back, also of those that are gone.
// Coroutines; any worker.
#include <future>

#include "actors/archive/archive_ownership.hpp"
#include "actors/archive/stream_keys.hpp"

namespace waggle {

/// Whole lines of one file.
struct archived_audit_piece {
  audit_piece_name name;
  std::string text;
};

class audit_shipper {
 public:
  audit_shipper(const archive_context& with, archive_ownership& ownership, stream_keys& keys)
      : with_(with), ownership_(ownership), keys_(keys) {}

  boost::asio::awaitable<void> run();
  /// Starts the last upload, at whose end the future is ready. Not on a worker; once.
  std::future<void> finish();
  /// The next few MB of the objects whose names sort behind `after`; none at the end.
  archive_reply<std::vector<archived_audit_piece>> read(std::string after);

 private:
  archive_reply<void> upload(std::int64_t timeline_began_ms);
  archive_reply<void> remove_expired();
  archive_reply<secret_key> control_key();

  const archive_context& with_;
  archive_ownership& ownership_;
  stream_keys& keys_;
  async_event wake_;
  std::atomic<bool> is_finishing_{false};
  std::promise<void> finished_;
};

}  // namespace waggle
