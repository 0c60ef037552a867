#pragma once
// Builds and connects the parts of the archive (ADR 0144), and is what requests, routes and other services call. One
// per node, also without an archive; destroyed after the runtime has stopped. Any thread.
#include "actors/archive/archive_collector.hpp"
#include "actors/archive/archive_restorer.hpp"
#include "actors/archive/audit_shipper.hpp"
#include "actors/client/archive_access.hpp"

namespace waggle {

class tenant_view;

class archive_service final : public archive_access {
 public:
  explicit archive_service(archive_dependencies given);
  void start();
  /// Gives the last changes a few seconds to reach the archive. Not on a worker.
  void stop();

  bool holds_tenants() const override;
  archive_reply<void> await_tenant(tenant_id tenant, wait_time patience) override;
  bool is_configured() const override { return with_.store != nullptr; }
  boost::asio::awaitable<bool> await_decisions() override;

  /// A key that this cluster does not know may come with a restore.
  bool lacks_keys() const;

  /// As this node sees it.
  struct status {
    std::string_view state;  ///< off, waiting, active, foreign or failing
    std::string location, problem;
    double age_seconds = 0;
    std::optional<std::int64_t> earliest_ms;
    std::optional<archive_restore> restore;
    std::size_t tenants_left = 0;
    std::vector<std::pair<tenant_id, std::string>> failed;
  };
  status describe() const;
  /// For `/health`, so it names no tenant. "" if all is well.
  std::string fault() const;

  /// For the leader of group 0.
  archive_reply<void> restore(std::optional<tenant_id> failed_tenant, std::int64_t at_ms);
  /// Takes the archive over without restoring it; all streams are uploaded anew. For the leader of group 0.
  archive_reply<void> claim();
  /// The tenant at that time, for a restore of its collections.
  archive_reply<std::shared_ptr<tenant_view>> view(tenant_context who, std::int64_t at_ms,
                                                   const std::atomic<bool>& stop);
  /// See `audit_shipper::read`.
  archive_reply<std::vector<archived_audit_piece>> read_audit(std::string after);
  /// False if that takes more than a few seconds; it goes on.
  boost::asio::awaitable<bool> erase(tenant_id tenant, std::uint64_t generation);
  /// The last step of a rotation of the master key.
  archive_reply<void> publish_key_links();

 private:
  result<void> check_usable() const;
  bool holds(const tenant_id& tenant) const;
  /// It is empty, and its archive is another cluster's, or may be.
  bool awaits_restore() const;
  boost::asio::awaitable<void> watch_emptiness();
  boost::asio::awaitable<void> erase_until_done(stream_name name, std::shared_ptr<std::atomic<bool>> done);
  boost::asio::awaitable<void> end_journals();

  const archive_context with_;
  archive_ownership ownership_{with_};
  stream_keys keys_{with_};
  archive_uploader uploader_{with_, ownership_, keys_};
  archive_collector collector_{with_, ownership_, keys_, uploader_};
  archive_restorer restorer_{with_, ownership_, keys_};
  audit_shipper audit_{with_, ownership_, keys_};
  std::atomic<bool> may_be_empty_{true};
  std::atomic<std::uint64_t> stalled_at_{std::numeric_limits<std::uint64_t>::max()};  ///< of the last wait in vain
};

/// The tenant's data is still in the archive. An erasure needs none of it.
bool is_pending(const archive_registry& registry, const standing_book& standings, const tenant_id& tenant,
                std::int64_t now_ms);

}  // namespace waggle
