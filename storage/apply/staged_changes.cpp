#include "storage/apply/staged_changes.hpp"

#include <utility>

#include "base/codec.hpp"
#include "storage/apply/records.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t change_chunk_version = 2, write_summary_version = 1;
}  // namespace

std::string encode_change_chunk(const change_chunk& chunk) {
  constexpr std::size_t around_change = 8;
  std::size_t bytes = 0;
  for (const auto& one : chunk.changes) bytes += one.id.size() + one.value.size() + around_change;
  std::string out;
  out.reserve(bytes + around_change);
  byte_writer w(out);
  w.fixed(change_chunk_version);
  w.varint(chunk.shard.value);
  w.varint(chunk.changes.size());
  for (const auto& one : chunk.changes) {
    w.fixed(static_cast<std::uint8_t>(one.what));
    w.text(one.id);
    w.text(one.value);
  }
  return out;
}

bool is_change_chunk(std::string_view bytes) { return bytes.starts_with(static_cast<char>(change_chunk_version)); }

result<change_chunk> decode_change_chunk(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != change_chunk_version) r.fail();
  change_chunk chunk;
  chunk.shard = shard_id(static_cast<std::uint32_t>(r.varint()));
  for (auto left = r.varint(); left > 0 && r.ok(); --left) {
    auto& one = chunk.changes.emplace_back();
    one.what = static_cast<staged_change::kind>(r.fixed<std::uint8_t>());
    one.id = r.text();
    one.value = r.text();
    const bool bad_time = one.what == staged_change::kind::expiry && one.value.size() != sizeof(std::uint64_t);
    if (one.what > staged_change::kind::point || bad_time) r.fail();
  }
  if (!r.done()) return failure(ec::corrupt_data);
  return chunk;
}

void change_recorder::add(shard_id shard, staged_change change, std::size_t cost) {
  if (shard != open_.shard || open_.changes.size() == most_.points || cost_ + cost > most_.bytes) cut();
  open_.shard = shard;
  open_.changes.push_back(std::move(change));
  cost_ += cost;
}

void change_recorder::cut() {
  if (!open_.changes.empty()) chunks_.push_back(encode_change_chunk(open_));
  open_.changes.clear();
  cost_ = 0;
}

std::vector<std::string> change_recorder::finish() {
  cut();
  return std::move(chunks_);
}

std::string encode_write_summary(const write_summary& summary) {
  std::string out;
  byte_writer w(out);
  w.fixed(write_summary_version);
  w.text(encode_outcome(summary.outcome, 0));
  w.varint(summary.sizes.size());
  for (const auto& size : summary.sizes)
    for (const auto n : {size.points, size.bytes, size.payload_bytes}) w.varint(n);
  for (const auto n : {summary.graph.nodes, summary.graph.relationships, summary.graph.bytes}) w.varint(n);
  return out;
}

result<write_summary> decode_write_summary(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != write_summary_version) r.fail();
  auto remembered = decode_outcome(r.text());
  if (!remembered) return remembered.error();
  write_summary summary{std::move(remembered->outcome), {}, {}};
  summary.outcome.repeated = false;
  for (auto left = r.varint(); left > 0 && r.ok(); --left)
    summary.sizes.push_back({r.varint(), r.varint(), r.varint()});
  summary.graph = {r.varint(), r.varint(), r.varint()};
  if (!r.done()) return failure(ec::corrupt_data);
  return summary;
}

}  // namespace waggle
