#pragma once
// What is in a native backup (docs/internals/formats/backup.md). Opening it walks over its frames and reads all that are neither points nor graphs: which
// collections there are, and that nothing is missing, exchanged or behind the end. Points are read and checked as they are asked for.
// Memory is bounded by a frame, and by what names and hashes of the collections take. Blocking as its source is; one thread at a time.
#include <functional>
#include <optional>
#include <vector>

#include "storage/backup/native_codec.hpp"
#include "storage/backup/native_merkle.hpp"

namespace waggle::native {

/// A shard's collection and how far it was: what has a later number was written since.
struct progress {
  std::uint64_t collection = 0;       ///< its id in its tenant, never given again
  std::vector<std::uint64_t> shards;  ///< last sequence number of each
  bool operator==(const progress&) const = default;
};

class file {
 public:
  /// Less than `length` at the end only.
  using source = std::function<result<std::string>(std::uint64_t offset, std::size_t length)>;
  struct bounds {
    std::size_t payload_bytes_max = 0;
    bool foreign = false;  ///< whoever wrote it may mean harm; then it also counts:
    std::uint64_t unpacked_bytes_max = 0;
  };
  /// One collection.
  struct section {
    std::string name;
    std::uint32_t dimension = 0;
    std::uint64_t points = 0;  ///< that the collection has
    progress at;
    std::optional<std::vector<std::uint64_t>> since;  ///< it has only what changed in each shard since then; none: it has all
    std::uint64_t head_at = 0, entries_at = 0;         ///< offsets
    std::uint64_t entries = 0;
    merkle_root::hash root{};  ///< of the entries
    std::uint64_t graphs_at = 0;  ///< offset; 0: it has none
    merkle_root::hash graphs_root{};
  };

  /// INVALID_BACKUP with a reason.
  static result<file> open(source from, std::uint64_t bytes, bounds limits);

  std::uint32_t version() const { return version_; }
  const std::string& id() const { return id_; }  ///< of the backup when it was made
  const std::string& base_id() const { return base_id_; }            ///< likewise, of the one that it adds to; "": it has all
  const std::string& base_checksum() const { return base_checksum_; }
  std::uint64_t from_lsn() const { return from_lsn_; }
  std::int64_t taken_ms() const { return taken_ms_; }  ///< points that had ended by then are not there
  const std::vector<section>& sections() const { return sections_; }
  const bounds& limits() const { return limits_; }

  /// JSON of what the collection is.
  result<std::string> head_of(const section& one) const;
  struct frame {
    frame_kind kind;
    std::string content;
    std::uint64_t behind = 0;  ///< offset of the next one
  };
  result<frame> read(std::uint64_t at) const;

 private:
  file(source from, std::uint64_t bytes, bounds limits) : from_(std::move(from)), bytes_(bytes), limits_(limits) {}
  result<void> look_through();
  result<void> begin(const std::string& about);
  result<section> read_head(const std::string& json, std::uint64_t at);

  source from_;
  std::uint64_t bytes_;
  bounds limits_;
  std::uint32_t version_ = 0;
  std::string id_, base_id_, base_checksum_;
  std::uint64_t from_lsn_ = 0;
  std::int64_t taken_ms_ = 0;
  std::vector<section> sections_;
};

/// A collection's entries by id, compared at their end with what the file says of them.
class entry_cursor {
 public:
  /// `hash`: compares their Merkle root, too. Both outlive the cursor.
  entry_cursor(const file& from, const file::section& of, bool hash) : file_(from), section_(of), hash_(hash), next_at_(of.entries_at) {}
  /// None: that was all. The entry is there until the next call.
  result<const entry*> next();
  /// Of the entry that was given last; with `hash` only.
  const merkle_root::hash& leaf() const { return leaf_; }

 private:
  const file& file_;
  const file::section& section_;
  const bool hash_;
  std::uint64_t next_at_;
  std::string content_, last_id_;
  byte_reader rest_{{}};
  entry now_;
  std::uint64_t seen_ = 0;
  merkle_root root_;
  merkle_root::hash leaf_{};
};

/// The pieces of a collection's graphs, likewise.
class graph_cursor {
 public:
  /// Both outlive the cursor.
  graph_cursor(const file& from, const file::section& of) : file_(from), section_(of), next_at_(of.graphs_at) {}
  /// None: that was all.
  result<std::optional<graph_piece>> next();

 private:
  const file& file_;
  const file::section& section_;
  std::uint64_t next_at_;  ///< 0: at the end
  merkle_root root_;
};

}  // namespace waggle::native
