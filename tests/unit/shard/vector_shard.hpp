#pragma once
// A shard with default settings that is filled with given vectors, for tests of recall and paging.
#include <doctest/doctest.h>

#include <algorithm>

#include "shard_world.hpp"

namespace waggle::test {

using vector_list = std::vector<std::vector<float>>;

/// `centre` plus Gaussian noise.
inline std::vector<float> scattered(std::vector<float> centre, float deviation, std::mt19937_64& random) {
  std::normal_distribution<float> normal;
  for (float& value : centre) value += deviation * normal(random);
  return centre;
}

class vector_shard {
 public:
  vector_shard(metric measure, std::uint32_t dimension, hnsw_params hnsw = {})
      : core_(shard_config{key_of(1), measure, dimension, hnsw, encoding::none, directory_.path()}) {}

  /// Seals the vectors into a segment. A row's id is its seq, and its payload is {"n": seq % 10}.
  void add(std::span<const std::vector<float>> vectors) {
    for (const auto& vector : vectors) {
      row next;
      next.seq = seq_no(++seq_);
      next.data.id = point_id::trusted(std::to_string(seq_), true);
      next.data.vector = vector;
      next.data.payload = "{\"n\":" + std::to_string(seq_ % 10) + "}";
      REQUIRE(core_.insert(std::move(next)).has_value());
    }
    core_.freeze();
    build();
  }
  /// Deletes every `step`th row from seq `first` to `last`, and builds nothing.
  void erase(std::uint64_t first, std::uint64_t last, std::uint64_t step) {
    for (auto seq = first; seq <= last; seq += step) REQUIRE(core_.erase(seq_no(seq), seq_no(++seq_)).has_value());
    view_ = core_.publish();
  }
  void encode(encoding how) {
    core_.set_encoding(how);
    build();
  }

  shard_view::views views() const { return {&view_, 1}; }
  search_hits search(const vector_query& query) const {
    auto hits = shard_view::search(views(), query);
    REQUIRE(hits.has_value());
    return std::move(*hits);
  }
  /// For each query, the score of the tenth hit of an exact search.
  std::vector<float> tenth_scores(const vector_list& queries, const filter* accept) const {
    std::vector<float> scores;
    scores.reserve(queries.size());
    for (const auto& vector : queries) {
      scores.push_back(search({.vector = vector, .limit = 10, .accept = accept, .exact = true}).hits.back().score);
    }
    return scores;
  }
  /// Recall@10, with ties as hits.
  double recall(const vector_list& queries, const filter* accept, std::span<const float> tenth) const {
    double found = 0;
    for (std::size_t i = 0; i < queries.size(); ++i) {
      const auto hits = search({.vector = queries[i], .limit = 10, .accept = accept, .vectors = false}).hits;
      for (const auto& hit : hits) found += hit.score >= tenth[i] ? 1 : 0;
    }
    return found / static_cast<double>(10 * queries.size());
  }
  double recall(const vector_list& queries) const { return recall(queries, nullptr, tenth_scores(queries, nullptr)); }
  /// How many of the queries a graph answers without a scan.
  std::size_t answered_by_graph(const vector_list& queries) const {
    return static_cast<std::size_t>(std::ranges::count_if(queries, [this](const auto& vector) {
      const auto trace = search({.vector = vector, .limit = 10}).explain;
      return trace.graphs_walked > trace.walks_abandoned;
    }));
  }

 private:
  void build() {
    build_all(core_);
    sweep(core_);
    view_ = core_.publish();
  }

  scratch_directory directory_;
  shard_core core_;
  shard_view::view_ptr view_;
  std::uint64_t seq_ = 0;
};

}  // namespace waggle::test
