#pragma once
// What the node's operators and HiveHub have decided about one tenant, apart from its data, and its JSON
// (docs/internals/formats/tenant-standings.md). A tenant without a record is active and has no limits of its own. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/metering/tenant_limits.hpp"
#include "base/error.hpp"

namespace waggle {

inline constexpr std::string_view standings_space = "tenants";  ///< node records by tenant id
inline constexpr std::string_view name_locks_space = "tenant_name_locks";  ///< rewritten with each name that is taken

enum class tenant_state : std::uint8_t { active, suspended, deleting, deleted };
std::string_view name_of(tenant_state state);

/// What went with a tenant.
struct erased_amounts {
  std::uint64_t collections = 0;
  std::uint64_t vectors = 0;
  std::uint64_t bytes = 0;  ///< logical
  std::uint64_t backups = 0;
};

struct tenant_standing {
  tenant_state state = tenant_state::active;
  std::int64_t since_ms = 0;
  std::int64_t delete_at_ms = 0;  ///< when it becomes `deleting`; 0: not at all
  bool delete_backups = false;    ///< they go with the tenant
  std::optional<limits_override> limits;
  std::uint64_t deletions = 0;  ///< finished ones: the tenant's generation
  erased_amounts erased;        ///< by the one that goes on, or the last
  std::string receipt;          ///< of the last one: the hash of
  std::string certificate;
  std::string request;          ///< stands for the id of the request that has asked for one last; "": it had none
  std::string name;             ///< "": it has none
  std::int64_t created_ms = 0;  ///< 0: no operator has created it
  std::string creation;         ///< the fingerprint by which a retry of that request is known
};
std::string encode_standing(const tenant_standing& standing);
/// ec::corrupt_data.
result<tenant_standing> decode_standing(std::string_view json);

}  // namespace waggle
