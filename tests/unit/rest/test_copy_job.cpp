#include <doctest/doctest.h>

#include "base/uuid.hpp"
#include "storage/backup/export_folder.hpp"

using namespace waggle;

TEST_CASE("a job of a whole tenant is read as it was written") {
  copy_job job;
  job.id = "7d444840-9dc0-41d1-b245-5ffdce74fad2";
  job.from.bytes = random_uuid_v4();
  job.wish = {copy_kind::files, tenant_id{}, false, export_format::fvecs, "one"};
  job.directory = "one";
  job.from_erasures = 2;
  job.started_ms = 1700000000123;
  job.ended_ms = 1700000000456;
  const auto text = encode_copy_job(job);
  const auto again = decode_copy_job(text);
  REQUIRE(again.has_value());
  CHECK(encode_copy_job(*again) == text);
  CHECK(again->wish == job.wish);
  CHECK(again->from == job.from);
  CHECK(again->from_erasures == 2);
  CHECK(again->ended_ms == job.ended_ms);
  CHECK(decode_copy_job("{}").error().code == ec::corrupt_data);
  CHECK(decode_copy_job("").error().code == ec::corrupt_data);
}

TEST_CASE("no name of an export leads out of its directory") {
  for (const char* good : {"a", "2026-01-31T120000.000Z", "A_b-c.9"}) CHECK(export_folder::is_name(good));
  for (const char* bad : {"", ".", "..", "a/b", "/a", "a\\b", ".a", "a b", "a.part", "\xc3\xa9"}) CHECK_FALSE(export_folder::is_name(bad));
  CHECK_FALSE(export_folder::is_name(std::string(101, 'a')));
  CHECK_FALSE(export_folder::is_name(std::string_view("a\0b", 3)));
}
