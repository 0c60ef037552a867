#pragma once
// What the store knows of the archive (ADR 0144). A stream's mark names its newest checkpoint, and is the same on all
// replicas. While the mark exists, each batch of apply adds the keys that it has changed to the stream's journal.
// Bytes: docs/internals/formats/archive.md. The readers block.
#include <array>
#include <optional>
#include <string>

#include "base/tenant_map.hpp"
#include "storage/apply/archive_stream.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

struct archive_mark {
  struct amount {
    std::uint64_t bytes = 0, checkpoints = 0;
    bool operator==(const amount&) const = default;
  };
  /// A full checkpoint.
  struct base_checkpoint {
    std::uint64_t sequence = 0;
    amount replaces = {};  ///< `increments` at that sequence
    std::uint64_t bytes = 0;
    std::uint64_t billed_bytes = 0;  ///< that the tenant had on disk then
    bool operator==(const base_checkpoint&) const = default;
  };

  std::uint64_t timeline = 0;
  std::uint64_t generation = 0;       ///< the erasures of the tenant before this stream
  std::uint64_t restore_attempt = 0;  ///< not 0: the stream's keys are being restored, and nothing is journaled
  group_id group = {};
  log_index index = {};        ///< the checkpoint has all changes up to this entry of that group
  std::uint64_t sequence = 0;  ///< of the checkpoint; 0: there is none yet
  amount increments = {};      ///< all so far
  base_checkpoint base = {};   ///< the newest one
  bool operator==(const archive_mark&) const = default;
};
std::string encode_archive_mark(const archive_mark& mark);
result<archive_mark> decode_archive_mark(std::string_view bytes);
/// In the family `meta`.
std::string archive_mark_key(const archive_stream& stream);
result<std::optional<archive_mark>> find_archive_mark(const write_overlay& store, const archive_stream& stream);

/// One operation, alone in an entry of the stream's owner. Needs protocol version 20.
struct archive_step {
  enum class kind : std::uint8_t {
    begin,           ///< a new mark without a checkpoint, and an empty journal
    advance,         ///< a newer checkpoint, or a newer base. CONFLICT if the mark does not lead to it
    end,             ///< no mark and no journal
    begin_restore,   ///< removes the stream's keys. COLLECTION_ALREADY_EXISTS: this timeline has restored it
    put_keys,        ///< CONFLICT unless it is of the last attempt, like the next
    finish_restore,  ///< `changes` have the collections and the account, which thereby appear at once
  };
  kind what = kind::begin;
  bool is_control = false;
  archive_mark mark = {};
  std::string changes = {};
};
put_record_op encode_archive_step(const archive_step& step);
/// Null if the entry is no such step.
const put_record_op* archive_step_in(const log_entry& entry);
result<archive_step> decode_archive_step(const put_record_op& op);
/// Each new mark of the control stream is announced as a node record of this space, whose version is the mark's index.
inline constexpr std::string_view control_mark_space = "archive_mark";

/// In the family `points`, so that the tenant's key encrypts the ids in it.
stream_range journal_range(const archive_stream& stream);
std::string journal_key(const archive_stream& stream, group_id group, log_index last);
/// The second range has the group's records after `index`. The others have those of groups that the owner has left.
std::array<stream_range, 3> journal_after(const archive_stream& stream, group_id group, log_index index);

/// The writer of journals. A state machine owns it; one thread at a time.
class archive_journal {
 public:
  /// Adds a record for each marked stream that `batch` changes. `pending` shows the store with the batch.
  void record(const write_overlay& pending, kv_batch& batch, group_id group, log_index last);
  /// Call these when a mark may have come or gone.
  void forget(const tenant_id& owner) { marked_.erase(owner); }
  void forget_all() { marked_.clear(); }

 private:
  bool is_marked(const write_overlay& pending, const archive_stream& stream);

  tenant_map<bool> marked_;
};

}  // namespace waggle
