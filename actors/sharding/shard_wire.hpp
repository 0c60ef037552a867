#pragma once
// What a tenant's home asks of a shard in another group, and the answer. The owner is a claim of a member of the cluster: who answers derives the
// annex from it, so nothing in a call can name another's keys. Values; any thread. Bad bytes: CORRUPT_DATA.
#include <optional>
#include <string>

#include "actors/protocol/write_concern.hpp"
#include "storage/apply/spread.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/shard_line.hpp"

namespace waggle {

struct shard_call {
  enum class kind : std::uint8_t {
    ask,    ///< `body`: a question about `topic`
    write,  ///< `body`: a log entry, of which the operations count
    step,   ///< `body`: a spread_step
    look,   ///< only for its account
    flush,
    pin,    ///< it stays as it is now, for questions about keys that name the pin
    renew,
    unpin,
    outcome,  ///< the reply's `body`: what is remembered under `request_key`, or "". Also of a dropped shard. From protocol 12
  };
  kind what = kind::look;
  tenant_id owner;
  group_id group;
  collection_id shard;  ///< in the annex
  std::string body = {};
  shard_topic topic = shard_topic::keys;
  std::uint64_t pin = 0;
  std::optional<std::int64_t> age_ms = {};  ///< a replica may answer that is no older; none: only who leads
  write_concern copies = {};
  std::string request_key = {};
  std::uint64_t fingerprint = 0;
  /// For the rows of an `ask`; 0: the host's own limit. It travels in the place of `fingerprint`, where release 0.1.0 ignores it.
  std::uint64_t reply_bytes_max = 0;
};
/// The request key of one shard's part of a client's write. The node's own writes have a plain UUID.
inline std::string part_request_key(const std::string& request_key, collection_id shard) { return request_key + "\n" + to_string(shard); }
inline bool is_client_write(const shard_call& call) { return call.request_key.find('\n') != std::string::npos; }

/// `time_ms`: that is left for it.
std::string encode_call(const shard_call& call, std::int64_t time_ms);
result<shard_call> decode_call(std::string_view bytes, std::int64_t& time_ms);

struct shard_reply {
  std::string body = {};
  std::uint64_t number = 0;                      ///< the pin; whether it is flushed
  std::optional<std::int64_t> staleness_ms = {};  ///< of a replica that does not lead, if it knows
  write_outcome outcome = {};
  std::optional<holding> wants = {};  ///< the write was refused, for it needs so much room
  shard_account account = {};         ///< behind the write; position 0: not told
  std::uint64_t node = 0;             ///< that has answered; not on the wire
};
std::string encode_reply(const result<shard_reply>& reply);
result<shard_reply> decode_reply(std::string_view bytes);

/// For shard `s` of a collection.
inline shard_call call_to(shard_call::kind what, const tenant_id& owner, const spread_state& of, std::size_t s) {
  return {what, owner, of.shards[s].group, collection_id(of.first.value + s)};
}
inline shard_call call_to(shard_call::kind what, const collection_record& of, std::size_t s) {
  return {what, of.owner, of.spread->groups[s], collection_id(of.spread->first.value + s)};
}

}  // namespace waggle
