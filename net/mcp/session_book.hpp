#pragma once
// Sessions of the revisions that have them. They hold little but who opened them and what was agreed on: every request is
// authenticated anew, so a session ends with its key. Not durable. Any thread.
#include <atomic>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/tenant_map.hpp"
#include "net/mcp/revision.hpp"

namespace waggle::mcp {

struct session_limits {
  std::int64_t idle_s = 0;
  std::size_t per_tenant = 0;  ///< with one more, that which was idle longest makes room
  std::size_t all = 50'000;    ///< likewise, of all tenants
};

/// What the session's requests and the stream that listens for it tell each other.
struct session_notes {
  std::atomic<std::uint64_t> tools{0};     ///< a digest of those that the client was shown; 0 = none yet
  std::atomic<std::uint64_t> asked{0};     ///< how many streams were asked for
  std::atomic<std::uint64_t> listener{0};  ///< the last of them that was not refused
};

class session_book {
 public:
  /// Gives its id. `owner`: whose credential it is.
  std::string open(const tenant_id& tenant, const std::string& owner, revision agreed, std::int64_t now_s, const session_limits& limits);
  /// What was agreed on; nothing for a session that is unknown, somebody else's, or was idle for too long.
  std::optional<revision> use(const tenant_id& tenant, std::string_view id, const std::string& owner, std::int64_t now_s,
                              const session_limits& limits);
  /// Null when there is no such session.
  std::shared_ptr<session_notes> notes(const tenant_id& tenant, std::string_view id);
  void close(const tenant_id& tenant, std::string_view id);
  std::size_t size() const;

 private:
  struct session {
    std::string id;
    tenant_id tenant;
    std::string owner;
    revision agreed;
    std::int64_t last_s = 0;
    std::shared_ptr<session_notes> notes;
    std::list<session*>::iterator among_own;
  };
  using place = std::list<session>::iterator;
  place find(const tenant_id& tenant, std::string_view id);
  void end(place which);
  void end_idle(std::int64_t now_s, const session_limits& limits);

  mutable std::mutex mutex_;
  std::list<session> all_;  ///< as the lists of the tenants: what was idle longest comes first
  std::unordered_map<std::string_view, place> by_id_;
  tenant_map<std::list<session*>> by_tenant_;
};

}  // namespace waggle::mcp
