#pragma once
// The part of a load that finds the rows which differ from those of a segment file only in their payloads, and keeps
// them in its payload file (ADR 0143). Whatever fails leaves rows to the rest of the load. Blocking; one thread at a
// time.
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "storage/apply/keyspace.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/shard/shard_config.hpp"
#include "storage/shard/updated_run.hpp"

namespace waggle {

class update_scan {
 public:
  /// `files` are the shard's, and `gaps` the ranges that none covers. All that is passed by reference outlives it.
  update_scan(kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys, const shard_config& config,
              std::uint64_t points, open_segments files, const std::deque<seq_range>& gaps);

  /// Fewer updates of files with so many rows cost less as new rows.
  static std::uint64_t updates_min(std::uint64_t rows_in_files, const build_bounds& bounds);

  /// False when `found` is final.
  bool step();
  /// Afterwards: the gaps without the ranges that were found.
  std::deque<seq_range> gaps_left() const;

  payload_updates found;

 private:
  struct hashed_id {
    std::uint32_t hash = 0, file = 0, row = 0;
    auto operator<=>(const hashed_id&) const = default;
  };
  struct target {
    std::string name;
    std::shared_ptr<const segment> file;
    std::unique_ptr<payload_file_writer> writer = nullptr;
  };

  std::size_t others_max() const;
  /// Whether to write the payload files anew.
  bool begin();
  /// Sets `found.files` and `held_`.
  void open_payload_files();
  void hash_ids();
  /// False if too many rows fit no file.
  bool read_some();
  bool place(const row& one);
  void commit();
  void drop_tombstones();
  /// False if the ranges are too many, or hold too much else.
  bool find_ranges();

  kv_store& kv_;
  const kv_snapshot* const at_;
  const tenant_keyspace& keys_;
  const shard_config& config_;
  const std::uint64_t points_;
  const std::deque<seq_range>& gaps_;
  std::vector<target> targets_;
  bool begun_ = false;
  std::vector<seq_no> live_;  ///< in the gaps
  std::vector<bool> held_;    ///< for each of them: a payload file has it
  std::vector<hashed_id> ids_;
  std::deque<seq_range> unread_;
  std::size_t others_ = 0;
};

}  // namespace waggle
