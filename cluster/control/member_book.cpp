#include "cluster/control/member_book.hpp"

#include <algorithm>
#include <charconv>

#include "base/json.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
bool read_number(std::string_view text, auto& out) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc{} && end == text.data() + text.size();
}
}  // namespace

std::string encode_member(const cluster_member& m) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("name", m.name).member("address", m.address).member("version", m.version).member("certificate", m.certificate)
      .member("joined_ms", m.joined_ms).member("removed", m.removed).member("draining", m.draining).member("speaks", m.speaks);
  if (m.doubt_us > 0) w.member("doubt_us", m.doubt_us);
  if (!m.zone.empty()) w.member("zone", m.zone);
  w.end_object();
  return out;
}

result<cluster_member> decode_member(std::string_view key, std::string_view value) {
  json_parser parser;
  const auto root = parser.parse(value);
  if (!root) return failure(ec::corrupt_data);
  cluster_member m;
  const auto text = [&](std::string_view name, std::string& to) {
    const auto v = (*root)[name];
    if (v.is_string()) to = v.as_string();
    return v.is_string();
  };
  if (!read_number(key, m.id) || !text("name", m.name) || !text("address", m.address) || !text("version", m.version) ||
      !(*root)["joined_ms"].get_int64(m.joined_ms) || !(*root)["removed"].is_bool())
    return failure(ec::corrupt_data);
  m.removed = (*root)["removed"].as_bool();
  m.draining = (*root)["draining"].is_bool() && (*root)["draining"].as_bool();  // an early version did not say
  text("certificate", m.certificate);
  text("zone", m.zone);
  if (std::uint64_t speaks = 0; (*root)["speaks"].get_uint64(speaks)) m.speaks = static_cast<std::uint32_t>(speaks);
  if (std::int64_t doubt_us = 0; (*root)["doubt_us"].get_int64(doubt_us)) m.doubt_us = doubt_us;
  return m;
}

put_record_op put_member(const cluster_member& m, std::uint64_t if_version) {
  return {std::string(members_space), std::to_string(m.id), encode_member(m), if_version};
}

void member_book::hear_of(const std::vector<peer_address>& peers) {
  const std::lock_guard guard(lock_);
  for (const auto& p : peers) {
    auto& known = members_[p.member];
    if (known.version > 0) continue;
    known.member = {.id = p.member, .name = "", .address = p.address, .version = "", .certificate = p.certificate};
    known.digest = digest_of_certificate(p.certificate);
  }
}

void member_book::found_at(std::uint64_t id, const std::string& address) {
  const std::lock_guard guard(lock_);
  if (const auto known = members_.find(id); known != members_.end()) known->second.member.address = address;
}

void member_book::take(const std::vector<record_change>& changes) {
  const std::lock_guard guard(lock_);
  for (const auto& c : changes) {
    if (c.space == members_space && c.value) {
      auto member = decode_member(c.key, *c.value);
      const auto held = member ? members_.find(member->id) : members_.end();
      if (held != members_.end() && held->second.version > c.version) continue;  // read from the store while it changed
      if (member)
        members_.insert_or_assign(member->id, entry{*member, c.version, digest_of_certificate(member->certificate)});
      else
        log_event(log_level::error, "cluster", "the record of a node can't be read", {{"member", c.key}});
    } else if (c.space == join_tokens_space) {
      // "{expires_ms} {key}"; a used one is "0"
      const auto space = c.value ? c.value->find(' ') : std::string::npos;
      token t{0, space == std::string::npos ? "" : c.value->substr(space + 1), c.version};
      if (!t.key.empty() && read_number(std::string_view(*c.value).substr(0, space), t.expires_ms))
        tokens_.insert_or_assign(c.key, t);
      else
        tokens_.erase(c.key);
    }
  }
}

std::optional<member_book::entry> member_book::find(std::uint64_t id) const {
  const std::lock_guard guard(lock_);
  const auto it = members_.find(id);
  return it == members_.end() ? std::nullopt : std::optional(it->second);
}

std::uint64_t member_book::first_below(std::uint32_t speaks) const {
  const std::lock_guard guard(lock_);
  for (const auto& [id, known] : members_)
    if (!known.member.removed && known.member.speaks < speaks) return id;
  return 0;
}

std::vector<cluster_member> member_book::all() const {
  const std::lock_guard guard(lock_);
  std::vector<cluster_member> list;
  for (const auto& [id, known] : members_) list.push_back(known.member);
  return list;
}

bool member_book::has_certificate(std::string_view digest) const {
  const std::lock_guard guard(lock_);
  return std::any_of(members_.begin(), members_.end(), [digest](const auto& m) {
    return !digest.empty() && !m.second.member.removed && m.second.digest == digest;
  });
}

std::vector<std::string> member_book::open_tokens() const {
  const std::lock_guard guard(lock_);
  std::vector<std::string> list;
  for (const auto& [hash, token] : tokens_) list.push_back(hash);
  return list;
}

std::optional<member_book::token> member_book::find_token(const std::string& hash) const {
  const std::lock_guard guard(lock_);
  const auto it = tokens_.find(hash);
  return it == tokens_.end() ? std::nullopt : std::optional(it->second);
}

}  // namespace waggle
