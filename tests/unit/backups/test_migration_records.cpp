#include <doctest/doctest.h>

#include <fstream>
#include <string>

#include "storage/backup/migration_plan.hpp"

TEST_CASE("migration records: version 2 matches its golden file, and version 1 has no write mark") {
  std::ifstream golden(WAGGLE_GOLDEN_DIR "/migration_move_v2.json");
  std::string text;
  std::getline(golden, text);
  const auto move = waggle::decode_move(text);
  REQUIRE(move.has_value());
  CHECK(move->write_mark.value_or(0) == 1400);
  CHECK(waggle::encode_move(*move) == text);

  const std::string added = R"("write_mark":1400,)";
  text.erase(text.find(added), added.size());
  const auto earlier = waggle::decode_move(text);
  REQUIRE(earlier.has_value());
  CHECK(!earlier->write_mark.has_value());
  CHECK(waggle::encode_move(*earlier) == text);
}
