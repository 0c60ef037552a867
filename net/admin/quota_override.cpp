#include "net/admin/quota_override.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "net/rest/member_names.hpp"
#include "storage/payload/datetime.hpp"

namespace waggle::rest {
namespace {

/// A member of `limits`, and where its value goes.
struct override_member {
  std::vector<std::string_view> names;
  std::optional<std::uint64_t>* value;
  std::uint64_t least = 0;
};
using override_members = std::vector<override_member>;

const override_member* find_override_member(const override_members& members, std::string_view name) {
  const auto folded = fold_member_name(name);
  for (const auto& member : members)
    if (std::ranges::count(member.names, folded, fold_member_name) > 0) return &member;
  return nullptr;
}

result<void> read_override_limits(json_value given, const override_members& members) {
  for (const auto field : given.as_object()) {
    if (field.value.is_null()) continue;
    const auto* member = find_override_member(members, field.key);
    if (member == nullptr) {
      std::string known;
      for (const auto& one : members) known.append(known.empty() ? "" : ", ").append(one.names.front());
      return failure::validation(field.key, "is not a limit; the limits are " + known);
    }
    decoder in(given);
    const auto value = in.optional_integer({field.key}, member->least);
    if (in.failed()) return in.fault();
    if (*member->value && *member->value != value)
      return failure::validation(field.key, "contradicts another name of the same limit; send one of them");
    *member->value = value;
  }
  return {};
}

/// Other members, such as a comment, change nothing and are ignored as on every route.
result<void> check_beside_limits(json_value body, const override_members& members) {
  constexpr auto groups = std::to_array<std::string_view>({"graph", "quota", "quotas", "ratelimits"});
  constexpr auto ends =
      std::to_array<std::string_view>({"expires", "expiry", "expiration", "until", "validuntil", "duration"});
  for (const auto field : body.as_object()) {
    if (field.value.is_null()) continue;
    const auto name = fold_member_name(field.key);
    if (find_override_member(members, name) != nullptr || std::ranges::count(groups, name) > 0)
      return failure::validation(field.key, "is not read there; put each limit into 'limits'");
    if (std::ranges::count(ends, name) > 0) return failure::validation(field.key, "is not supported; use expires_at");
  }
  return {};
}

}  // namespace

result<std::optional<limits_override>> read_quota_override(json_value body, std::int64_t now_unix_ms) {
  limits_override set;
  decoder d(body);
  const auto given = d.object({"limits"});
  if (!given.present()) d.refuse("limits", "is required and must be an object; {} removes all overrides");
  if (const auto until = d.optional_text({"expires_at"})) {
    if (const auto at = parse_instant(*until)) set.expires_ms = at->unix_seconds * 1000;
    if (set.expires_ms <= now_unix_ms) d.refuse("expires_at", "must be an RFC 3339 time in the future");
  }
  if (d.failed()) return d.fault();

  std::optional<std::uint64_t> per_minute, per_hour, per_day;
  const override_members members{
      {{"collection_count", "max_collections"}, &set.quota.collections},
      {{"vector_count", "max_vectors"}, &set.quota.points},
      {{"storage_bytes", "storage", "max_storage_bytes"}, &set.quota.bytes},
      {{"node_count", "max_nodes"}, &set.quota.graph.nodes},
      {{"relationship_count", "max_relationships"}, &set.quota.graph.relationships},
      {{"graph_storage_bytes", "graph_storage"}, &set.quota.graph.bytes},
      {{"requests_per_month"}, &set.quota.requests_per_month},
      // To the rate windows 0 means unlimited. A tenant that may send nothing is suspended instead.
      {{"requests_per_minute"}, &per_minute, 1},
      {{"requests_per_hour"}, &per_hour, 1},
      {{"requests_per_day"}, &per_day, 1},
  };
  if (const auto read = read_override_limits(given, members); !read) return read.error();
  if (const auto checked = check_beside_limits(body, members); !checked) return checked.error();
  set.rates.per_minute = per_minute.value_or(0);
  set.rates.per_hour = per_hour.value_or(0);
  set.rates.per_day = per_day.value_or(0);
  const bool any = std::ranges::any_of(members, [](const auto& member) { return member.value->has_value(); });
  return any ? std::optional(set) : std::nullopt;
}

}  // namespace waggle::rest
