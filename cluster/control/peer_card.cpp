#include "cluster/control/peer_card.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>

#include "base/crypto.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"
#include "cluster/control/identity_copies.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
constexpr std::string_view file_name = "peer.json";
constexpr std::uint64_t groups_max = 1024;

failure unusable(const std::filesystem::path& file, std::string_view why) {
  failure f(ec::io_error, file.string() + " " + std::string(why));
  f.log_text = f.message;
  return f;
}

// The card has the node's private key, which opens the whole cluster: an encrypted node has it under its data key.
constexpr std::string_view sealed_mark = "sealed ";
result<secret_key> key_of_card(const file_guard& guard) {
  const auto key = guard.keys->key_of({});
  return key ? result<secret_key>(key->derive("card of a node")) : key;
}
}  // namespace

result<peer_card> first_card(std::uint64_t member) {
  peer_card card;
  card.member = member;
  auto key = new_peer_key();
  if (!key) return key.error();
  card.identity.key = std::move(*key);
  const auto open = public_key_of(card.identity.key);
  auto own = open ? vouch(card.identity, card.member, *open) : result<std::string>(open.error());
  if (!own) return own.error();
  card.identity.certificates = std::move(*own);
  return card;
}

std::string write_card(const peer_card& card) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("member", card.member).member("key", card.identity.key).member("certificates", card.identity.certificates);
  w.member("groups", card.groups);
  w.key("peers").begin_array();
  for (const auto& p : card.peers)
    w.begin_object().member("member", p.member).member("address", p.address).member("certificate", p.certificate).end_object();
  w.end_array().end_object();
  return out;
}

result<peer_card> read_card(std::string_view text) {
  json_parser parser;
  const auto root = parser.parse(text);
  if (!root) return root.error();
  peer_card card;
  const auto peers = (*root)["peers"], key = (*root)["key"], certificates = (*root)["certificates"];
  if (!(*root)["member"].get_uint64(card.member) || card.member == 0 || !key.is_string() || !certificates.is_string() || !peers.is_array())
    return failure(ec::corrupt_data);
  if (std::uint64_t groups = 1; (*root)["groups"].get_uint64(groups)) {  // an early version had one, and did not say so
    if (groups == 0 || groups > groups_max) return failure(ec::corrupt_data);
    card.groups = static_cast<std::uint32_t>(groups);
  }
  card.identity = {std::string(key.as_string()), std::string(certificates.as_string())};
  for (const auto element : peers.as_array()) {
    const json_value one(element);
    peer_address peer;
    if (!one["member"].get_uint64(peer.member) || !one["address"].is_string() || !one["certificate"].is_string())
      return failure(ec::corrupt_data);
    peer.address = one["address"].as_string();
    peer.certificate = one["certificate"].as_string();
    card.peers.push_back(std::move(peer));
  }
  return card;
}

result<std::optional<peer_card>> load_card(const std::filesystem::path& node_directory) {
  const auto path = node_directory / file_name;
  std::ifstream in(path);
  if (!in) return std::optional<peer_card>();
  std::ostringstream read;
  read << in.rdbuf();
  auto text = std::move(read).str();
  const auto guard = guard_of(node_directory);
  const bool sealed = text.starts_with(sealed_mark);
  if (sealed) {
    if (!guard) return unusable(path, "is encrypted; configure its master key in tenancy.encryption");
    const auto key = key_of_card(*guard);
    if (!key) return key.error();
    const auto bytes = base64url_decode(std::string_view(text).substr(sealed_mark.size(), text.find('\n') - sealed_mark.size()));
    auto opened = bytes ? unseal(key->bytes(), *bytes, file_name) : std::nullopt;
    if (!opened) return unusable(path, "is damaged, or belongs to another node");
    text = std::move(*opened);
  }
  auto card = read_card(text);
  if (!card) return unusable(path, "is damaged, or was written by a version without node keys; see `wagglectl recover`");
  // Written before this node's data was encrypted.
  if (guard && !sealed)
    if (auto kept = save_card(node_directory, *card); !kept) return kept.error();
  return std::optional(std::move(*card));
}

result<void> save_card(const std::filesystem::path& node_directory, const peer_card& card) {
  auto text = write_card(card);
  if (const auto guard = guard_of(node_directory)) {
    const auto key = key_of_card(*guard);
    if (!key) return key.error();
    text = std::string(sealed_mark) + base64url_encode(seal(key->bytes(), text, file_name));
  }
  drop_identity_copy(node_directory / file_name);
  return write_file(node_directory / file_name, text + "\n");
}

result<void> write_file(const std::filesystem::path& path, const std::string& text) {
  auto fresh = path;
  fresh += ".new";
  const int file = ::open(fresh.c_str(), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, 0600);
  if (file < 0) return unusable(fresh, "can't be written: " + std::string(std::strerror(errno)));
  const bool written = ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size()) && ::fsync(file) == 0;
  ::close(file);
  std::error_code failed;
  if (written) std::filesystem::rename(fresh, path, failed);
  if (!written || failed) return unusable(path, "can't be written");
  return {};
}

}  // namespace waggle
