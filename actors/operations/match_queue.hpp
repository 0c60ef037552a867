#pragma once
// The points that a write by filter has yet to change, read page by page in the order of their ids (ADR 0069).
// Owned by the request; `fill` runs in `database::compute`, and may be interrupted and called again.
#include <functional>
#include <string>
#include <vector>

#include "storage/log/fwd.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

class match_queue {
 public:
  /// A write within both limits is one log entry.
  static constexpr std::size_t single_entry_points_max = 10'000, single_entry_bytes_max = 8u << 20;
  /// Its first refusal is that of the whole request.
  using row_check = std::function<result<void>(const row_fields&)>;

  /// `accept` outlives the queue. `added_bytes`: what the write may add to each point.
  match_queue(std::vector<shard_view::view_ptr> views, const filter& accept, std::size_t added_bytes = 0)
      : views_(std::move(views)), accept_(&accept), added_bytes_(added_bytes) {}

  shard_view::views views() const { return views_; }
  const filter* accept() const { return accept_; }

  /// Reads until it holds more points than a single entry may, or all. `check` sees each point once.
  result<void> fill(const row_check& check = nullptr);
  // After `fill`:
  bool empty() const { return waiting_.empty(); }
  bool fits_single_entry() const;
  bool has_read_all() const { return read_all_; }
  /// Moves the ids and versions of the next step, or of `all` that it holds, to the end of `into`.
  /// A `bounded` step is one that other tenants wait for.
  void take(delete_points_op& into, bool all, bool bounded = false);
  void clear() { waiting_.clear(); }

 private:
  struct match {
    std::string id;
    seq_no version;
    std::size_t bytes = 0;
  };

  std::vector<shard_view::view_ptr> views_;
  const filter* accept_;
  std::size_t added_bytes_;
  std::vector<match> waiting_;
  std::string read_through_;
  bool read_all_ = false;
};

}  // namespace waggle::ops
