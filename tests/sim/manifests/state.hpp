#pragma once
// The replicated state of ADR 0139, and its apply. Nothing here can reach a file or a recipe.
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace waggle::sim::manifests {

/// Values by row. A row is the sequence number of the upsert that made it.
using column = std::map<std::uint64_t, std::string>;

std::uint64_t checksum_of(std::uint64_t row, const std::string& value);
/// The sum of its rows' checksums.
std::uint64_t checksum_of(const column& values);

/// One column of one segment. Apply numbers it and knows its checksum before any replica has written it.
struct part {
  std::uint64_t number = 0;
  std::uint64_t checksum = 0;
  auto operator<=>(const part&) const = default;
};

/// How to make a part: `inputs`, then `records` over them, without `deletes`.
struct recipe {
  std::vector<part> inputs;
  column records;
  std::set<std::uint64_t> deletes;
};
using recipes = std::map<part, recipe>;

struct segment {
  std::uint64_t last_row = 0;
  part vectors, payloads;
  std::set<std::uint64_t> deletes;
  column updates;                                     ///< payloads that lie over `payloads`
  std::uint64_t live_vectors = 0, live_payloads = 0;  ///< the checksums that a rewrite would have now
  bool operator==(const segment&) const = default;
};

struct id_record {
  std::uint64_t version = 0, row = 0;
  std::uint64_t vector_checksum = 0, payload_checksum = 0;
  bool operator==(const id_record&) const = default;
};

struct shard {
  std::uint64_t last_seq = 0;
  std::uint64_t snapshot_of = 0;  ///< 0: it takes writes
  std::map<std::string, id_record> ids;
  std::vector<segment> segments;
  column tail_vectors, tail_payloads;
  bool operator==(const shard&) const = default;
};

struct state {
  std::uint64_t applied = 0, last_part = 0, last_shard = 1;
  std::map<std::uint64_t, shard> shards{{1, {}}};
  bool operator==(const state&) const = default;
  /// What all manifests name.
  std::set<part> parts() const;
};

enum class operation : std::uint8_t {
  upsert,
  erase,
  set_vector,     ///< with the payload that the proposer read
  patch_payload,  ///< with what the proposer made of the payload that it read
  seal,
  merge,
  fold_payloads,
  fork,
  snapshot,
  restore,  ///< the entry's shard is the snapshot
  drop,
};

struct entry {
  operation what = operation::upsert;
  std::uint64_t shard = 0;
  std::string id = {}, vector = {}, payload = {};
  std::uint64_t if_version = 0;               ///< 0: any
  std::uint64_t first_row = 0, last_row = 0;  ///< segments that end between these are merged or folded
};

/// False: refused. `made` gets the recipe of each new part, which is the replica's own from then on.
bool apply(state& to, const entry& change, recipes& made);

}  // namespace waggle::sim::manifests
