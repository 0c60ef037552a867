#pragma once
// What a large write stages (ADR 0119): its effects on single points, with every decision already taken, and what they
// add up to. Values and their bytes; any thread. Bad bytes: ec::corrupt_data.
#include <string>
#include <string_view>
#include <vector>

#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/log/snapshot_operations.hpp"

namespace waggle {

/// It takes the shard's next version.
struct staged_change {
  enum class kind : std::uint8_t { erase, payload, expiry, point };
  kind what = kind::erase;
  std::string id;
  std::string value;  ///< nothing, the payload, a big-endian time, or a point record
};

/// The changes of one step.
struct change_chunk {
  shard_id shard;
  std::vector<staged_change> changes;
};
/// Version 2 of a staged chunk. Version 1 is a `staged_chunk`.
std::string encode_change_chunk(const change_chunk& chunk);
bool is_change_chunk(std::string_view bytes);
result<change_chunk> decode_change_chunk(std::string_view bytes);

/// Cuts changes into chunks as they are made.
class change_recorder {
 public:
  explicit change_recorder(const restored_size& most) : most_(most) {}

  /// `cost`: the bytes that a step reads and writes for it.
  void add(shard_id shard, staged_change change, std::size_t cost);
  /// Encoded, in the order of the changes.
  std::vector<std::string> finish();

 private:
  void cut();

  restored_size most_;
  std::vector<std::string> chunks_;
  change_chunk open_;
  std::size_t cost_ = 0;
};

/// What the commit accounts and answers.
struct write_summary {
  write_outcome outcome;
  std::vector<restored_size> sizes;  ///< of each shard, after the last step
  graph_size graph;                  ///< likewise, if the collection is a graph
};
std::string encode_write_summary(const write_summary& summary);
result<write_summary> decode_write_summary(std::string_view bytes);

}  // namespace waggle
