// The formats that hold named vectors: golden files, and damaged copies of them.
#include <doctest/doctest.h>

#include <cstdlib>

#include "shard_world.hpp"
#include "storage/apply/records.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"
#include "storage/segment/segment.hpp"
#include "storage/shard/spill.hpp"
#include "storage/vector_codec.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {

std::string checked_golden(const std::string& name, const std::string& bytes) {
  const auto path = WAGGLE_GOLDEN "/" + name;
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) write_file(path, bytes);
  CHECK(bytes == read_file(path));
  return read_file(path);
}

// Never change what these two make: golden files hold its bytes.
point point_with_all_kinds() {
  point p{point_id::from_integer(7), {3, 4}, R"({"a":1})", {}};
  p.named = {{"bytes", {vector_kind::dense, metric::manhattan, datatype::uint8, 3}, {0, 7, 255}, {}},
             {"tokens", {vector_kind::multi, metric::cosine, datatype::float16, 2}, {0.5F, -2, 65504, 0x1p-24F}, {}},
             {"words", {vector_kind::sparse}, {1.5F, 2}, {4, 4'000'000'000}}};
  return p;
}

collection_config config_with_all_kinds() {
  collection_config config;
  config.name = "docs";
  config.dimension = 2;
  config.vectors.default_optional = true;
  for (const auto& v : point_with_all_kinds().named)
    config.vectors.named.push_back({v.name, v.layout, {}, "none", v.layout.kind == vector_kind::sparse});
  return config;
}

}  // namespace

TEST_CASE("log entry: version 5 has named vectors, schemas and conditional upserts") {
  const auto p = point_with_all_kinds();
  const auto config = config_with_all_kinds();
  log_entry entry;
  entry.parts.push_back(
      {shard_id{},
       {create_collection_op{config}, upsert_points_op{{p}}, update_point_op{"7", {}, {}, 0, p.named, {"old"}, p},
        change_vectors_op{config.vectors.named, {"old"}, true}}});
  const auto read = decode_entry(read_file(WAGGLE_GOLDEN "/log_entry_v5.bin")).value();
  CHECK(encode_entry(read) == encode_entry(entry));
  CHECK(std::get<create_collection_op>(read.parts[0].ops[0]).config == config);
  CHECK(std::get<update_point_op>(read.parts[0].ops[2]).replacement.value().named == p.named);
}

TEST_CASE("point record: version 3 has named vectors, and no part of one is taken for a point") {
  auto p = point_with_all_kinds();
  p.stored_as = datatype::float16;
  const auto golden = checked_golden("point_v3.bin", encode_point(seq_no(9), p));
  const auto read = decode_point("7", golden).value().data;
  CHECK(read.named == p.named);
  CHECK(read.vector == p.vector);
  CHECK(logical_bytes(read) == 1 + 7 + 2 * 2 + (5 + 3) + (6 + 4 * 2) + (5 + 2 * 8));
  CHECK_FALSE(has_ended(golden, 1));
  for (std::size_t size = 0; size < golden.size(); ++size) CHECK(decode_point("7", golden.substr(0, size)).has_error());
}

TEST_CASE("segment: version 2 has a container for each vector space, and every byte is checked") {
  const scratch_directory directory;
  shard_config config;
  config.dimension = 2;
  config.directory = directory.path();
  std::vector<row> rows{{seq_no(1), point_with_all_kinds()}, {seq_no(3), point_with_all_kinds()}};
  rows[1].data.vector.clear();
  rows[1].data.named.resize(1);
  const auto path = directory.path() + "/" + write_spill(config, {seq_no(1), seq_no(3)}, rows).value().file;
  const auto golden = checked_golden("segment_v2.bin", read_file(path));
  const auto open = [&](const std::string& bytes) {
    write_file(path, bytes);
    return open_segment(path, config.key, config.measure, 2);
  };
  {
    const auto file = open(golden).value();
    CHECK(file->spaces().size() == 4);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      CHECK(file->row(i).vectors.copy_named() == rows[i].data.named);
      CHECK(std::ranges::equal(file->row(i).vector, rows[i].data.vector));
    }
  }
  std::string complaints;
  for (std::size_t at = 0; at < golden.size(); ++at) {
    auto damaged = golden;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x10);
    const auto refused = open(damaged);
    REQUIRE(refused.has_error());
    complaints += refused.error().log_text;
    CHECK(open(golden.substr(0, at)).has_error());
  }
  for (auto kind = static_cast<std::uint32_t>(section::space); kind <= section_kinds; ++kind)
    CHECK(complaints.find(name_of(static_cast<section>(kind))) != std::string::npos);
  CHECK(open(golden + '\0').has_error());
}

TEST_CASE("float16 rounds to the nearest, ties to even, and saturates") {
  std::vector<float> values{1 + 0x1p-11F, 1 + 0x3p-11F, 0x1p-25F, 0x3p-25F, -0.1F, 1e9F};
  vector_codec::round_to(datatype::float16, values);
  CHECK(values == std::vector<float>{1, 1 + 0x1p-9F, 0, 0x1p-23F, -0.0999755859375F, 65504});
}
