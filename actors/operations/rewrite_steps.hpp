#pragma once
// Makes a read-modify-write with a request id change each point once, although every attempt reads and plans again.
// All attempts number their entries alike. An entry whose number is taken writes nothing and returns the ids that the
// earlier attempt wrote, so an attempt knows them all before it reaches a new number. Private to this folder.
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/operations/write_run.hpp"

namespace waggle::ops {

/// The ids that are still to be written, and the places at which the caller gave them.
struct pending_rewrites {
  std::vector<std::string> ids;
  std::vector<std::size_t> places;
};

/// One log entry.
struct rewrite_piece {
  std::vector<operation> ops;
  std::vector<std::size_t> sources;  ///< of each operation, among the pending ids
  std::size_t end = 0;               ///< of the ids that were read
};

class rewrite_steps {
 public:
  /// `is_atomic`: each entry covers all points that are left, so a point that it lacks was skipped for good.
  rewrite_steps(write_run& run, bool of_listed_payloads, bool is_atomic)
      : run_(run), of_listed_payloads_(of_listed_payloads), is_atomic_(is_atomic) {}

  /// An empty entry must then be logged too, or a retry could fill its number.
  bool logs_empty_piece() const { return is_atomic_ && is_keyed() && next_ > 0; }
  /// Call before the first of several pieces. A shard must have seen every number before it gets a new one.
  void include_all_shards() { in_all_shards_ = true; }
  /// Takes a number.
  std::string next_name();
  /// Removes the ids from `from` on that an earlier attempt has written.
  void remove_written(pending_rewrites& pending, std::size_t from);
  /// Consumes the piece's operations. The items are in their order. None: the piece must be planned again.
  reply<std::optional<write_outcome>> commit(rewrite_piece& piece, const pending_rewrites& pending);

 private:
  bool is_keyed() const { return !run_.c.scope.request_key().empty(); }
  void add_written(std::string_view id);
  bool align(write_outcome& done, const rewrite_piece& piece, const pending_rewrites& pending);

  write_run& run_;
  const bool of_listed_payloads_, is_atomic_;
  bool in_all_shards_ = false;
  int next_ = 0;
  std::unordered_map<std::string, std::size_t> written_;  ///< how often; a request may list an id twice
  std::size_t written_bytes_ = 0;                         ///< charged to the request's memory
};

}  // namespace waggle::ops
