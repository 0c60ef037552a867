#include "storage/apply/deleted_collection.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/archived_shard.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t deleted_collection_version = 1;
}  // namespace

std::string deleted_collection_key(const tenant_id& owner, collection_id id) {
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  return keys.range({}, {}, deleted_collection_kind, tenant_keyspace::be64(id.value)).first;
}

std::string encode_deleted_collection(const deleted_collection& one) {
  std::string out;
  byte_writer w(out);
  w.fixed(deleted_collection_version);
  w.varint(one.position);
  w.fixed(one.deleted_ms);
  w.fixed(one.purge_ms);
  w.varint(one.points);
  w.varint(one.bytes);
  w.text(encode_collection(one.record));
  return out;
}

result<deleted_collection> decode_deleted_collection(std::string_view bytes) {
  byte_reader r(bytes);
  const auto version = r.fixed<std::uint8_t>();
  deleted_collection one;
  one.position = r.varint();
  one.deleted_ms = r.fixed<std::int64_t>();
  one.purge_ms = r.fixed<std::int64_t>();
  one.points = r.varint();
  one.bytes = r.varint();
  const auto stored = r.text();
  if (version != deleted_collection_version || !r.done()) {
    failure damaged(ec::corrupt_data);
    damaged.log_text = "the record of a deleted collection can't be read";
    return damaged;
  }
  auto record = decode_collection(stored);
  if (!record) return record.error();
  one.record = std::move(*record);
  return one;
}

failure no_deleted_collection(const std::string& name, collection_id id) {
  const auto with_id = id == collection_id{} ? "" : " with id " + to_string(id);
  return {ec::collection_not_found,
          "There is no deleted collection '" + name + "'" + with_id + "; it was purged or restored, or never deleted"};
}

result<std::vector<deleted_collection>> deleted_collections_of(const write_overlay& store, const tenant_id& owner) {
  result<std::vector<deleted_collection>> all = std::vector<deleted_collection>();
  const auto take = [&all](std::string_view, std::string_view value) {
    auto one = decode_deleted_collection(value);
    if (!one) all = one.error();
    if (all) all->push_back(std::move(*one));
  };
  const auto [begin, end] = tenant_keyspace::of_verified_owner(owner).range({}, {}, deleted_collection_kind);
  if (const auto scanned = store.scan(kv_family::meta, begin, end, take); !scanned) return scanned.error();
  if (all) std::ranges::sort(*all, {}, &deleted_collection::position);
  return all;
}

result<std::optional<deleted_collection>> find_deleted_collection(const write_overlay& store, const tenant_id& owner,
                                                                  collection_id id) {
  const auto bytes = store.get(kv_family::meta, deleted_collection_key(owner, id));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<deleted_collection>();
  auto one = decode_deleted_collection(**bytes);
  if (!one) return one.error();
  return std::optional(std::move(*one));
}

}  // namespace waggle
