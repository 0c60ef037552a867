#include "storage/apply/residence.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "storage/apply/group_keys.hpp"
#include "storage/apply/home_group.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t residence_version = 1;
}

std::string encode_residence(const residence& one) {
  std::string out;
  byte_writer w(out);
  w.fixed(residence_version);
  w.varint(one.move);
  w.fixed(static_cast<std::uint8_t>(one.now));
  w.varint(one.index);
  return out;
}

result<residence> decode_residence(std::string_view bytes) {
  byte_reader r(bytes);
  const bool known = r.fixed<std::uint8_t>() == residence_version;
  const residence one{r.varint(), static_cast<residence::stage>(r.fixed<std::uint8_t>()), r.varint()};
  if (!known || !r.done() || one.now > residence::stage::gone) return failure(ec::corrupt_data);
  return one;
}

result<residences> residences::read(const kv_store& kv, const kv_snapshot* at, group_id group) {
  residences all{group, {}};
  const auto begin = group_keys::residences(group);
  result<residence> last;
  const auto take = [&](std::string_view key, std::string_view value) {
    last = decode_residence(value);
    if (last) all.moved.emplace(tenant_keyspace::owner_of(key.substr(begin.size())), *last);
    return last.has_value();
  };
  if (auto scanned = kv.scan(kv_family::meta, begin, tenant_keyspace::after_prefix(begin), take, at); !scanned) return scanned.error();
  if (!last) return last.error();
  return all;
}

std::optional<residence> residences::find(const tenant_id& tenant) const {
  const auto it = moved.find(tenant);
  return it == moved.end() ? std::nullopt : std::optional(it->second);
}

bool residences::is_away(const tenant_id& tenant) const {
  const auto known = find(tenant);
  return known && known->now != residence::stage::here;
}

bool residences::has(const tenant_id& tenant, group_hash groups) const {
  const auto known = find(tenant);
  return known ? known->now == residence::stage::here : home_group(tenant, groups) == group;
}

bool residences::may_have(const tenant_id& tenant, group_hash groups) const {
  const auto known = find(tenant);
  return has(tenant, groups) || (known && known->now == residence::stage::released);
}

bool residences::any_open() const {
  return std::ranges::any_of(moved, [](const auto& one) { return one.second.is_open(); });
}

std::uint64_t residences::last_index() const {
  std::uint64_t last = 0;
  for (const auto& [tenant, one] : moved)
    if (!one.is_open()) last = std::max(last, one.index);
  return last;
}

}  // namespace waggle
