#pragma once
// What a tenant may read: handed out by its collection (or tenant) actor, never made from a name. Immutable; any thread.
// Reads of points go to the key-value store and may touch the disk: call them on the blocking pool. With a line to shards in other
// groups every question waits for those: `database` knows where to run that.
#include <atomic>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/data/collection_summary.hpp"
#include "actors/runtime/async_event.hpp"
#include "base/clock.hpp"
#include "base/error.hpp"
#include "storage/apply/collection_store.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/point_record.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle {

class view_cell;
struct lost_page;
struct node_services;

/// A shard whose index build holds up bulk writes.
struct build_stall {
  async_event* changed = nullptr;  ///< of its cell; null: there is no such shard
  wait_time expires_in{};          ///< unless the shard is searched again
};

struct point_page {
  std::vector<point_record> points;
  std::uint64_t total = 0;
  std::string next_cursor;  ///< "" at the end
  std::uint64_t lost = 0;   ///< of `points`: they come without their vectors, which are damaged
};

/// The ids of each text's chunks, in order.
using chunks_by_text = std::map<std::string, std::vector<std::string>>;

/// (unix ms, points), one a minute, oldest first.
using count_history = std::vector<std::pair<std::int64_t, std::uint64_t>>;
/// Where a collection's actor publishes it; readers outlive a minute.
using history_cell = std::atomic<std::shared_ptr<const count_history>>;

class collection_reader {
 public:
  /// With `node`, the summary also looks for pending builds in shards that are not loaded.
  collection_reader(std::shared_ptr<const collection_record> record, const kv_store& kv, const clock& time,
                    std::vector<std::shared_ptr<const view_cell>> cells,
                    std::shared_ptr<const history_cell> history = nullptr, const node_services* node = nullptr)
      : record_(std::move(record)),
        kv_(&kv),
        time_(&time),
        keys_(tenant_keyspace::of_verified_owner(record_->owner)),
        cells_(std::move(cells)),
        history_(std::move(history)),
        node_(node) {}

  /// The same collection, which is spread, with a line to its shards. Without one it can only tell what they have told its home.
  std::shared_ptr<const collection_reader> over(std::shared_ptr<const shard_line> line) const;

  const collection_record& record() const { return *record_; }
  std::shared_ptr<const collection_schema> schema() const { return record_->schema(); }
  /// One view per awake shard, taken now.
  std::vector<std::shared_ptr<const shard_view>> views() const;
  /// The same for a search by vector, which runs over all of them as one corpus.
  std::vector<std::shared_ptr<const shard_view>> views_to_search() const;

  count_history history() const;
  /// True when every shard is awake: `views` is the whole collection.
  bool has_views() const;
  /// Some view shows a point that has ended, or a damaged file.
  bool is_late() const;
  bool shows_damaged_file() const;
  /// It is being searched, and each search scans many rows whose graph is in the making.
  build_stall waits_for_builds() const;
  result<collection_summary> summary() const;
  /// The other end of the line, for `shard_topic::summary`.
  result<std::string> answer_summary() const;
  /// None when it has ended.
  result<std::optional<point_record>> get(const std::string& id) const;
  /// The same for each, in their order, until `take` fails or says false.
  using point_taker = std::function<result<bool>(const std::string& id, std::optional<point_record>& found)>;
  /// Without `needs_vectors`, a point whose vectors are lost comes without them; so it does in `chunks`.
  result<void> get_each(std::span<const std::string> ids, const point_taker& take, bool needs_vectors = true) const;
  /// The points `<id>#<n>` by n, if one of them has `id` as its `parent_id`; else none.
  result<std::vector<point_record>> chunks(const std::string& id, bool needs_vectors = true) const;
  /// Those of `ids` that have chunks. Each other id costs one key look-up.
  result<chunks_by_text> chunk_ids(std::span<const std::string> ids) const;
  /// Points by id bytes. `after` (a cursor, exclusive) wins over `offset`. The page ends with the point at which its stored bytes reach `bytes_max`.
  result<point_page> list(std::size_t limit, std::size_t offset, std::string_view after,
                          std::size_t bytes_max = std::numeric_limits<std::size_t>::max()) const;
  /// See `find_lost_points`.
  result<lost_page> lost_points(const std::string& after, std::size_t limit) const;
  /// `incomplete` gets the ids of those that only some shards have.
  result<std::vector<snapshot_record>> snapshots(std::vector<std::string>* incomplete = nullptr) const;
  /// Its keys as they are stored, with expired points and staged chunks.
  collection_store store() const { return {*kv_, nullptr, *record_, line_}; }
  const tenant_keyspace& keys() const { return keys_; }

 private:
  struct id_window;
  /// visit(id, stored value) for the unexpired points after a cursor, shard by shard. False goes on to the next shard.
  result<void> scan_shards(const std::string& after, kv_visitor visit) const;
  /// The cursor that skips `offset` points. Holds a bounded number of ids, and no value.
  result<std::string> cursor_at(std::size_t offset) const;
  std::string key_of(const std::string& id) const;
  result<std::optional<point_record>> unless_ended(const std::string& id, const collection_store::value& bytes) const;
  result<collection_summary> gather_summary() const;
  /// Points that have ended and are not deleted yet, and staged chunks.
  result<std::uint64_t> count_ended(shard_id shard) const;
  std::shared_ptr<const collection_record> record_;
  const kv_store* kv_;
  const clock* time_;
  tenant_keyspace keys_;
  std::vector<std::shared_ptr<const view_cell>> cells_;  ///< by shard; null = asleep
  std::shared_ptr<const history_cell> history_;
  const node_services* node_;
  std::shared_ptr<const shard_line> line_;
};

/// The shard of a point: by the hash of its id up to '#', so that the chunks of one text stay together.
shard_id shard_of(std::string_view id, std::uint32_t shard_count);

}  // namespace waggle
