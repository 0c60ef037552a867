#include "actors/sharding/shard_wire.hpp"

#include "actors/protocol/peer_wire.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t version = 1;

void write_age(byte_writer& w, const std::optional<std::int64_t>& ms) { w.fixed(ms.value_or(-1)); }
std::optional<std::int64_t> read_age(byte_reader& r) {
  const auto ms = r.fixed<std::int64_t>();
  return ms < 0 ? std::nullopt : std::optional(ms);
}
}  // namespace

std::string encode_call(const shard_call& c, std::int64_t time_ms) {
  std::string out;
  out.reserve(c.body.size() + c.request_key.size() + 96);
  byte_writer w(out);
  for (const auto byte : {version, static_cast<std::uint8_t>(c.what), static_cast<std::uint8_t>(c.topic), std::uint8_t{c.copies.all}}) w.fixed(byte);
  for (const auto byte : c.owner.bytes) w.fixed(byte);
  for (const auto n : {std::uint64_t{c.group.value}, c.shard.value, c.pin, c.copies.copies, c.reply_bytes_max != 0 ? c.reply_bytes_max : c.fingerprint}) w.varint(n);
  w.fixed(time_ms);
  write_age(w, c.age_ms);
  w.text(c.request_key);
  w.text(c.body);
  return out;
}

result<shard_call> decode_call(std::string_view bytes, std::int64_t& time_ms) {
  byte_reader r(bytes);
  const bool known = r.fixed<std::uint8_t>() == version;
  shard_call c;
  c.what = static_cast<shard_call::kind>(r.fixed<std::uint8_t>());
  c.topic = static_cast<shard_topic>(r.fixed<std::uint8_t>());
  c.copies.all = r.fixed<std::uint8_t>() != 0;
  for (auto& byte : c.owner.bytes) byte = r.fixed<std::uint8_t>();
  c.group = group_id(static_cast<std::uint32_t>(r.varint()));
  for (auto* n : {&c.shard.value, &c.pin, &c.copies.copies, &c.fingerprint}) *n = r.varint();
  if (c.what == shard_call::kind::ask) c.reply_bytes_max = c.fingerprint;
  time_ms = r.fixed<std::int64_t>();
  c.age_ms = read_age(r);
  c.request_key = r.text();
  c.body = r.text();
  if (!known || !r.done() || c.what > shard_call::kind::outcome || c.topic > shard_topic::partial) return failure(ec::corrupt_data);
  return c;
}

std::string encode_reply(const result<shard_reply>& reply) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.text(reply ? peer_wire::write_outcome_of(reply->outcome) : peer_wire::write_outcome_of(reply.error()));
  if (!reply) return out;
  w.varint(reply->number);
  write_age(w, reply->staleness_ms);
  const auto wants = reply->wants.value_or(holding{});
  for (const auto n : {std::uint64_t{reply->wants.has_value()}, wants.points, wants.bytes}) w.varint(n);
  write_account(w, reply->account);
  w.text(reply->body);
  return out;
}

result<shard_reply> decode_reply(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != version) return failure(ec::corrupt_data);
  auto outcome = peer_wire::read_outcome(r.text());
  if (!outcome) return outcome.error();
  shard_reply reply;
  reply.outcome = std::move(*outcome);
  reply.number = r.varint();
  reply.staleness_ms = read_age(r);
  const bool refused = r.varint() != 0;
  if (const holding wants{r.varint(), r.varint()}; refused) reply.wants = wants;
  reply.account = read_account(r);
  reply.body = r.text();
  if (!r.done()) return failure(ec::corrupt_data);
  return reply;
}

}  // namespace waggle
