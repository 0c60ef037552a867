#include "storage/apply/archive_stream.hpp"

#include <algorithm>
#include <array>

#include "storage/apply/keyspace.hpp"

namespace waggle {
namespace {
constexpr std::size_t stream_owner_bytes = sizeof(tenant_id);
/// No collection id begins with this byte, so it sorts behind all keys of an owner.
constexpr std::string_view behind_all_keys = "\xff";
}  // namespace

bool is_decision_space(std::string_view space) {
  constexpr auto spaces =
      std::to_array<std::string_view>({"tenants", "keys", "users", "revoked_tokens", "addresses", "inactive_users"});
  return std::ranges::count(spaces, space) != 0;
}

bool is_archived_space(std::string_view space) {
  constexpr auto spaces = std::to_array<std::string_view>({"hub_events", "hub_accounts", "backup_schedules"});
  return is_decision_space(space) || std::ranges::count(spaces, space) != 0 || space.starts_with("backups/") ||
         space.starts_with("bucket_leftovers/");
}

std::optional<archive_stream> stream_of_key(kv_family family, std::string_view key) {
  if (family == kv_family::raft_log || key.size() < tenant_keyspace::prefix_bytes ||
      key.find_first_not_of('\xff') >= stream_owner_bytes)
    return std::nullopt;
  const char kind = key[tenant_keyspace::prefix_bytes - 1];
  const archive_stream own{tenant_keyspace::owner_of(key)};
  if (family == kv_family::points) {
    // Under collection 0, `T` is a time of the history instead of a tombstone.
    const bool in_catalog = tenant_keyspace::read_be64(key.substr(stream_owner_bytes, 8)) == 0;
    const bool is_local = in_catalog ? kind == 'J' : std::string_view("GMT").contains(kind);
    return is_local ? std::nullopt : std::optional(own);
  }
  if (kind != 'Y') return std::string_view("AEj").contains(kind) ? std::nullopt : std::optional(own);
  const auto rest = tenant_keyspace::rest(key);
  const bool is_archived = own.owner.is_nil() && is_archived_space(rest.substr(0, rest.find('\0')));
  return is_archived ? std::optional(control_stream) : std::nullopt;
}

std::vector<stream_range> ranges_of(const archive_stream& stream) {
  const auto [begin, end] = tenant_keyspace::of_verified_owner(stream.owner).owner_range();
  const auto [first_record, behind_records] = tenant_keyspace::node_records_range("");
  if (stream.is_control) return {{kv_family::meta, first_record, behind_records}};
  if (!stream.owner.is_nil()) return {{kv_family::points, begin, end}, {kv_family::meta, begin, end}};
  // The control stream has its mark and its journal under shard 1 of the implicit tenant's catalog.
  const auto keys = tenant_keyspace::of_verified_owner({});
  const auto control = keys.range({}, shard_id(1), 'A').first;
  const auto collections = keys.collection_range(collection_id(1)).first;
  return {{kv_family::points, begin, control},
          {kv_family::points, collections, end},
          {kv_family::meta, begin, first_record},
          {kv_family::meta, behind_records, control},
          {kv_family::meta, collections, end}};
}

void change_list::add(kv_batch::op what, kv_family family, std::string_view key, std::string_view second) {
  const auto owner = key.substr(0, stream_owner_bytes);
  byte_writer w(bytes_);
  w.fixed(static_cast<std::uint8_t>(what));
  w.fixed(static_cast<std::uint8_t>(family));
  w.text(key.substr(owner.size()));
  if (what == kv_batch::op::erase_range)
    second = second.starts_with(owner) ? second.substr(owner.size()) : behind_all_keys;
  w.text(second);
}

result<void> change_list::read(std::string_view bytes, const tenant_id& owner, visitor visit) {
  const std::string prefix(owner.bytes.begin(), owner.bytes.end());
  for (byte_reader r(bytes); r.left() > 0;) {
    const auto what = static_cast<kv_batch::op>(r.fixed<std::uint8_t>());
    const auto family = static_cast<kv_family>(r.fixed<std::uint8_t>());
    const auto key = r.text(), second = r.text();
    if (!r.ok() || what > kv_batch::op::erase_range || (family != kv_family::points && family != kv_family::meta))
      return failure(ec::corrupt_data);
    visit(what, family, std::string(prefix).append(key),
          what == kv_batch::op::erase_range ? std::string(prefix).append(second) : std::string(second));
  }
  return {};
}

}  // namespace waggle
