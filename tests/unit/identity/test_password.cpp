#include <doctest/doctest.h>

#include <filesystem>

#include "actors/identity/first_start.hpp"
#include "actors/identity/password.hpp"
#include "base/uuid.hpp"

using namespace waggle;

TEST_CASE("passwords: Argon2id, salted") {
  const auto one = hash_password("correct horse");
  const auto two = hash_password("correct horse");
  REQUIRE(one.has_value());
  REQUIRE(two.has_value());
  CHECK(one->starts_with("$argon2id$v=19$m=19456,t=2,p=1$"));
  CHECK(*one != *two);
  CHECK(password_fits("correct horse", *one));
  CHECK(password_fits("correct horse", *two));
  CHECK_FALSE(password_fits("correct horsE", *one));
  CHECK_FALSE(password_fits("", *one));
  CHECK_FALSE(password_fits("correct horse", "no hash"));
  CHECK_FALSE(password_fits("correct horse", one->substr(0, one->size() - 1)));
}

TEST_CASE("passwords: what may be used") {
  CHECK(judge_password("correct horse battery", "ann").errors.empty());
  CHECK_FALSE(judge_password("short", "ann").errors.empty());
  CHECK_FALSE(judge_password("aaaaaaaaaaaaaaaa", "ann").errors.empty());
  CHECK_FALSE(judge_password("my name is ann!", "ann").errors.empty());
  CHECK_FALSE(judge_password(std::string(300, 'a') + "bcdefgh", "ann").errors.empty());
  CHECK(judge_password("short", "").strength == 0);
  CHECK(judge_password("Tr0ub4dor&3 and more", "").label == "strong");
}

TEST_CASE("passwords: the first administrator's is one that may be used") {
  const auto directory = std::filesystem::temp_directory_path() / new_uuid_v4();
  std::filesystem::create_directories(directory);
  for (int i = 0; i < 50; ++i) {
    const auto root = choose_root("e", "", directory);  // a name that most random passwords contain
    REQUIRE(root.has_value());
    CHECK(judge_password(root->password, "e").errors.empty());
  }
  std::filesystem::remove_all(directory);
}
