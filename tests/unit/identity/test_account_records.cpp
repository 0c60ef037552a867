// The scope in the records of keys and users.
#include <doctest/doctest.h>

#include <fstream>

#include "actors/identity/identity_records.hpp"

using namespace waggle;

TEST_CASE("identity records: version 2 matches its golden file") {
  std::ifstream golden(WAGGLE_GOLDEN_DIR "/identity_records_v2.jsonl");
  std::string key_text, user_text;
  std::getline(std::getline(golden, key_text), user_text);
  CHECK(decode_key(key_text).value().scope == account_scope::node_operator);
  CHECK(decode_user(user_text).value().scope == account_scope::tenant);
  CHECK(encode_key(decode_key(key_text).value()) == key_text);
  CHECK(encode_user(decode_user(user_text).value()) == user_text);
}

TEST_CASE("identity records: only version 1 may omit the scope") {
  const std::string start = R"({"user_id":"u","password":"hash","roles":[])";
  CHECK(decode_user(start + "}").value().scope == account_scope::unconfirmed);
  CHECK_FALSE(decode_user(start + R"(,"version":2})").has_value());
  CHECK_FALSE(decode_user(start + R"(,"version":2,"scope":"all"})").has_value());
}
