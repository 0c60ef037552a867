#pragma once
// The data keys of a node: one for what tenants share, one for each tenant. Each lies beside the data that it opens, in `data.key`, wrapped
// with the operator's key (AES-256-GCM, bound to its owner). Nothing else that opens data is on the disk.
//
//   operator's key ─┬─▶ {data_dir}/_node/data.key   ─▶ shared store (log, node records), backups
//                   └─▶ {data_dir}/{uuid}/data.key  ─▶ that tenant's store and segments; destroyed with it
//
// Any thread; blocks.
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/seal/backup_keys.hpp"
#include "storage/seal/cipher.hpp"

namespace waggle {

class key_ring {
 public:
  /// Says the operator's key as it is now; asked at the start, and when it changes.
  using source = std::function<result<secret_key>()>;
  struct rotation {
    std::string before, now;  ///< ids of the operator's keys
    std::uint64_t keys = 0;   ///< data keys that are wrapped anew
  };

  /// Makes the node's key where there is no data yet; `over_clear`: also where it is still in clear, for who is about to encrypt it.
  /// CONFLICT: the data is not encrypted, or with another key. CORRUPT_DATA.
  static result<std::shared_ptr<key_ring>> open(const std::filesystem::path& data_dir, source from, bool over_clear = false);
  /// A database whose files were never encrypted.
  static bool is_clear(const std::filesystem::path& database);
  /// Where a node keeps the key of what lies in `directory`.
  static std::filesystem::path file_in(const std::filesystem::path& directory) { return directory / "data.key"; }
  /// Removes a tenant's directory; all but its key where it has one.
  static std::error_code remove_files(const std::filesystem::path& directory);

  /// The nil tenant's is the node's. CORRUPT_DATA: it is damaged, or gone.
  result<secret_key> key_of(const tenant_id& owner) const;
  /// The same, and makes one where there is none: before anything of the tenant is written.
  result<secret_key> make(const tenant_id& owner);
  /// Tenants that have one.
  result<std::vector<tenant_id>> owners() const;
  /// Overwrites and removes it: what it has encrypted is noise from then on. Ok when there is none.
  result<void> destroy(const tenant_id& owner);
  /// Gives each key, also each later one, a second file, and replaces a damaged file from the other. Not for offline tools.
  result<void> keep_copies();

  /// Asks for the operator's key again and wraps all data keys with it. A crash leaves all of them readable with the key that was in force
  /// before or with the new one, and the same call goes on.
  result<rotation> rotate();
  /// Names the operator's key, and says nothing about it.
  std::string key_id() const;
  /// The current backup key, and those that this node has rotated away from.
  backup_keys of_backups() const;

 private:
  struct master {
    secret_key key;
    std::string id;
  };
  key_ring(std::filesystem::path data_dir, source from, master first)
      : data_dir_(std::move(data_dir)), from_(std::move(from)), masters_{std::move(first)} {}
  static master named(const secret_key& key);
  std::filesystem::path directory_of(const tenant_id& owner) const;
  std::vector<master> masters() const;
  static std::filesystem::path copy_in(const std::filesystem::path& directory) { return directory / "data.key.copy"; }
  static bool has_key(const std::filesystem::path& directory);
  static result<secret_key> unwrap(const std::filesystem::path& file, const tenant_id& owner, const std::vector<master>& with);
  result<secret_key> read(const tenant_id& owner, const std::vector<master>& with) const;
  result<void> wrap_all(const std::vector<tenant_id>& owners, const std::vector<master>& with) const;

  const std::filesystem::path data_dir_;
  const source from_;
  std::mutex rotating_;            ///< before `changing_`: who makes or destroys a key doesn't wait for the operator's
  std::mutex changing_;            ///< one change of the files at a time
  bool keeps_copies_ = false;      ///< under `changing_`
  mutable std::mutex masters_lock_;
  std::vector<master> masters_;    ///< the one in force first; a second one while it changes
};

}  // namespace waggle
