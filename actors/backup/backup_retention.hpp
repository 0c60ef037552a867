#pragma once
// Deletes backups, on request or by the limits on their number and age. Coroutines; any worker's.
#include "actors/backup/backup_offsite.hpp"

namespace waggle {

class backup_retention {
 public:
  backup_retention(backup_context& with, backup_catalog& catalog, backup_files& files, backup_offsite& offsite)
      : with_(with), catalog_(catalog), files_(files), offsite_(offsite) {}

  /// CONFLICT: it is the base of another backup.
  backup_reply<void> remove(tenant_id user, std::string id);

  // The caller of these holds the tenant's backup slot.
  backup_reply<void> forget(const backup_record& backup);
  boost::asio::awaitable<void> retire(tenant_id user, std::string but);
  /// FORBIDDEN: one more would be the end of one of `spared`.
  backup_reply<void> check_room(tenant_id user, const spared_backups& spared);

 private:
  backup_context& with_;
  backup_catalog& catalog_;
  backup_files& files_;
  backup_offsite& offsite_;
};

}  // namespace waggle
