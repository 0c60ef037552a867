#pragma once
// A mutable segment's rows sorted by id. A page inserts the rows that arrived since the last one, so a write
// invalidates nothing (ADR 0098). Any thread; none waits for a sort.
#include <array>
#include <memory>
#include <mutex>
#include <vector>

#include "storage/segment/row_source.hpp"

namespace waggle {

enum class id_collation : std::uint8_t;

class growing_id_order {
 public:
  using sorted = std::shared_ptr<const std::vector<std::uint32_t>>;

  /// The first `count` rows of `source`, and maybe later ones; deleted rows included. Calls `work_limit::check`.
  sorted rows(const row_source& source, std::size_t count, id_collation by) const;
  std::size_t bytes() const;

 private:
  mutable std::mutex mutex_;
  mutable std::array<sorted, 2> by_collation_;
};

}  // namespace waggle
