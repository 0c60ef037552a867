#include "storage/apply/tier_record.hpp"

#include <algorithm>

#include "storage/apply/bucket_object_codec.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t tier_version = 1, descriptor_version = 1;
constexpr std::size_t object_key_bytes = 32;

failure corrupt_tier(const char* what) {
  failure why(ec::corrupt_data);
  why.log_text = std::string("record: ") + what;
  return why;
}
}  // namespace

std::string encode_descriptor(const object_descriptor& object) {
  std::string bytes;
  byte_writer out(bytes);
  out.fixed(descriptor_version);
  write_object_id(out, object.id);
  out.raw(object.key);
  out.varint(object.bytes);
  out.varint(object.index_bytes);
  return bytes;
}

result<object_descriptor> decode_descriptor(std::string_view bytes) {
  byte_reader in(bytes);
  if (in.fixed<std::uint8_t>() != descriptor_version) return corrupt_tier("object descriptor version");
  object_descriptor object;
  object.id = read_object_id(in);
  object.key = in.raw(object_key_bytes);
  object.bytes = in.varint();
  object.index_bytes = in.varint();
  if (!in.done() || object.index_bytes == 0 || object.index_bytes > object.bytes)
    return corrupt_tier("object descriptor");
  return object;
}

std::string encode_tier(std::uint64_t changes, std::string_view descriptor) {
  std::string bytes;
  byte_writer out(bytes);
  out.fixed(tier_version);
  out.varint(changes);
  out.raw(descriptor);
  return bytes;
}

result<tier_record> read_tier(const write_overlay& store, const tenant_id& owner, collection_id collection) {
  const auto stored = store.get(kv_family::points, tenant_keyspace::of_verified_owner(owner).tier(collection));
  if (!stored) return stored.error();
  tier_record tier;
  if (!*stored) return tier;
  byte_reader in(**stored);
  const auto found = in.fixed<std::uint8_t>();
  tier.changes = in.varint();
  if (!in.ok() || found != tier_version || (tier.changes % 2 == 0) != (in.left() == 0)) return corrupt_tier("tier");
  if (in.left() == 0) return tier;
  auto object = decode_descriptor(in.raw(in.left()));
  if (!object) return object.error();
  tier.object = std::move(*object);
  return tier;
}

bool is_offloaded_kind(std::string_view key) {
  return key.size() >= tenant_keyspace::prefix_bytes &&
         std::ranges::count(offloaded_kinds, key[tenant_keyspace::prefix_bytes - 1]) != 0;
}

}  // namespace waggle
