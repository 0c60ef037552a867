#pragma once
// The hits among a segment's groups of identical rows (ADR 0052), with one distance for each group. One search; one
// thread.
#include "storage/index/duplicate_rows.hpp"
#include "storage/shard/ranking.hpp"

namespace waggle {

/// Its functions return how many distances they computed.
struct duplicate_scan {
  const searched_part& part;
  std::uint32_t part_number;
  const prepared_query& query;
  std::size_t limit;
  const row_acceptor& accept;
  ranking& hits;

  std::size_t offer_groups(const duplicate_rows& duplicates) const;
  /// Also the other rows, which must be few. That is an exact search.
  std::size_t offer_all(const duplicate_rows& duplicates) const;
};

}  // namespace waggle
