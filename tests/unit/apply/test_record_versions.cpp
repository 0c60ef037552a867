// The entry decides in which version apply writes a record.
#include <fstream>
#include <sstream>

#include "machine_world.hpp"
#include "storage/format_gate.hpp"

namespace record_versions_test {

using namespace apply_test;

std::string golden_record(const std::string& name) {
  std::ostringstream file;
  file << std::ifstream(WAGGLE_GOLDEN_DIR "/" + name, std::ios::binary).rdbuf();
  return file.str();
}

std::string encoded_before_finalization(const log_entry& e) {
  const auto active = format_gate::active_version().exchange(format_gate::release_0_3);
  auto bytes = encode_entry(e);
  format_gate::active_version() = active;
  return bytes;
}

/// Of the records of tenant 1 and its first collection.
std::pair<int, int> stored_versions(machine_world& w) {
  const auto version_at = [&w](const std::string& key) {
    std::string bytes;
    REQUIRE(w.kv().get(kv_family::meta, key, bytes).value());
    return bytes.front();
  };
  const auto keys = tenant_keyspace::of_verified_owner(owner(1));
  return {version_at(keys.tenant_record()), version_at(keys.collection_record(collection_id(1)))};
}

TEST_CASE("record versions: only an entry from after finalization makes a record unreadable for release 0.3.0") {
  collection_config config;
  config.name = "docs";
  config.dimension = 2;
  const auto set_ttl = entry(owner(1), collection_id(1), set_ttl_op{60});
  const count_reads_op read{{{.tenant = owner(1), .requests = 1}}};
  const std::vector<committed_entry> log{
      {log_index(1), encoded_before_finalization(entry(owner(1), {}, create_collection_op{config}))},
      {log_index(2), encode_entry(entry({}, {}, read))},
      // Its proposer has not heard of the finalization yet.
      {log_index(3), encoded_before_finalization(set_ttl)},
      {log_index(4), encode_entry(entry(owner(1), collection_id(1), set_ttl_op{90}))}};
  const std::vector<std::pair<int, int>> expected{{3, 2}, {12, 2}, {4, 3}, {12, 7}};
  for (const bool apart : {false, true}) {
    machine_world singly(apart);
    std::vector<committed_entry> so_far;
    for (const auto& next : log) {
      machine_world at_once(apart);
      so_far.push_back(next);
      REQUIRE(at_once.machine().apply(so_far).has_value());
      REQUIRE(singly.machine().apply({next}).has_value());
      CHECK(stored_versions(at_once) == expected[so_far.size() - 1]);
      CHECK(stored_versions(singly) == expected[so_far.size() - 1]);
    }
  }
}

TEST_CASE("record versions: an entry is version 12, or before finalization 10 with its prefixes") {
  auto e = entry(owner(1), collection_id(7), set_ttl_op{60});
  const auto check = [&e](int version) {
    const auto old = encoded_before_finalization(e);
    CHECK(old.front() == version);
    CHECK(encode_entry(e).front() == 12);
    CHECK(encode_entry(decode_entry(old).value()) == encode_entry(e));
  };
  check(10);
  e.retention = {600, 70'000};
  check(8);
  e.embedded = {7, 0, 300};
  check(9);
  CHECK(encode_entry(e) == encode_entry(decode_entry(golden_record("log_entry_v11.bin")).value()));
  CHECK(decode_entry(golden_record("log_entry_v11.bin")).value().in_current_format);
  e.limits.collection_points = 300;
  CHECK(encode_entry(e) == golden_record("log_entry_v12.bin"));
  CHECK(decode_entry(golden_record("log_entry_v12.bin")).value().limits == e.limits);
  CHECK(encoded_before_finalization(decode_entry(golden_record("log_entry_v10.bin")).value()) ==
        golden_record("log_entry_v10.bin"));
}

TEST_CASE("record versions: tenant 12 and collection 7 hold all that the older versions do") {
  const auto check = [](const std::string& name, auto record, auto encode, auto decode) {
    const auto bytes = golden_record(name);
    const auto old = encode(record);
    record.in_current_format = true;
    CHECK(encode(record) == bytes);
    auto back = decode(bytes).value();
    CHECK(encode(back) == bytes);
    back.in_current_format = false;
    CHECK(encode(back) == old);
    for (std::size_t size = 0; size < bytes.size(); ++size) CHECK(decode(bytes.substr(0, size)).has_error());
  };
  auto tenant = decode_tenant(golden_record("tenant_v8.bin")).value().record;
  tenant.objects = decode_tenant(golden_record("offload_tenant_v10.bin")).value().record.objects;
  auto of_version_11 = decode_tenant(golden_record("tenant_v11.bin")).value().record;
  CHECK(of_version_11.in_current_format);
  of_version_11.in_current_format = false;
  CHECK(encode_tenant(of_version_11) == encode_tenant(tenant));
  tenant.limits.collection_points = 300;
  check("tenant_v12.bin", tenant, encode_tenant, [](std::string_view bytes) -> result<tenant_record> {
    const auto found = decode_tenant(bytes);
    if (!found) return found.error();
    return found->record;
  });
  auto collection = decode_collection(golden_record("collection_v5.bin")).value();
  collection.tier_changes = 3;
  check("collection_v7_task.bin", collection, encode_collection, decode_collection);
  collection = decode_collection(golden_record("collection_v4.bin")).value();
  check("collection_v7_distributed.bin", collection, encode_collection, decode_collection);
}

}  // namespace record_versions_test
