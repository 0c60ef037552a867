// The formats of offloaded collections (docs/internals/formats/offload.md).
#include <doctest/doctest.h>

#include <cstdlib>

#include "paged_world.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/tier_record.hpp"
#include "storage/offload/object_index.hpp"
#include "storage/segment/byte_source.hpp"
#include "storage/segment/paged_copy.hpp"

namespace waggle::test {
namespace {

void check_golden(const std::string& name, const auto& value, auto encode, auto decode) {
  CAPTURE(name);
  const auto path = std::string(WAGGLE_GOLDEN) + "/" + name;
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) write_file(path, encode(value));
  const auto bytes = read_file(path);
  CHECK(encode(value) == bytes);
  CHECK(encode(decode(bytes).value()) == bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size) CHECK_FALSE(decode(bytes.substr(0, size)).has_value());
}

/// Counts the bytes that are read beside `expected`.
struct counting_source final : byte_source {
  std::uint64_t size() const override { return bytes.size(); }
  bool read(std::span<const file_range> ranges) const override {
    for (const auto& range : ranges) {
      bytes.copy(range.to.data(), range.to.size(), range.offset);
      const auto covers = [&range](const file_extent& one) {
        return one.offset <= range.offset && range.offset + range.to.size() <= one.offset + one.size;
      };
      if (std::ranges::none_of(expected, covers)) unexpected += range.to.size();
    }
    return true;
  }

  std::string bytes;
  std::vector<file_extent> expected;
  mutable std::uint64_t unexpected = 0;
};

TEST_CASE("the formats of offloading match their golden files, and no prefix of them decodes") {
  object_id id;
  id.bytes.fill(7);
  const object_descriptor object{id, std::string(32, 'k'), 100'000, 300};
  check_golden("offload_descriptor_v1.bin", object, encode_descriptor, decode_descriptor);

  object_index index{metric::dot, 8, datatype::float16, 12345, {}};
  index.shards.push_back({seq_no(900),
                          {{{"a.segment", {seq_no(1), seq_no(800)}}, 99'700, {{0, 500}, {90'000, 9'700}}}},
                          {seq_no(3), seq_no(400)},
                          {{seq_no(5), 1'700'000'000'000}},
                          {{"Pid", "record"}}});
  check_golden("offload_index_v1.bin", index, encode_object_index, decode_object_index);

  collection_record collection;
  collection.owner = key_of(1).owner;
  collection.id = collection_id(3);
  collection.config.name = "docs";
  collection.config.dimension = 8;
  collection.tier_changes = 3;
  check_golden("offload_collection_v6.bin", collection, encode_collection, decode_collection);

  tenant_record tenant;
  tenant.objects.push_back({id, collection_id(3), object_state::history, 1'700'000'000'000, 100'400, 800, 95'000});
  const auto decode_record = [](std::string_view bytes) -> result<tenant_record> {
    auto found = decode_tenant(bytes);
    if (!found) return found.error();
    return found->record;
  };
  check_golden("offload_tenant_v10.bin", tenant, encode_tenant, decode_record);
}

TEST_CASE("a copy with a trailer is the file that a build on disk writes, and opens from its extents") {
  const disk_world world;
  const std::vector<declared_index> indexes{{"n"}};
  paged_sample sample(metric::cosine, 128, 2000, encoding::binary);
  sample.plan.payload_indexes = indexes;
  sample.write(world.path + ".paged");
  sample.plan.paged_as.reset();
  sample.write(world.path);
  CHECK(extents_read_by_opening(file_reader::open(world.path).value()).value().empty());
  const auto mapped = open_segment(world.path, sample.plan.key, metric::cosine, 128).value();
  REQUIRE(write_paged_copy(*mapped, world.path + ".copy", indexes, not_cancelled).has_value());

  const auto source = std::make_shared<counting_source>();
  source->bytes = read_file(world.path + ".copy");
  CHECK((source->bytes == read_file(world.path + ".paged")));
  source->expected = extents_read_by_opening(file_reader::open(world.path + ".copy").value()).value();
  const auto file = open_segment_file(source, "copy", world.cache).value();
  const auto paged = open_segment(file, sample.plan.key, metric::cosine, 128, encoding::none, {}).value();
  CHECK(source->unexpected <= 2 * 4096);  // the blocks at the edges of the postings
  CHECK(sample.has_rows_of(*paged));
  CHECK(source->unexpected > source->bytes.size() / 2);
}

}  // namespace
}  // namespace waggle::test
