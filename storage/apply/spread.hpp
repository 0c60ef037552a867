#pragma once
// A collection whose shards lie in annexes (ADR 0046): what its home keeps of them, what each keeps of itself, and the steps by which the logs
// change either. Bytes: docs/internals/formats/records.md. Values; any thread. Bad bytes: CORRUPT_DATA.
#include <optional>
#include <string>
#include <vector>

#include "base/codec.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/fwd.hpp"
#include "storage/log/request_retention.hpp"

namespace waggle {

class write_overlay;

/// Written with each entry of a shard. Its home has the last one that it was told.
struct shard_account {
  std::uint64_t position = 0;  ///< entries so far
  shard_counters counters;
  std::uint64_t bytes = 0;  ///< logical, snapshots included
  std::uint64_t points_inserted = 0, bytes_added = 0;  ///< ever
  std::uint64_t revision = 0;   ///< of the collection's settings that it has
  std::uint64_t void_upto = 0;  ///< leases up to this number let nothing grow any more
  std::int64_t founded_ms = 0;  ///< `spread_state::since_ms` of whoever made it
  // For point-in-time recovery (ADR 0092).
  bool keeps_history = false;
  seq_no history_floor = {};        ///< the oldest version at which it can be read
  std::uint64_t history_bytes = 0;  ///< ever kept
  std::uint64_t embedded_texts = 0, embedded_bytes = 0;  ///< ever, by writes without a request id

  bool is_recoverable() const { return keeps_history && history_floor <= counters.last_seq; }
  holding held() const { return {counters.points, bytes}; }
};
void write_account(byte_writer& w, const shard_account& account);
shard_account read_account(byte_reader& r);
std::string encode_shard_account(const shard_account& account);
result<shard_account> decode_shard_account(std::string_view bytes);

/// Stops a shard's writes for the cutover of a resharding. It only ever increases, so a late message changes nothing.
struct shard_fence {
  std::uint64_t attempt = 0;  ///< `first` of the new shards
  bool lifted = true;
  auto operator<=>(const shard_fence&) const = default;
};
std::string encode_shard_fence(const shard_fence& fence);
result<shard_fence> decode_shard_fence(std::string_view bytes);

/// The part of its tenant's quota up to which a shard may grow without asking.
struct shard_lease {
  std::uint64_t number = 0;
  bool open = false;
  holding ceiling;
};

/// The versions of new shards begin at a multiple of this, above all that the collection has given out.
inline constexpr std::uint64_t shard_version_gap = 1'000'000'000;

struct spread_state {
  enum class phase : std::uint8_t {
    filling,  ///< points are copied into the shards; the collection is still at home, or in its old shards
    serving,
    retired,  ///< the shards are to be dropped
  };
  struct shard {
    group_id group;
    shard_account told;
    shard_lease lease;
    /// What is promised to it, and not used yet.
    holding leased() const { return lease.open ? lease.ceiling.beyond(told.held()) : holding{}; }
  };
  collection_id collection;
  collection_id first;  ///< what shard 0 is called in its annex; the others follow
  phase now = phase::filling;
  std::int64_t since_ms = 0;
  std::uint32_t shards_before = 0;  ///< that it had at home; 0 while it is still there
  bool has_old_points = false;      ///< theirs are still there, for those who read just then
  std::vector<shard> shards;
  // Version 2, for resharding (ADR 0073).
  collection_id replaces = {};   ///< `first` of the shards before these; 0: none
  std::uint64_t kept_until = 0;  ///< once they are replaced: the position of the tenant's account at which their request ids have expired
  bool is_dropped = false;       ///< only the outcomes of their writes are left, in their annexes

  /// A retried write must still ask these shards what they applied. `all`: the tenant's states.
  bool answers_retries(const std::vector<spread_state>& all, std::uint64_t position, request_retention retention = {}, std::int64_t now_ms = 0) const;
};
std::string encode_spread_state(const spread_state& state);
result<spread_state> decode_spread_state(std::string_view bytes);
/// Blocking.
result<std::optional<spread_state>> find_spread_state(const write_overlay& store, const tenant_id& owner, collection_id first);
result<std::vector<spread_state>> spread_states_of(const write_overlay& store, const tenant_id& owner);

/// The text of a `spread_op`. Each may be done twice.
struct spread_step {
  enum class kind : std::uint8_t {
    // At home. `which`: the state's `first`.
    begin,   ///< `which`: the collection. The outcome's one item has `first` as its version
    finish,  ///< the shards take over; CONFLICT unless the collection's last changes have the sum `seq`
    settle,  ///< takes what shards have told, then grants what they want; all or nothing
    sweep,   ///< the points of before go
    retire,  ///< one that is filling
    forget,  ///< one that is retired; it is only marked as dropped while it `answers_retries`
    // In an annex. `which`: the shard.
    found,  ///< its versions begin behind `seq`
    drop,
    // Version 2, for resharding (ADR 0073).
    reshard,  ///< as `begin`, to replace the shards that start at `seq`; one attempt at a time
    fence,    ///< the shard takes no writes, for the attempt whose `first` is `seq`. CONFLICT if it has snapshots or a task, which is all that 0 asks
    unfence,  ///< ends that for good
    // Version 3, in an annex (ADR 0092).
    retain,   ///< the shard keeps its history, but none from before version `seq`
    release,  ///< it keeps none
    archive,  ///< as `drop`, but its points, history and account stay until that
  };
  struct line {
    shard_id shard;
    shard_account told;  ///< position 0: no news
    holding wants = {};  ///< room for so much more than it holds
  };
  kind what = kind::settle;
  collection_id which;
  std::vector<group_id> groups = {};
  std::uint64_t seq = 0;
  std::vector<line> lines = {};
  std::string outcome = {};  ///< `encode_outcome` of the client's write: the home remembers it under the entry's request id
  collection_config config = {};
  std::int64_t founded_ms = 0;
  /// Version 3. For `finish` and `fence`, the digest of the copied snapshots; without it there must be none.
  std::string snapshots = {};
};
spread_op encode_step(const spread_step& step);
result<spread_step> decode_step(const spread_op& op);

/// The text of a `shard_terms_op`.
struct shard_terms {
  std::uint64_t revision = 0;  ///< of the next three
  hnsw_params hnsw;
  std::string quantization;
  std::uint64_t ttl_seconds = 0;
  std::uint64_t lease = 0;                           ///< its number; 0: there is none
  std::optional<std::uint64_t> points_max, bytes_max;  ///< by that lease; none: the tenant has no such limit
  std::uint64_t void_upto = 0;
  std::optional<std::string> notes = {};  ///< of that revision, for the declared indexes in them; none: the shard keeps those that it has
  std::optional<vector_schema> vectors = {};  ///< likewise; only with `notes`
};
shard_terms_op encode_terms(const shard_terms& terms);
result<shard_terms> decode_terms(const shard_terms_op& op);

}  // namespace waggle
