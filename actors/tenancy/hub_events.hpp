#pragma once
// News that HiveHub pushes (contract hub.md §8): each counts once for seven days, whatever HiveHub repeats. Coroutines; any
// worker's. One per node.
#include <map>
#include <mutex>
#include <unordered_map>

#include "actors/protocol/hub_api.hpp"
#include "actors/tenancy/tenant_keeper.hpp"

namespace waggle {

inline constexpr std::string_view hub_events_space = "hub_events";  ///< node records by event id; the value is unix ms

struct hub_event {
  std::string id;
  std::string type;
  std::optional<tenant_id> tenant;
  std::string key_id, key_sha256;
};

/// The ids that were handled, as the log has them. Any thread.
class event_book {
 public:
  using listener = std::function<void(const hub_event&)>;

  /// Changes from the log. `who_hears` is told of the news in them: whichever node HiveHub has told, each must know.
  void take(const std::vector<record_change>& changes);
  /// Null: nobody.
  void tell(listener who_hears);
  bool knows(const std::string& id) const;
  /// At most `most` that are older.
  std::vector<std::string> older_than(std::int64_t unix_ms, std::size_t most) const;

 private:
  std::mutex hearing_;
  listener who_hears_;
  mutable std::mutex mutex_;
  std::unordered_map<std::string, std::int64_t> ids_;
  std::multimap<std::int64_t, std::string> by_time_;
};

class hub_events {
 public:
  struct outcome {
    std::size_t accepted = 0;
    std::size_t duplicates = 0;
    std::vector<std::string> failed;  ///< HiveHub may send these again
  };
  /// `delete_grace_seconds`: between user.deleted and the erasure.
  hub_events(hub_api& hub, tenant_keeper& tenants, node_records& records, event_book& book, const clock& time,
             std::int64_t delete_grace_seconds)
      : hub_(hub), tenants_(tenants), records_(records), book_(book), time_(time), delete_grace_seconds_(delete_grace_seconds) {}
  ~hub_events() { book_.tell(nullptr); }
  hub_events(const hub_events&) = delete;
  hub_events& operator=(const hub_events&) = delete;

  /// In order. What was accepted is in force here when this returns, and on each other node when that has applied the log so far.
  boost::asio::awaitable<result<outcome>> apply(std::vector<hub_event> events);
  /// Reads the ids, and listens from then on. Blocking, at the start.
  result<void> open();

 private:
  boost::asio::awaitable<result<void>> apply_one(const hub_event& event);
  /// What this node remembers of keys and users changes.
  void learn(const hub_event& event);

  hub_api& hub_;
  tenant_keeper& tenants_;
  node_records& records_;
  event_book& book_;
  const clock& time_;
  const std::int64_t delete_grace_seconds_;
};

}  // namespace waggle
