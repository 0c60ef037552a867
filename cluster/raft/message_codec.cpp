#include "cluster/raft/message_codec.hpp"

#include "base/codec.hpp"

namespace waggle {
namespace {

constexpr std::uint8_t message_version = 1;
constexpr std::uint8_t vote_of_unknown_kind = 0, pre_vote_result = 1, real_vote_result = 2;

void write(byte_writer& out, std::initializer_list<std::uint64_t> numbers) {
  for (const auto n : numbers) out.fixed(n);
}

void write_entries(byte_writer& out, const raft_append_entries& append, std::int64_t stamp_us) {
  write(out, {append.term, append.prev_log_index, append.prev_log_term, append.leader_commit,
              static_cast<std::uint64_t>(stamp_us)});
  out.varint(append.n_entries);
  for (unsigned i = 0; i < append.n_entries; ++i) {
    const auto& entry = append.entries[i];
    out.fixed(static_cast<std::uint64_t>(entry.term));
    out.fixed(static_cast<std::uint8_t>(entry.type));
    out.text({static_cast<const char*>(entry.buf.base), entry.buf.len});
  }
}

bool read_flag(byte_reader& in) {
  const auto byte = in.fixed<std::uint8_t>();
  if (byte > 1) in.fail();
  return byte == 1;
}

}  // namespace

bool encode_raft_message(const raft_message& message, std::string_view sender_address, std::int64_t stamp_us,
                         std::string& text, std::optional<std::uint64_t> follower_us, std::uint16_t promise_ms) {
  byte_writer out(text);
  out.fixed(message_version);
  out.fixed(static_cast<std::uint8_t>(message.type));
  std::string sender(sender_address);
  if (follower_us) {
    sender.push_back('\0');
    byte_writer(sender).fixed(*follower_us);
    if (promise_ms != 0) byte_writer(sender).fixed(promise_ms);
  }
  out.text(sender);
  switch (message.type) {
    case RAFT_APPEND_ENTRIES: write_entries(out, message.append_entries, stamp_us); return true;
    case RAFT_APPEND_ENTRIES_RESULT: {
      const auto& m = message.append_entries_result;
      write(out, {m.term, m.rejected, m.last_log_index, static_cast<std::uint64_t>(stamp_us)});
      return true;
    }
    case RAFT_REQUEST_VOTE: {
      const auto& m = message.request_vote;
      write(out, {m.term, m.candidate_id, m.last_log_index, m.last_log_term});
      out.fixed(static_cast<std::uint8_t>(m.disrupt_leader));
      out.fixed(static_cast<std::uint8_t>(m.pre_vote));
      return true;
    }
    case RAFT_REQUEST_VOTE_RESULT: {
      const auto& m = message.request_vote_result;
      write(out, {m.term});
      out.fixed(static_cast<std::uint8_t>(m.vote_granted));
      out.fixed(m.version < 2 ? vote_of_unknown_kind : m.pre_vote ? pre_vote_result : real_vote_result);
      return true;
    }
    case RAFT_TIMEOUT_NOW: {
      const auto& m = message.timeout_now;
      write(out, {m.term, m.last_log_index, m.last_log_term});
      return true;
    }
    default: return false;
  }
}

bool decoded_raft_message::decode_entries(byte_reader& in) {
  auto& append = message_.append_entries;
  append.term = in.fixed<std::uint64_t>();
  append.prev_log_index = in.fixed<std::uint64_t>();
  append.prev_log_term = in.fixed<std::uint64_t>();
  append.leader_commit = in.fixed<std::uint64_t>();
  stamp_us_ = in.fixed<std::int64_t>();
  constexpr std::size_t entry_bytes_min = 8 + 1 + 1;
  const auto count = in.varint();
  if (!in.ok() || count > in.left() / entry_bytes_min) return false;
  entries_.resize(count);
  for (auto& entry : entries_) {
    entry.term = in.fixed<std::uint64_t>();
    const auto type = in.fixed<std::uint8_t>();
    const auto data = in.text();
    if (!in.ok() || entry.term == 0 || type < RAFT_COMMAND || type > RAFT_CHANGE) return false;
    entry.type = static_cast<raft_entry_type>(type);
    entry.buf = {const_cast<char*>(data.data()), data.size()};
  }
  append.entries = entries_.data();
  append.n_entries = static_cast<unsigned>(count);
  return true;
}

bool decoded_raft_message::decode(std::uint64_t sender, std::string_view bytes) {
  byte_reader in(bytes);
  if (in.fixed<std::uint8_t>() != message_version) return false;
  const auto type = in.fixed<std::uint8_t>();
  if (type < RAFT_APPEND_ENTRIES || type > RAFT_TIMEOUT_NOW) return false;
  message_.type = static_cast<raft_message_type>(type);
  address_ = in.text();
  if (const auto end = address_.find('\0'); end != std::string::npos) {
    byte_reader behind(std::string_view(address_).substr(end + 1));
    const auto moment = behind.fixed<std::uint64_t>();
    if (behind.ok()) follower_us_ = moment;
    const auto promise = behind.fixed<std::uint16_t>();
    if (behind.ok()) promise_ms_ = promise;
  }
  message_.server_id = sender;
  message_.server_address = address_.c_str();
  switch (message_.type) {
    case RAFT_APPEND_ENTRIES:
      if (!decode_entries(in)) return false;
      break;
    case RAFT_APPEND_ENTRIES_RESULT: {
      auto& m = message_.append_entries_result;
      m.term = in.fixed<std::uint64_t>();
      m.rejected = in.fixed<std::uint64_t>();
      m.last_log_index = in.fixed<std::uint64_t>();
      stamp_us_ = in.fixed<std::int64_t>();
      break;
    }
    case RAFT_REQUEST_VOTE: {
      auto& m = message_.request_vote;
      m.term = in.fixed<std::uint64_t>();
      m.candidate_id = in.fixed<std::uint64_t>();
      m.last_log_index = in.fixed<std::uint64_t>();
      m.last_log_term = in.fixed<std::uint64_t>();
      m.disrupt_leader = read_flag(in);
      m.pre_vote = read_flag(in);
      break;
    }
    case RAFT_REQUEST_VOTE_RESULT: {
      auto& m = message_.request_vote_result;
      m.term = in.fixed<std::uint64_t>();
      m.vote_granted = read_flag(in);
      const auto pre_vote = in.fixed<std::uint8_t>();
      if (pre_vote > real_vote_result) return false;
      m.version = pre_vote == vote_of_unknown_kind ? 1 : 2;  // C-raft reads the flag from version 2 on
      m.pre_vote = pre_vote == pre_vote_result;
      break;
    }
    case RAFT_TIMEOUT_NOW: {
      auto& m = message_.timeout_now;
      m.term = in.fixed<std::uint64_t>();
      m.last_log_index = in.fixed<std::uint64_t>();
      m.last_log_term = in.fixed<std::uint64_t>();
      break;
    }
    default: return false;
  }
  return in.done();
}

}  // namespace waggle
