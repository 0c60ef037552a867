#pragma once
// What is said to HiveHub and how its answers are read (contract hub.md §1–§3). Pure; any thread.
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/protocol/hub_quota.hpp"
#include "auth/principal.hpp"

namespace waggle {

/// Messages of the node that `wagglectl doctor` recognises.
inline constexpr std::string_view hub_key_rejected = "HiveHub rejects the service key; check hub.service_api_key";
inline constexpr std::string_view hub_routes_missing = "HiveHub lacks a route that this node calls; check hub.protocol and hub.api_url";
inline constexpr std::string_view hub_keys_unsupported = "This node cannot validate HiveHub keys; go through the HiveHub gateway, or use a key that Waggle issued";

std::string validate_key_request(std::string_view key);

/// HiveHub's word on something: a value, or a refusal. A refusal is not remembered.
template <class Value>
struct hub_verdict {
  Value value{};
  std::optional<failure> refusal;
};

/// Whether a 404 with this body is HiveHub's statement that a key, user or collection does not exist. A proxy or a missing route
/// answers 404 too.
bool is_hub_not_found(std::string_view body);

// Answers of status 2xx, and 404 if `is_hub_not_found`. IO_ERROR when one is not what the contract says: it says nothing about the key or the user.

/// Who a key belongs to, or AUTH_INVALID_KEY, AUTH_KEY_EXPIRED, FORBIDDEN. `prefix` is what may be shown of the key.
result<hub_verdict<principal_ptr>> read_key_answer(int status, std::string_view body, std::string_view prefix);
/// Whether the user is active; TENANT_SUSPENDED for one that is unknown: who asks learns no more than of a suspended one.
/// A response without a status gives `was_active`: it does not end a suspension.
result<hub_verdict<bool>> read_user_answer(int status, std::string_view body, const tenant_id& user, bool was_active = true);
/// IO_ERROR if HiveHub did not accept the operation records.
result<void> read_logs_answer(int status, std::string_view body);

/// Flat or under `quota`, in each shape of hub.md §3. A user that HiveHub does not know has no limits said.
result<hub_verdict<hub_quota>> read_quota_answer(int status, std::string_view body);

/// `operation`: create_collection or insert; `size`: collections or points.
std::string check_quota_request(const tenant_id& user, std::string_view operation, std::uint64_t size);
/// None when HiveHub does not know the user: that is no opinion.
result<std::optional<growth_opinion>> read_check_quota_answer(int status, std::string_view body);

/// Who asks, in every request. `may_repeat`: HiveHub shall carry it out once, however often it comes.
std::vector<std::pair<std::string, std::string>> hub_headers(std::string_view service_key, std::string_view service,
                                                             bool may_repeat);

/// `METHOD template` of the path map, `{service}` filled in: the path. VALIDATION_ERROR when the method is another.
result<std::string> read_hub_path(std::string_view operation, std::string_view entry, std::string_view method,
                                  std::string_view service);
/// With `{user_id}` filled in.
std::string with_user(std::string path, const tenant_id& user);

}  // namespace waggle
