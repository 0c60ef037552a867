#pragma once
// What a tenant's points and collections were (ADR 0028), kept in the batch of the change. Keys of family `points`:
//
//   W · number                        one change: when, at which position of the tenant's ledger, and what it keeps
//   Q · collection, shard, position   the shard's last version before it
//   O · collection, shard, id, until  the point as it was until that version
//   V · collection, position          the collection's record before it; "" = there was none
//
// So a shard at position T has the points whose version is at most the one that it had at T (the next Q behind T says it): those that are still
// there, and those in O that lasted longer. Nothing is replayed. Owned by the state machine's transaction; one thread.
#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

struct stored_point;

/// What is kept of a tenant's past. Positions are those of its ledger; changes are numbered without a gap.
struct kept_history {
  std::uint64_t window_ms = 0;  ///< so much of it; 0: nothing from now on
  std::uint64_t since = 0;      ///< the state from this position on can be read
  std::int64_t since_ms = 0;
  std::int64_t last_ms = 0;  ///< of the newest change; never goes back
  std::uint64_t first = 0;   ///< number of the oldest change that is kept
  std::uint64_t next = 0;    ///< of the next one
  std::int64_t first_ms = 0;
  std::uint64_t bytes = 0;  ///< of all that is kept; not part of the tenant's storage
  // Version 2 (ADR 0092).
  bool extended = false;    ///< it covers distributed collections, and counts the next two
  std::uint64_t freed = 0;  ///< logical bytes that the kept changes deleted
  std::uint64_t peak = 0;   ///< the most that the tenant stored before a deletion, since `freed` was 0

  /// Deleted data needs no new space, so a bounded amount of it does not count. 0: unlimited.
  bool exceeds(std::uint64_t bytes_max) const;
  bool operator==(const kept_history&) const = default;
};
std::string encode_history(const kept_history& kept);
result<kept_history> decode_history(std::string_view bytes);
/// Of a tenant of whom nothing was ever kept: an empty one.
result<kept_history> load_history(const write_overlay& store, const tenant_id& owner);
void save_history(write_overlay& store, const tenant_id& owner, const kept_history& kept);
/// The shared database knows it, too, and is written last: a crash may have kept it from that.
result<void> mirror_history(write_overlay& store, const tenant_id& owner);

/// How much is to be kept, as an entry says it: with the space `history` of a record of its owner, be that a tenant or nobody.
struct history_policy {
  std::uint64_t window_ms = 0;  ///< 0: nothing, and what there is goes
  std::uint64_t bytes_max = 0;  ///< beyond that the oldest goes earlier; 0: unlimited
  bool extended = false;        ///< from protocol 19; a history stays so until it ends
};
operation set_policy(const history_policy& policy);
/// None: the entry is about something else.
std::optional<history_policy> policy_in(const log_entry& entry);

class history_keys {
 public:
  explicit history_keys(const tenant_id& owner) : keys_(tenant_keyspace::of_verified_owner(owner)) {}
  std::string point(collection_id c, shard_id s, std::string_view id, seq_no until) const;
  std::string seq(collection_id c, shard_id s, std::uint64_t position) const { return keys_.range(c, s, 'Q', be64(position)).first; }
  std::string collection(collection_id c, std::uint64_t position) const { return keys_.range({}, {}, 'V', be64(c.value) + be64(position)).first; }
  std::string change(std::uint64_t number) const { return keys_.range({}, {}, 'W', be64(number)).first; }
  // Family `meta`:
  std::string kept() const { return keys_.range({}, {}, 'h').first; }
  /// The same in the shared database: who has one is found without opening a tenant's own.
  static std::string mirror(const tenant_id& owner);
  static std::pair<std::string, std::string> mirrors();

 private:
  static std::string be64(std::uint64_t n) { return tenant_keyspace::be64(n); }
  tenant_keyspace keys_;
};

/// What one entry changed, as far as something is kept of it.
struct past_change {
  struct lost_point {
    std::string id;
    seq_no until;
  };
  struct part {
    collection_id collection;
    shard_id shard;
    std::vector<lost_point> points;
  };
  std::uint64_t position = 0;
  std::int64_t time_ms = 0;
  std::uint64_t bytes = 0;                 ///< that are kept for it
  std::vector<part> parts;                 ///< shards that it wrote to
  std::vector<collection_id> collections;  ///< whose record it changed
  std::vector<collection_id> dropped;      ///< whose points are still there
  std::uint64_t freed = 0;                 ///< logical bytes that it deleted; only in an extended history
};
std::string encode_change(const past_change& change);
result<past_change> decode_change(std::string_view bytes);

class history_writer {
 public:
  explicit history_writer(write_overlay& overlay) : overlay_(overlay) {}

  /// An entry of a tenant begins, whose changes will be known by `position`; 0: nothing is kept of it.
  void begin(const tenant_id& owner, std::uint64_t position);
  bool on() const { return now_.position != 0; }
  bool empty() const { return now_.parts.empty() && now_.collections.empty() && now_.dropped.empty(); }

  /// Before each version that the entry gives in a shard; `last` is the one before.
  void keep_seq(collection_id collection, shard_id shard, seq_no last);
  void keep_point(collection_id collection, shard_id shard, const stored_point& old, seq_no until);
  /// Before its record is written or erased.
  result<void> keep_collection(collection_id collection);
  /// The points stay, and nothing else of it. `bytes`: logical ones.
  void keep_dropped(const collection_record& record, std::uint64_t bytes);
  /// The points that a collection had here before it was distributed stay.
  void keep_vacated(collection_id collection) { now_.dropped.push_back(collection); }
  /// Counts what the shards of a distributed collection keep for this change.
  void charge(std::uint64_t bytes) { now_.bytes += bytes; }
  /// `stored`: the tenant's bytes before the change.
  void count_freed(std::uint64_t bytes, std::uint64_t stored, kept_history& kept);
  /// Instead of `finish`, in an annex: there only old points are kept, shard by shard.
  past_change take() { return std::exchange(now_, {}); }
  /// Writes down the change, and enters it into what is kept.
  void finish(std::int64_t time_ms, kept_history& kept);

 private:
  past_change::part& part_of(collection_id collection, shard_id shard);
  void put(std::string key, std::string value, std::optional<std::size_t> counted = {});

  write_overlay& overlay_;
  tenant_id owner_;
  history_keys keys_{tenant_id{}};
  past_change now_;
};

/// Forgets what is older than the window that ends at `now_ms`, or is too much, the oldest first; some of it.
result<void> forget_history(write_overlay& overlay, const tenant_id& owner, std::int64_t now_ms, std::uint64_t bytes_max, kept_history& kept);

}  // namespace waggle
