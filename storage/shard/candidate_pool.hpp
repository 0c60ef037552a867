#pragma once
// The candidates that binary codes have found in all paged segments of a search (ADR 0122). Their vectors are read in
// one order, nearest first, so the search reads what one large segment would. One search; one thread.
#include <cstdint>
#include <span>
#include <vector>

#include "storage/index/vector_block.hpp"
#include "storage/shard/ranking.hpp"

namespace waggle {

class candidate_pool {
 public:
  /// Whether the part is paged, and its codes give lower bounds that are worth comparing.
  static bool suits(const searched_part& part);

  /// `best` collects the nearest `limit`. All arguments outlive the pool.
  candidate_pool(std::span<const searched_part> parts, const prepared_query& query, std::size_t limit, ranking& best)
      : parts_(parts), query_(query), limit_(limit), best_(best) {}

  /// `found` are visible rows that match, with their distances by codes. Each part is added or scanned at most once.
  void add(std::uint32_t part, std::span<const neighbor> found);

  // These return how many distances they have computed.

  /// Adds the part's nearest matches by codes, as many as a graph search with this `ef` would.
  std::size_t scan(std::uint32_t part, std::size_t ef);
  /// For where the order of codes cannot be trusted: rescores every match that they do not rule out by a wide margin.
  std::size_t scan_thoroughly(std::uint32_t part);
  /// Offers the candidates that may be among the nearest, and empties the pool.
  std::size_t rescore();

 private:
  struct candidate {
    float estimate, least;
    std::uint32_t part, row;
  };
  vector_block block_of(std::uint32_t part) const { return parts_[part].rows().stretch_at(0).block; }
  /// `margin` multiplies the error that the codes allow for.
  void add(std::uint32_t part, const row_distances& estimates, std::span<const neighbor> found, float margin);
  void offer_batch(std::span<candidate> batch);

  std::span<const searched_part> parts_;
  const prepared_query& query_;
  std::size_t limit_;
  ranking& best_;
  std::vector<candidate> candidates_;
};

}  // namespace waggle
