#pragma once
// Which cluster may write to the archive. Its newest owner object has a token that the cluster's log has too. The
// leader of group 0 replaces both now and then, by a conditional write, so a copy of a data directory soon has a stale
// token. Coroutines; any worker.
#include "actors/archive/archive_context.hpp"

namespace waggle {

class archive_ownership {
 public:
  enum class state : std::uint8_t { unknown, unreachable, unclaimed, foreign, own };
  struct owner_object {
    std::uint64_t epoch = 0;
    owner_document document;
  };
  struct finding {
    state now = state::unknown;
    std::optional<owner_object> newest = {};
    failure why = {};           ///< unless it is `own`
    bool has_vanished = false;  ///< `unreachable`: this cluster has had an archive, and the location is empty
  };

  explicit archive_ownership(const archive_context& with) : with_(with) {}

  /// Asks the archive.
  boost::asio::awaitable<finding> check();
  /// What the last check found.
  finding last() const;
  /// The same, if that was this cluster's present timeline.
  std::optional<owner_document> own_document() const;
  /// For the leader of group 0: claims an empty archive, finishes a claim, and replaces the token when that is due.
  boost::asio::awaitable<finding> tend();
  /// Whether `tend` has something to do. Only for the caller of that.
  bool is_due() const;
  /// The first half of taking the archive over, to be written to the log. `tend` does the second.
  archive_claim claim_after(const std::optional<owner_object>& newest, std::int64_t from_ms) const;
  /// Begins an archive at an empty location. For the leader of group 0.
  archive_reply<void> begin_anew();

 private:
  archive_reply<std::optional<owner_object>> read_newest();
  finding judge(std::optional<owner_object> newest) const;
  finding remember(finding found);
  archive_reply<void> write_next(std::optional<owner_object> newest, archive_claim claim);

  const archive_context& with_;
  mutable std::mutex lock_;
  finding last_;
  std::atomic<std::int64_t> renew_at_us_{0};
};

}  // namespace waggle
