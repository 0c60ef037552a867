#pragma once
// A shard beside a model of it, for tests of searches.
#include <doctest/doctest.h>

#include "shard_world.hpp"

namespace waggle::test {

struct shard_and_model {
  shard_and_model(metric measure, std::uint32_t dimension, std::size_t graph_rows_min)
      : chance(99, dimension), truth(measure), core(config(measure, dimension, graph_rows_min)) {}

  void insert(row r) {
    truth.rows[r.data.id.str()] = r;
    REQUIRE(core.insert(std::move(r)).has_value());
  }
  void erase(const std::string& id) {
    REQUIRE(core.erase(truth.rows.at(id).seq, seq_no(++seq)).has_value());
    truth.rows.erase(id);
  }
  shard_config config(metric measure, std::uint32_t dimension, std::size_t graph_rows_min) const {
    shard_config c;
    c.key = key_of(1);
    c.measure = measure;
    c.dimension = dimension;
    c.hnsw = {8, 60, 50};
    c.directory = directory.path();
    c.bounds.graph_rows_min = graph_rows_min;
    return c;
  }

  scratch_directory directory;
  row_source_of_chance chance;
  model truth;
  shard_core core;
  std::uint64_t seq = 0;
};

/// `rows` rows with n = 0 .. rows-1 and smooth vectors, sealed into one graph.
inline void fill_graph(shard_and_model& s, std::size_t rows) {
  for (std::size_t n = 0; n < rows; ++n) {
    row r;
    r.seq = seq_no(++s.seq);
    r.data.id = point_id::trusted("p" + std::to_string(n), false);
    r.data.vector = s.chance.smooth_vector();
    r.data.payload = "{\"n\":" + std::to_string(n) + "}";
    s.insert(std::move(r));
  }
  s.core.freeze();
  build_all(s.core);
}

inline vector_query query_for(std::span<const float> vector, std::size_t limit, const filter* accept = nullptr) {
  vector_query q;
  q.vector = vector;
  q.limit = limit;
  q.accept = accept;
  return q;
}

inline double recall(const std::vector<model::answer>& found, const std::vector<model::answer>& truth) {
  std::size_t same = 0;
  for (const auto& t : truth) same += std::find(found.begin(), found.end(), t) != found.end();
  return truth.empty() ? 1 : static_cast<double>(same) / static_cast<double>(truth.size());
}

inline void check_order(const search_hits& hits) {
  for (std::size_t i = 1; i < hits.hits.size(); ++i) {
    const auto &a = hits.hits[i - 1], &b = hits.hits[i];
    REQUIRE((a.score > b.score || (a.score == b.score && a.row.id < b.row.id)));
  }
}

}  // namespace waggle::test
