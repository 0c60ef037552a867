#include "actors/protocol/peer_wire.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "storage/apply/records.hpp"
#include "storage/format_gate.hpp"

namespace waggle::peer_wire {
namespace {
constexpr std::uint8_t version = 2;  ///< 1: without groups
constexpr std::uint8_t proposal_reply_version = 4;

failure unreadable() { return failure(ec::corrupt_data); }

constexpr char reason_version = 5;

/// What precedes a refusal that has a reason.
std::string reason_prefix(const result<write_outcome>& outcome) {
  const auto reason = outcome ? outcome->reason : outcome.error().reason;
  if (reason == failure_reason::none || !format_gate::allows(format_gate::release_0_4)) return {};
  return {reason_version, static_cast<char>(reason)};
}

void write_quota(byte_writer& w, const write_outcome& outcome) {
  const auto& q = *outcome.quota;
  w.fixed(static_cast<std::uint8_t>(q.type));
  for (const auto n : {q.limit, q.used, q.requested, q.bytes_limit, q.bytes_used, q.bytes_requested}) w.varint(n);
  w.varint(static_cast<std::uint64_t>(q.resets_at_ms));
  for (const bool flag : {q.entitlement_expired, q.leased}) w.fixed(static_cast<std::uint8_t>(flag));
}

/// False for an unknown quota.
bool read_quota(byte_reader& r, write_outcome& outcome) {
  auto& q = outcome.quota.emplace();
  q.type = static_cast<quota_type>(r.fixed<std::uint8_t>());
  for (auto* to : {&q.limit, &q.used, &q.requested, &q.bytes_limit, &q.bytes_used, &q.bytes_requested}) *to = r.varint();
  q.resets_at_ms = static_cast<std::int64_t>(r.varint());
  for (auto* to : {&q.entitlement_expired, &q.leased}) *to = r.fixed<std::uint8_t>() != 0;
  return q.type <= quota_type::graph_storage;
}

result<write_outcome> read_proposal_reply(byte_reader& r) {
  auto known = decode_outcome(r.text());
  if (!known) return known.error();
  known->outcome.repeated = r.fixed<std::uint8_t>() != 0;
  const bool has_quota = r.fixed<std::uint8_t>() != 0;
  if ((has_quota && !read_quota(r, known->outcome)) || !r.done()) return unreadable();
  return std::move(known->outcome);
}
}  // namespace

std::string write_messages(const std::vector<raft_message>& messages) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.varint(messages.size());
  for (const auto& m : messages) {
    w.varint(m.group.value);
    w.text(m.text);
  }
  return out;
}

result<std::vector<raft_message>> read_messages(std::string_view body) {
  byte_reader r(body);
  if (r.fixed<std::uint8_t>() != version) return unreadable();
  std::vector<raft_message> messages;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    const auto group = group_id(static_cast<std::uint32_t>(r.varint()));
    messages.push_back({group, std::string(r.text())});
  }
  if (!r.done()) return unreadable();
  return messages;
}

std::string write_proposal(group_id group, const propose& what) {
  std::string out;
  out.reserve(what.entry->size() + 32);
  byte_writer w(out);
  w.fixed(version);
  w.varint(group.value);
  for (const auto byte : what.owner.bytes) w.fixed(byte);
  w.fixed(static_cast<std::uint8_t>(what.grows));
  w.text(*what.entry);
  return out;
}

result<proposal> read_proposal(std::string_view body) {
  byte_reader r(body);
  if (r.fixed<std::uint8_t>() != version) return unreadable();
  const auto group = group_id(static_cast<std::uint32_t>(r.varint()));
  propose what;
  for (auto& byte : what.owner.bytes) byte = r.fixed<std::uint8_t>();
  what.grows = r.fixed<std::uint8_t>() != 0;
  what.entry = std::make_shared<std::string>(r.text());
  what.from_peer = true;
  if (!r.done()) return unreadable();
  return proposal{group, std::move(what)};
}

std::string write_news(const std::vector<news_of_group>& list) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.varint(list.size());
  for (const auto& [group, news] : list) {
    for (const std::uint64_t n : {std::uint64_t{group.value}, news.leader, news.term, news.committed, news.collections, news.points, news.members_index})
      w.varint(n);
    w.varint(news.members.size());
    for (const auto& m : news.members) {
      w.varint(m.id);
      w.fixed(static_cast<std::uint8_t>(m.votes));
      w.varint(m.matched);
    }
  }
  return out;
}

result<std::vector<news_of_group>> read_news(std::string_view body) {
  byte_reader r(body);
  if (r.fixed<std::uint8_t>() != version) return unreadable();
  std::vector<news_of_group> list;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    auto& [group, news] = list.emplace_back();
    group = group_id(static_cast<std::uint32_t>(r.varint()));
    for (auto* to : {&news.leader, &news.term, &news.committed, &news.collections, &news.points, &news.members_index}) *to = r.varint();
    for (auto members = r.varint(); members > 0 && r.ok(); --members) {
      auto& m = news.members.emplace_back();
      m.id = r.varint();
      m.votes = r.fixed<std::uint8_t>() != 0;
      m.matched = r.varint();
    }
  }
  if (!r.done()) return unreadable();
  return list;
}

std::string write_tenants(const std::vector<tenant_id>& tenants) {
  std::string out;
  for (const auto& one : tenants) out.append(one.bytes.begin(), one.bytes.end());
  return out;
}

result<std::vector<tenant_id>> read_tenants(std::string_view body) {
  constexpr auto each = sizeof(tenant_id::bytes);
  if (body.size() % each != 0) return unreadable();
  std::vector<tenant_id> tenants(body.size() / each);
  for (auto& one : tenants) {
    std::copy_n(body.begin(), each, one.bytes.begin());
    body.remove_prefix(each);
  }
  return tenants;
}

std::string write_outcome_of(const result<write_outcome>& outcome) {
  auto out = reason_prefix(outcome);
  byte_writer w(out);
  w.fixed(version);
  w.fixed(static_cast<std::uint8_t>(outcome.has_value()));
  if (outcome) {
    w.text(encode_outcome(*outcome, 0));
    return out;
  }
  const auto& why = outcome.error();
  w.varint(static_cast<std::uint64_t>(why.code));
  w.varint(static_cast<std::uint64_t>(why.retry_after_seconds));
  w.text(why.message);
  w.text(why.details);
  return out;
}

std::string write_proposal_reply(const result<write_outcome>& outcome) {
  if (!outcome) return write_outcome_of(outcome);
  auto out = reason_prefix(outcome);
  byte_writer w(out);
  w.fixed(proposal_reply_version);
  w.text(encode_outcome(*outcome, 0));
  for (const bool flag : {outcome->repeated, outcome->quota.has_value()}) w.fixed(static_cast<std::uint8_t>(flag));
  if (outcome->quota) write_quota(w, *outcome);
  return out;
}

static result<write_outcome> read_without_prefix(std::string_view body) {
  byte_reader r(body);
  const auto written_as = r.fixed<std::uint8_t>();
  if (written_as == proposal_reply_version) return read_proposal_reply(r);
  if (written_as != version) return unreadable();
  if (r.fixed<std::uint8_t>() == 1) {
    auto known = decode_outcome(r.text());
    if (!known) return known.error();
    if (!r.done()) return unreadable();
    known->outcome.repeated = false;
    return std::move(known->outcome);
  }
  const auto code = r.varint();
  failure why(code < static_cast<std::uint64_t>(ec::count_) ? static_cast<ec>(code) : ec::internal_error);
  why.retry_after_seconds = static_cast<int>(std::min<std::uint64_t>(r.varint(), 3600));
  why.message = r.text();
  why.reason = reason_in_released_text(why.message);
  why.details = r.text();
  return r.done() ? why : unreadable();
}

result<write_outcome> read_outcome(std::string_view body) {
  if (body.size() < 2 || body[0] != reason_version) return read_without_prefix(body);
  auto read = read_without_prefix(body.substr(2));
  const auto sent = static_cast<failure_reason>(body[1]);
  const auto reason = sent < failure_reason::count_ ? sent : failure_reason::none;
  if (read) {
    read->reason = reason;
    return read;
  }
  auto why = read.error();
  if (why.code != ec::corrupt_data) why.reason = reason;
  return why;
}

}  // namespace waggle::peer_wire
