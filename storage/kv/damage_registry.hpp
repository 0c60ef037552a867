#pragma once
// The damage that this node knows of and has not repaired yet. Metrics, /health and `wagglectl doctor` read it.
// Owned by the kv_store. In memory only; any thread; no call blocks.
#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/function_ref.hpp"
#include "base/ids.hpp"

namespace waggle {

enum class damage_kind : std::uint8_t {
  corrupt_file,  ///< a file failed verification, and has not been rebuilt yet
  lost_vectors,  ///< a file had this node's only copy of some vectors
  quarantined,   ///< this node does not serve the collection, or the tenant
  store,         ///< a file of a database
};
inline constexpr std::array damage_kinds{damage_kind::corrupt_file, damage_kind::lost_vectors, damage_kind::quarantined,
                                         damage_kind::store};
std::string_view to_string(damage_kind kind);

/// Reports with the same kind, tenant, collection and file are one.
struct damage_report {
  damage_kind kind = damage_kind::corrupt_file;
  std::optional<tenant_id> tenant = {};          ///< the owner in the store's keys; none: the node's own data
  std::optional<collection_id> collection = {};  ///< none: not of one collection
  std::string file = {};                         ///< its path, if known
  std::string detail = {};                       ///< for the operator; never a tenant's data
  std::int64_t since_ms = 0;                     ///< 0: now
};

class damage_registry {
 public:
  /// False if it was known. It logs nothing.
  bool report(damage_report found);
  /// Counts damage that was repaired as soon as it was found.
  void note_repaired();

  void clear(damage_kind kind, const tenant_id& tenant, std::optional<collection_id> collection);
  void clear_file(damage_kind kind, std::string_view file);
  /// `is_over` must not call the registry.
  void clear_if(function_ref<bool(const damage_report&)> is_over);

  bool empty() const;
  bool has(damage_kind kind, const tenant_id& tenant, std::optional<collection_id> collection) const;
  std::vector<damage_report> list() const;
  /// New reports and immediate repairs since the start.
  std::uint64_t found_total() const;

 private:
  using key = std::tuple<damage_kind, std::optional<tenant_id>, std::optional<collection_id>, std::string>;

  mutable std::mutex mutex_;
  std::map<key, damage_report> reports_;
  std::uint64_t found_total_ = 0;
};

}  // namespace waggle
