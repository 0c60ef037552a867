// A tenant's quotas, in log entries and in its account.
#include "base/codec.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t limits_no_growth = 1, limits_per_collection = 2;

void put_limit(byte_writer& out, const std::optional<std::uint64_t>& limit) {
  out.fixed(static_cast<std::uint8_t>(limit.has_value()));
  if (limit) out.varint(*limit);
}

std::optional<std::uint64_t> get_limit(byte_reader& in) {
  if (in.fixed<std::uint8_t>() == 0) return std::nullopt;
  return in.varint();
}

}  // namespace

void encode_limits(byte_writer& out, const quota_limits& limits) {
  for (const auto& limit : {limits.collections, limits.points, limits.bytes, limits.requests_per_month})
    put_limit(out, limit);
  out.varint(static_cast<std::uint64_t>(limits.said_ms));
  out.varint(static_cast<std::uint64_t>(limits.expires_ms));
  out.fixed(static_cast<std::uint8_t>((limits.no_growth ? limits_no_growth : 0) |
                                      (limits.collection_points ? limits_per_collection : 0)));
  if (limits.collection_points) out.varint(*limits.collection_points);
}

quota_limits decode_limits(byte_reader& in) {
  auto limits = decode_limits_alone(in);
  limits.said_ms = static_cast<std::int64_t>(in.varint());
  limits.expires_ms = static_cast<std::int64_t>(in.varint());
  const auto flags = in.fixed<std::uint8_t>();
  limits.no_growth = (flags & limits_no_growth) != 0;
  if ((flags & limits_per_collection) != 0) limits.collection_points = in.varint();
  return limits;
}

quota_limits decode_limits_alone(byte_reader& in) {
  return {get_limit(in), get_limit(in), get_limit(in), get_limit(in)};
}

void encode_graph_limits(byte_writer& out, const graph_limits& limits) {
  for (const auto& limit : {limits.nodes, limits.relationships, limits.bytes}) put_limit(out, limit);
}

graph_limits decode_graph_limits(byte_reader& in) { return {get_limit(in), get_limit(in), get_limit(in)}; }

}  // namespace waggle
