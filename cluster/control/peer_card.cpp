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
#include "storage/kv/directory.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/secret_file.hpp"

namespace waggle {
namespace {
constexpr std::string_view file_name = "peer.json";
constexpr std::uint64_t groups_max = 1024;

failure unusable(const std::filesystem::path& file, std::string_view why) {
  failure f(ec::io_error, file.string() + " " + std::string(why));
  f.log_text = f.message;
  return f;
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
  w.member("groups", card.groups.count);
  if (card.groups.skips_control) w.member("skips_group_0", true);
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
    const auto skips = (*root)["skips_group_0"];
    card.groups = {static_cast<std::uint32_t>(groups), skips.is_bool() && skips.as_bool()};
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
  const bool sealed = secret_file::is_encrypted(text);
  const auto plaintext = secret_file::decrypt(path, text);
  if (!plaintext) return plaintext.error();
  auto card = read_card(*plaintext);
  if (!card) return unusable(path, "is damaged, or was written by a version without node keys; see `wagglectl recover`");
  // Written before this node's data was encrypted.
  if (guard && !sealed)
    if (auto kept = save_card(node_directory, *card); !kept) return kept.error();
  return std::optional(std::move(*card));
}

result<void> save_card(const std::filesystem::path& node_directory, const peer_card& card) {
  // The card has the node's private key, which opens the whole cluster.
  const auto text = secret_file::encrypt(node_directory / file_name, write_card(card));
  if (!text) return text.error();
  drop_identity_copy(node_directory / file_name);
  return write_file(node_directory / file_name, *text + "\n");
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
  return sync_directory(path.parent_path());
}

}  // namespace waggle
