#include "cluster/control/bootstrap_protocol.hpp"

#include "base/crypto.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"

namespace waggle {

// A request carries the token's SHA-256, and HMAC replaces a key of over 64 bytes by that very hash. A long secret used
// as the token would therefore give its proof key away.
std::string token_of_secret(std::string_view secret) {
  constexpr std::size_t token_characters = 48;
  return hmac_sha256_hex(secret, "cluster.join_secret").substr(0, token_characters);
}

std::optional<proven_text> answer_while_waiting(const waiting_node& self, const proven_text& request,
                                                std::string_view token) {
  const auto key = join_key(token);
  if (!constant_time_equal(prove_request(request.text, key).proof, request.proof)) return std::nullopt;
  std::string text;
  json_writer(text).begin_object().member("waiting_at", self.address).member("founder", self.founder).end_object();
  return prove_answer(std::move(text), key, request.proof);
}

std::optional<waiting_node> read_waiting_answer(const proven_text& answer, const proven_text& request,
                                                std::string_view token) {
  if (!constant_time_equal(prove_answer(answer.text, join_key(token), request.proof).proof, answer.proof))
    return std::nullopt;
  json_parser parser;
  const auto root = parser.parse(answer.text);
  if (!root) return std::nullopt;
  const auto address = (*root)["waiting_at"];
  const auto founder = (*root)["founder"];
  if (!address.is_string() || !founder.is_string()) return std::nullopt;
  return waiting_node{.address = std::string(address.as_string()), .founder = std::string(founder.as_string())};
}

}  // namespace waggle
