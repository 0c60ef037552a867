#include "cluster/control/join_protocol.hpp"

#include "base/crypto.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {
/// False when it is missing or no string.
bool read_text(json_value root, std::string_view name, std::string& to) {
  const auto v = root[name];
  if (v.is_string()) to = v.as_string();
  return v.is_string();
}
}  // namespace

std::string join_key(std::string_view token) { return hmac_sha256_hex(token, "join"); }

proven_text prove_request(std::string text, std::string_view key) {
  auto proof = hmac_sha256_hex(key, "request\n" + text);
  return {std::move(text), std::move(proof)};
}

proven_text prove_answer(std::string text, std::string_view key, std::string_view proof_of_request) {
  auto proof = hmac_sha256_hex(key, std::string("answer\n").append(proof_of_request).append("\n").append(text));
  return {std::move(text), std::move(proof)};
}

std::string write_join_request(const join_request& r) {
  std::string out;
  json_writer(out)
      .begin_object()
      .member("token_digest", r.token_digest)
      .member("name", r.name)
      .member("address", r.address)
      .member("version", r.version)
      .member("public_key", r.public_key)
      .member("shown", r.shown)
      .member("speaks", r.speaks)
      .end_object();
  return out;
}

result<join_request> read_join_request(std::string_view body) {
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return root.error();
  join_request r;
  for (const auto& [name, to] :
       {std::pair("token_digest", &r.token_digest), std::pair("name", &r.name), std::pair("address", &r.address),
        std::pair("version", &r.version), std::pair("public_key", &r.public_key), std::pair("shown", &r.shown)})
    if (!read_text(*root, name, *to)) return failure::validation(name, "must be a string");
  if (std::uint64_t speaks = 0; (*root)["speaks"].get_uint64(speaks)) r.speaks = static_cast<std::uint32_t>(speaks);
  if (r.address.empty()) return failure::validation("address", "must say where the node can be reached");
  return r;
}

std::string write_join_answer(const join_answer& a) {
  std::string out;
  json_writer(out)
      .begin_object()
      .member_raw("card", write_card(a.card))
      .member("cluster_id", a.cluster_id)
      .member("jwt_secret", a.jwt_secret)
      .member("finalized", a.finalized)
      .end_object();
  return out;
}

result<join_answer> read_join_answer(std::string_view body) {
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return root.error();
  auto card = read_card((*root)["card"].to_text());
  if (!card) return card.error();
  join_answer a{std::move(*card), {}, {}};
  if (const auto finalized = (*root)["finalized"]; finalized.is_bool()) a.finalized = finalized.as_bool();
  if (!read_text(*root, "cluster_id", a.cluster_id) || !read_text(*root, "jwt_secret", a.jwt_secret))
    return failure(ec::corrupt_data);
  return a;
}

failure refusal_of(int status, std::string_view body) {
  json_parser parser;
  std::string why = "status " + std::to_string(status);
  if (const auto root = parser.parse(body)) static_cast<void>(read_text(*root, "message", why));
  return failure(status == 403 ? ec::forbidden : ec::not_ready, std::move(why));
}

}  // namespace waggle
