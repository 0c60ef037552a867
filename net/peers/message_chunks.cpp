#include "net/peers/message_chunks.hpp"

#include "base/codec.hpp"
#include "base/limits.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t raft_chunk_version = 1;
/// The largest entry, behind as much log as a leader holds before it refuses proposals, and the rest of its batch.
constexpr std::uint64_t raft_message_bytes_max = 2 * limits::log_entry_bytes_max;
}  // namespace

std::string encode_raft_chunk(const peer_wire::raft_message& message, std::uint64_t transfer, std::size_t offset) {
  std::string body;
  byte_writer out(body);
  out.fixed(raft_chunk_version);
  out.fixed<std::uint32_t>(message.group.value);
  out.fixed(transfer);
  out.fixed<std::uint64_t>(message.text.size());
  out.fixed<std::uint64_t>(offset);
  out.raw(std::string_view(message.text).substr(offset, raft_chunk_bytes));
  return body;
}

result<std::vector<peer_wire::raft_message>> chunk_assembler::add(std::uint64_t peer, std::string_view body,
                                                                  std::int64_t now_us) {
  byte_reader in(body);
  const auto version = in.fixed<std::uint8_t>();
  const auto group = in.fixed<std::uint32_t>();
  const auto transfer = in.fixed<std::uint64_t>();
  const auto size = in.fixed<std::uint64_t>();
  const auto offset = in.fixed<std::uint64_t>();
  const auto data = in.raw(in.left());
  if (!in.ok() || version != raft_chunk_version || size > raft_message_bytes_max || offset > size ||
      data.size() > size - offset)
    return failure(ec::corrupt_data);

  const std::lock_guard guard(mutex_);
  const auto key = std::make_pair(peer, group);
  if (offset == 0) {
    partials_.erase(key);
    partials_.emplace(key, partial{transfer, size, now_us, {}}).first->second.bytes.reserve(size);
  }
  const auto found = partials_.find(key);
  if (found == partials_.end()) return failure(ec::conflict);
  auto& message = found->second;
  if (message.transfer != transfer || message.size != size || message.bytes.size() != offset)
    return failure(ec::conflict);
  message.bytes.append(data);
  message.updated_us = now_us;
  std::vector<peer_wire::raft_message> complete;
  if (message.bytes.size() == size) {
    complete.push_back({group_id(group), std::move(message.bytes)});
    partials_.erase(found);
  }
  return complete;
}

void chunk_assembler::expire(std::int64_t now_us) {
  constexpr std::int64_t idle_us_max = 15'000'000;
  const auto oldest_us = now_us - idle_us_max;
  const std::lock_guard guard(mutex_);
  std::erase_if(partials_, [oldest_us](const auto& one) { return one.second.updated_us < oldest_us; });
}

}  // namespace waggle
