#include "net/admin/quota_override.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "base/datetime.hpp"
#include "net/admin/usage_shapes.hpp"

namespace waggle::rest {
namespace {

struct override_member {
  std::array<std::string_view, 4> names;  ///< the first is the documented one
  std::uint64_t least = 0;
};

// To the rate windows 0 means unlimited. A tenant that may send nothing is suspended instead.
constexpr auto override_members = std::to_array<override_member>({
    {{"collection_count", "CollectionCount", "max_collections"}},
    {{"vector_count", "VectorCount", "max_vectors"}},
    {{"storage_bytes", "StorageBytes", "storage", "max_storage_bytes"}},
    {{"node_count", "max_nodes"}},
    {{"relationship_count", "max_relationships"}},
    {{"graph_storage_bytes", "graph_storage"}},
    {{"requests_per_month"}},
    {{"requests_per_minute"}, 1},
    {{"requests_per_hour"}, 1},
    {{"requests_per_day"}, 1},
});

/// In the order of `override_members`.
using limit_values = std::array<std::optional<std::uint64_t>, override_members.size()>;

limit_values limit_values_of(const quota_limits& quota, const rate_limits& rates) {
  const auto rate = [](std::uint64_t most) { return most > 0 ? std::optional(most) : std::nullopt; };
  return {quota.collections,
          quota.points,
          quota.bytes,
          quota.graph.nodes,
          quota.graph.relationships,
          quota.graph.bytes,
          quota.requests_per_month,
          rate(rates.per_minute),
          rate(rates.per_hour),
          rate(rates.per_day)};
}

limits_override override_from(const limit_values& values, std::int64_t expires_ms) {
  const auto& [collections, points, bytes, nodes, relationships, graph_bytes, month, minute, hour, day] = values;
  return {{.collections = collections,
           .points = points,
           .bytes = bytes,
           .requests_per_month = month,
           .graph = {nodes, relationships, graph_bytes}},
          {minute.value_or(0), hour.value_or(0), day.value_or(0)},
          expires_ms};
}

using named_limits = std::array<bool, override_members.size()>;

result<void> read_override_limits(json_value given, limit_values& values, named_limits& named) {
  for (const auto field : given.as_object()) {
    const auto has_name = [&field](const override_member& one) { return std::ranges::count(one.names, field.key) > 0; };
    const auto* member = std::ranges::find_if(override_members, has_name);
    if (field.key.empty() || member == override_members.end()) {
      std::string known;
      for (const auto& one : override_members) known.append(known.empty() ? "" : ", ").append(one.names.front());
      return failure::validation(field.key, "is not a limit; the limits are " + known);
    }
    decoder in(given);
    const auto value = in.optional_integer({field.key}, member->least);
    if (in.failed()) return in.fault();
    const auto index = static_cast<std::size_t>(member - override_members.begin());
    if (named[index] && values[index] != value)
      return failure::validation(field.key, "contradicts another name of the same limit; send one of them");
    named[index] = true;
    values[index] = value;
  }
  return {};
}

/// One expiry holds for all of a tenant's overrides, so a request must not change how long a limit lasts by omission.
result<void> check_shared_expiry(const limits_override& present, const limit_values& values, const named_limits& named,
                                 std::optional<std::int64_t> named_expiry_ms) {
  const auto before = limit_values_of(present.quota, present.rates);
  std::string kept, added;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!values[i] || (named[i] && before[i])) continue;
    auto& list = named[i] ? added : kept;
    list.append(list.empty() ? "" : ", ").append(override_members[i].names.front());
  }
  const bool is_temporary = present.expires_ms != 0;
  const auto lasts = is_temporary ? "until " + format_rfc3339(present.expires_ms) : "permanently";
  if (!named_expiry_ms) {
    if (!is_temporary || added.empty()) return {};
    return failure::validation("expires_at", "is required to add " + added +
                                                 ": a tenant's overrides share one expiry, and hold " + lasts +
                                                 "; repeat that time, or name every limit with another expiry");
  }
  const bool moves_only_expiry = is_temporary && std::ranges::count(named, true) == 0;
  if (*named_expiry_ms == present.expires_ms || kept.empty() || moves_only_expiry) return {};
  return failure::validation(
      "expires_at", "would also apply to " + kept + ", now set " + lasts +
                        ": a tenant's overrides share one expiry; name these limits too, or leave the expiry as it is");
}

}  // namespace

result<std::optional<limits_override>> change_quota_override(const std::optional<limits_override>& present,
                                                             json_value body, std::int64_t now_unix_ms) {
  decoder d(body);
  const auto given = d.object({"limits"});
  const bool clears = body["limits"].is_null(), names_expiry = body["expires_at"].present();
  if (!clears && given.size() == 0 && !names_expiry)
    d.refuse("limits", "must name a limit, or be null to remove all overrides");
  const bool keeps = present && !clears && (present->expires_ms == 0 || present->expires_ms > now_unix_ms);
  auto expires_ms = keeps && !names_expiry ? present->expires_ms : 0;
  const auto until = d.optional_text({"expires_at"});
  if (until) {
    if (const auto at = parse_instant(*until)) expires_ms = at->unix_seconds * 1000;
    if (expires_ms <= now_unix_ms) d.refuse("expires_at", "must be an RFC 3339 time in the future");
  }
  if (d.failed()) return d.fault();
  auto values = keeps ? limit_values_of(present->quota, present->rates) : limit_values();
  named_limits named{};
  if (given.present())
    if (const auto read = read_override_limits(given, values, named); !read) return read.error();
  const auto named_expiry_ms = names_expiry ? std::optional(expires_ms) : std::nullopt;
  if (keeps)
    if (const auto shared = check_shared_expiry(*present, values, named, named_expiry_ms); !shared)
      return shared.error();
  if (std::ranges::any_of(values, [](const auto& value) { return value.has_value(); }))
    return std::optional(override_from(values, expires_ms));
  if (until) return failure::validation("expires_at", "needs a limit: the tenant would have no override");
  return std::optional<limits_override>();
}

void write_override(json_writer& w, const limits_override& set) {
  const auto values = limit_values_of(set.quota, set.rates);
  w.begin_object().key("limits").begin_object();
  for (std::size_t i = 0; i < values.size(); ++i)
    if (const auto value = values[i]) w.member(override_members[i].names.front(), *value);
  w.end_object();
  write_moment(w, "expires_at", set.expires_ms);
  w.end_object();
}

result<void> check_within_plan(const limits_override& wanted, const tenant_limits& plan) {
  const auto values = limit_values_of(wanted.quota, wanted.rates), most = limit_values_of(plan.quota, plan.rates);
  for (std::size_t i = 0; i < values.size(); ++i)
    if (const auto bound = most[i]; bound && values[i] > bound)
      return failure::validation(
          override_members[i].names.front(),
          "is above the tenant's plan, which allows " + std::to_string(*bound) + "; raise the plan at HiveHub");
  return {};
}

}  // namespace waggle::rest
