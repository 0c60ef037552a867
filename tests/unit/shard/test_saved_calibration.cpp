// A saved calibration is used only for the graph and the codes that it was measured on.
#include <doctest/doctest.h>

#include <string>

#include "shard_world.hpp"
#include "storage/segment/saved_calibration.hpp"

namespace waggle::test {

TEST_CASE("the golden calibration is read for its own subject only, and not when it is damaged") {
  const saved_calibration::subject subject{0, 0x11223344, 300};
  const saved_calibration saved{true, {1.5F, {150, true}, {{-0.25F, checked_graph::must_scan}}}};
  const auto golden = read_file(std::string(WAGGLE_GOLDEN) + "/graph_calibration_v2.bin");
  CHECK(saved.encode(subject) == golden);
  CHECK(saved_calibration::decode(golden, subject).value().found.like_rows.ef == 150);
  CHECK(!saved_calibration::decode(golden, {0, 1, 300}));
  CHECK(!saved_calibration::decode(golden, {0, 0x11223344, 301}));
  CHECK(!saved_calibration::decode(read_file(std::string(WAGGLE_GOLDEN) + "/graph_calibration_v1.bin"), subject));
  for (std::size_t at = 0; at < golden.size(); ++at) {
    auto damaged = golden;
    damaged[at] ^= 4;
    CHECK(!saved_calibration::decode(damaged, subject));
    CHECK(!saved_calibration::decode(golden.substr(0, at), subject));
  }
}

}  // namespace waggle::test
