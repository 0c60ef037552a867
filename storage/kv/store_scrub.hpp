#pragma once
// Verifies the files of the store's databases: tables, linked vectors and their parity. It patches what parity can
// restore, and reports the rest to the damage registry (ADR 0091). Blocking; one thread.
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/ids.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

struct link_id;
struct rocks_database;

enum class scrub_outcome : std::uint8_t { repaired, rebuilding, damaged, history_only };

struct scrub_finding {
  std::string file;
  std::optional<tenant_id> tenant;
  std::optional<collection_id> collection;
  std::string problem;
  scrub_outcome outcome = scrub_outcome::damaged;
};

class store_scrub {
 public:
  struct observer {
    /// After so many bytes were read. It may wait; false ends the scrub with SHUTTING_DOWN.
    std::function<bool(std::uint64_t)> pace;
    std::function<void()> begins_file;
    std::function<void(scrub_finding)> found;
  };
  /// Of a tenant's own database, which need not exist, or of the shared one.
  store_scrub(kv_store& kv, std::optional<tenant_id> owner, observer to)
      : store_(*kv.impl_), owner_(owner), to_(std::move(to)) {}

  /// An error says that something could not be verified, not that it is damaged. `renews_log`: an intact database is
  /// flushed, which replaces its write-ahead log. That is read only at a start, when it is too late to find damage.
  result<void> run(bool renews_log);

 private:
  /// Never held while `pace` waits, so that the database can be closed, reopened or erased.
  result<std::shared_ptr<rocks_database>> database() const;
  result<void> verify_table(const std::string& path);
  result<void> verify_link(const link_id& link, const std::filesystem::path& file, const std::filesystem::path& parity);
  result<void> repair_link(rocks_database& in, const link_id& link) const;

  kv_store::impl& store_;
  const std::optional<tenant_id> owner_;
  const observer to_;
  bool has_damaged_table_ = false;
};

}  // namespace waggle
