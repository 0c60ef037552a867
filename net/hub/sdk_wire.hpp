#pragma once
// The requests and responses of HiveHub's SDK, the crate hivehub-internal-sdk 1.0.0. Pure; any thread.
#include <string_view>
#include <utility>

#include "actors/protocol/hub_quota.hpp"
#include "actors/protocol/hub_totals.hpp"
#include "net/hub/hub_access_keys.hpp"

namespace waggle::hub_sdk {

using uuid = hub_uuid;
inline constexpr std::string_view access_keys_path = "/api/internal/access-keys";

inline constexpr int status_not_found = 404, status_conflict = 409, status_over_quota = 429;

constexpr bool is_success(int status) { return status / 100 == 2; }
/// For a success or a rejection: the SDK does not say which status an unknown project gets.
constexpr bool may_reject_project(int status) {
  return !is_success(status) && status != status_conflict && status != status_over_quota;
}

struct request {
  std::string_view method;
  std::string target, body;
};

/// HiveHub's record of a collection. It outlives the collection, because the SDK cannot delete it.
struct registration {
  uuid id{}, project{};
  std::string name;
  std::uint64_t vectors = 0;
  std::int64_t created_ms = 0;  ///< in whole seconds; 0 if HiveHub does not say
  bool operator==(const registration&) const = default;
};

struct vector_allowance {
  std::uint64_t most = 0, current = 0;
  bool can_insert = true;
};

struct collection_list {
  std::vector<registration> collections;  ///< sorted by ID
  std::uint64_t limit = 0;
  std::optional<std::string> plan;
};

std::vector<std::pair<std::string, std::string>> headers(std::string_view service_key);

request list_collections(const tenant_id& user);
request validate_collection(const uuid& collection, const tenant_id& user);
request create_collection(const tenant_id& user, const uuid& project, std::string_view name, std::uint32_t dimension);
request update_usage(const uuid& collection, const vector_totals& totals);
request check_quota(const uuid& project, std::string_view operation, std::uint64_t size);
request get_database(const tenant_id& user);
request update_graph_usage(const tenant_id& user, const graph_totals& totals);
/// VALIDATION_ERROR for what the SDK's keys cannot have: a user, a function list, or an unknown permission.
result<std::string> generate_key_body(const hub_access_key& wanted, std::string_view service);

// These read the body of a 2xx response. IO_ERROR if it is malformed or about another user.
result<collection_list> read_collections(std::string_view body, const tenant_id& user);
/// None if HiveHub says that the collection is not the user's.
result<std::optional<vector_allowance>> read_allowance(std::string_view body, const tenant_id& user);
result<uuid> read_created(std::string_view body);
result<bool> read_success(std::string_view body);
result<graph_totals> read_graph_limits(std::string_view body);
/// HiveHub gives the bytes in whole MiB.
result<graph_totals> read_graph_usage(std::string_view body);

/// A body reader that stores `parse(body, arguments...)` in `out`.
template <class T, class Parse, class... Arguments>
auto into(T& out, Parse parse, Arguments... arguments) {
  return [&out, parse, arguments...](std::string_view body) -> result<void> {
    auto parsed = parse(body, arguments...);
    if (!parsed) return parsed.error();
    out = std::move(*parsed);
    return {};
  };
}

}  // namespace waggle::hub_sdk
