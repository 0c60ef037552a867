#pragma once
// What HiveHub last said about a tenant's plan, and its JSON (docs/internals/formats/plan-records.md). Pure; any
// thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/protocol/hub_quota.hpp"
#include "base/error.hpp"

namespace waggle {

inline constexpr std::string_view plan_records_space = "hub_plans";  ///< node records by tenant ID

struct plan_record {
  std::string plan;  ///< empty: none
  /// The quotas that HiveHub sets itself; none before its first answer about limits.
  std::optional<std::vector<std::string>> set_by_hub;
  bool operator==(const plan_record&) const = default;
};

std::vector<std::string> quotas_set_in(const hub_quota& said);
/// A tenant's writes store its quotas whatever their origin. This leaves those that were HiveHub's.
hub_quota only_set_by_hub(hub_quota stored, const plan_record& record);

std::string encode_plan_record(const plan_record& record);
/// CORRUPT_DATA.
result<plan_record> decode_plan_record(std::string_view json);

}  // namespace waggle
