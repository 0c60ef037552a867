#pragma once
// Deletes backups, on request or by the limits on their number and age. Coroutines; any worker's.
#include "actors/backup/backup_offsite.hpp"
#include "actors/backup/retention_plan.hpp"

namespace waggle {

class backup_retention {
 public:
  backup_retention(backup_context& with, backup_catalog& catalog, backup_files& files, backup_offsite& offsite)
      : with_(with), catalog_(catalog), files_(files), offsite_(offsite) {}

  /// CONFLICT: it is the base of another backup or, with `spare_last`, the last backup of a collection.
  backup_reply<void> remove(tenant_id user, std::string id, bool spare_last = false);

  // The caller of these holds the tenant's backup slot.
  backup_reply<void> forget(const backup_record& backup);
  boost::asio::awaitable<void> retire(tenant_id user, std::string but);
  /// For one more backup, of `collections` or of all. FORBIDDEN: it would be the end of one of `spared`. CONFLICT: it
  /// would be the end of a collection's last backup.
  backup_reply<void> check_room(tenant_id user, std::optional<std::vector<std::string>> collections,
                                const spared_backups& spared);

 private:
  struct survey {
    std::vector<backup_record> backups;  ///< those that the limits apply to, newest first
    retention_rules rules;
  };
  backup_reply<survey> take_survey(tenant_id user);

  backup_context& with_;
  backup_catalog& catalog_;
  backup_files& files_;
  backup_offsite& offsite_;
};

}  // namespace waggle
