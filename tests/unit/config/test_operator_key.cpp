// The key that wraps a node's data keys: which settings name it, and what is one.
#include <doctest/doctest.h>

#include "config/operator_key.hpp"
#include "config_support.hpp"

using namespace waggle;
using namespace waggle::test;

TEST_CASE("encryption needs a key, one way to get it, and files for each tenant") {
  loader l;
  CHECK(has(l.problems("tenancy: {encryption: {enabled: true}}\nhub: {tenant_isolation: storage}"), "needs tenancy.encryption.key_file"));
  CHECK(has(l.problems("tenancy: {encryption: {enabled: true, key_file: /k}}"), "needs hub.tenant_isolation: storage"));
  const std::string of_several = "cluster: {listen: \"127.0.0.1:15003\"}\ntenancy: {encryption: {enabled: true, key_file: /k}}\n";
  CHECK(l.loads(of_several));
  CHECK(has(l.problems(of_several + "backup: {shared: true}"), "each node has its own keys"));
  CHECK(has(l.problems("tenancy: {encryption: {key_command: cat, key_file: /k}}"), "can't be combined with tenancy.encryption.key_file"));
  for (const char* key : {"key_file: /k", "key_command: cat"})
    CHECK(l.loads("hub: {tenant_isolation: storage}\ntenancy: {encryption: {enabled: true, " + std::string(key) + "}}"));
}

TEST_CASE("an operator's key is 32 bytes from a file of one's own, or from a command") {
  const scratch dir;
  const auto path = dir.path("key");
  const std::string digits = "000102030405060708090a0b0c0d0e0f101112131415161718191A1B1C1D1E1F";
  std::string bytes;
  for (char c = 0; c < 32; ++c) bytes += c;
  for (const auto& text : {digits + "\n", std::string("AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=")}) {
    dir.write("key", text);
    CHECK(read_operator_key(path, "").value() == bytes);
    CHECK(read_operator_key("", "cat " + path).value() == bytes);
  }
  for (const auto& text : {digits.substr(2), digits + "00", std::string("AAEC"), "g" + digits.substr(1), std::string()}) {
    dir.write("key", text);
    CHECK_FALSE(read_operator_key(path, "").has_value());
    CHECK_FALSE(read_operator_key("", "cat " + path).has_value());
  }
  dir.write("key", digits, 0640);
  CHECK(read_operator_key(path, "").error().message.find("chmod 600") != std::string::npos);
  CHECK_FALSE(read_operator_key(dir.path("none"), "").has_value());
  CHECK_FALSE(read_operator_key("", "echo " + digits + "; exit 1").has_value());
  CHECK(read_operator_key("", "echo " + digits + "; exec >&-; sleep 0.1").value() == bytes);
  CHECK_FALSE(read_operator_key("", "yes " + digits).has_value());
}
