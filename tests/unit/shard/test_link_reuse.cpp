// An update costs what it changes: builds count the rows that they had to link (ADR 0102).
#include <doctest/doctest.h>

#include <fstream>
#include <numeric>
#include <set>

#include "storage/index/graph_walk.hpp"
#include "vector_shard.hpp"

namespace waggle::test {
namespace {

/// Runs builds on sources of the test's choice. A point has a default vector, and the same reversed as "named".
class relinking {
 public:
  static constexpr std::uint32_t dimension = 16;
  relinking() {
    config.hnsw.m = 8;
    config.hnsw.ef_construction = 64;
    config.bounds.graph_rows_min = 100;
    config.spaces.push_back({"named", default_layout(metric::euclidean, dimension), config.hnsw});
  }

  vector_list draw(std::size_t count) {
    vector_list all(count);
    for (auto& vector : all) vector = scattered(std::vector<float>(dimension), 1, random);
    return all;
  }

  /// `shift` changes the named vectors alone.
  build_job::source rows_of(const vector_list& vectors, float shift = 0) {
    auto run = std::make_shared<mutable_segment>(metric::euclidean, dimension, vectors.size());
    for (const auto& vector : vectors) {
      row next;
      next.seq = seq_no(++seq);
      next.data.id = point_id::trusted(std::to_string(seq), true);
      next.data.vector = vector;
      next.data.named.push_back({"named", config.spaces[0].layout, {vector.rbegin(), vector.rend()}, {}});
      next.data.named[0].values[0] += shift;
      run->append(std::move(next));
    }
    return {run, vectors.size()};
  }

  /// Deletes so many random rows of the newest segment, and returns their vectors.
  vector_list take(std::size_t count) {
    std::vector<std::uint32_t> rows(file().rows());
    std::iota(rows.begin(), rows.end(), 0U);
    std::shuffle(rows.begin(), rows.end(), random);
    vector_list taken;
    for (const auto number : std::span(rows).first(count)) {
      const auto vector = newest->row(number).vector;
      taken.emplace_back(vector.begin(), vector.end());
      newest->mark_deleted(number, ++seq);
    }
    return taken;
  }

  build_job job(std::vector<build_job::source> sources) {
    const segment_ref target{std::to_string(++files_) + segment_ending(config.hnsw), {seq_no(1), seq_no(seq)}};
    return {job_kind::build, config, target, std::move(sources)};
  }
  /// Returns the rows that were linked, in both graphs together.
  std::size_t run(const build_job& due) {
    const auto built = due.run(never);
    REQUIRE(built.has_value());
    newest = std::make_shared<sealed_run>(built->file);
    return built->rows_linked;
  }
  std::size_t merge(const vector_list& vectors, float shift = 0) {
    return run(job({sealed(), rows_of(vectors, shift)}));
  }
  const segment& file() const { return *newest->file(); }
  build_job::source sealed() const { return {newest, file().rows(), true}; }

  scratch_directory directory;
  shard_config config{key_of(1), metric::euclidean, dimension, {}, encoding::none, directory.path(), {}};
  std::mt19937_64 random{7};  // NOLINT(bugprone-random-generator-seed): reproducible
  std::uint64_t seq = 0;
  std::shared_ptr<sealed_run> newest;
  const std::atomic<bool> never{false};

 private:
  int files_ = 0;
};

/// Level, and the last coordinates of both ends: the graph without its row numbers.
std::multiset<std::tuple<std::uint32_t, float, float>> edges_of(const segment& part) {
  std::multiset<std::tuple<std::uint32_t, float, float>> edges;
  const auto& graph = *part.graph();
  const auto name = [&](std::uint32_t row) { return part.vectors().row(row)[relinking::dimension - 1]; };
  for (std::uint32_t row = 0; row < graph.count; ++row)
    for (std::uint32_t level = 0; level <= graph.level_of(row); ++level)
      for (const auto to : level == 0 ? std::span(graph.level0_list(row), graph.stride)
                                      : std::span(graph.upper_list(row, level), graph.m))
        if (to != no_row) edges.emplace(level, name(row), name(to));
  return edges;
}

/// Recall@10 at an ef so small that worse links show.
double narrow_recall(const segment& part, const vector_list& queries) {
  const auto block = part.vectors();
  search_scratch scratch;
  double found = 0;
  for (const auto& vector : queries) {
    std::vector<float> squares(block.count);
    for (std::size_t row = 0; row < block.count; ++row)
      for (std::size_t i = 0; i < vector.size(); ++i)
        squares[row] += (block.row(row)[i] - vector[i]) * (block.row(row)[i] - vector[i]);
    auto ranked = squares;
    std::ranges::nth_element(ranked, ranked.begin() + 9);
    const prepared_query query(block.measure, vector);
    const auto walked = walk_graph(*part.graph(), exact_distances(block, query), 16, {}, scratch);
    for (const auto& hit : walked.nearest) found += squares[hit.row] <= ranked[9] ? 1 : 0;
  }
  return found / static_cast<double>(10 * queries.size());
}

TEST_CASE("link reuse: rows that are written again in any order get the same graphs") {
  relinking w;
  auto vectors = w.draw(1000);
  std::fill_n(vectors.begin(), 100, vectors[500]);
  std::fill_n(vectors.begin() + 100, 5, vectors[501]);
  REQUIRE(w.run(w.job({w.rows_of(vectors)})) == 2000);
  const auto first = w.newest;
  for (const std::size_t count : {1000, 1, 600, 1000}) {
    CHECK(w.merge(w.take(count)) == 0);
    CHECK(edges_of(w.file()) == edges_of(*first->file()));
    CHECK(edges_of(*w.file().spaces()[0]) == edges_of(*first->file()->spaces()[0]));
  }
}

TEST_CASE("link reuse: only new vectors are linked") {
  relinking w;
  w.run(w.job({w.rows_of(w.draw(500))}));
  SUBCASE("in the space that changed") { CHECK(w.merge(w.take(3), 1) == 3); }
  SUBCASE("however small the change") {
    auto vectors = w.take(500);
    vectors[3][9] = std::nextafter(vectors[3][9], 100.0F);
    CHECK(w.merge(vectors) == 2);
  }
  SUBCASE("a second copy is new") {
    auto vectors = w.take(500);
    vectors.push_back(vectors[0]);
    CHECK(w.merge(vectors) == 2);
  }
  SUBCASE("a graph of which an eighth is gone is not continued") {
    auto vectors = w.take(500);
    vectors.resize(437);
    CHECK(w.merge(vectors) == 2 * 437);
  }
  SUBCASE("nor is one with other parameters") {
    ++w.config.spaces[0].hnsw.ef_construction;
    CHECK(w.merge(w.take(500)) == 500);
    CHECK(w.run(w.job({{w.newest, 500, false}})) == 500);
  }
  SUBCASE("rows that die while a build waits keep their links for the next") {
    auto waiting = w.job({w.sealed(), w.rows_of(w.draw(10))});
    waiting.keep_rows_deleted_after(seq_no(w.seq));
    w.take(400);
    CHECK(w.run(waiting) == 20);
    CHECK(w.file().rows() == 510);
  }
}

TEST_CASE("link reuse: a segment outside the build lends its links, unless it is damaged") {
  relinking w;
  w.run(w.job({w.rows_of(w.draw(500))}));
  auto job = w.job({w.rows_of(w.take(500))});
  job.borrow_links_from({w.sealed()});
  SUBCASE("sound") { CHECK(w.run(job) == 0); }
  SUBCASE("damaged") {
    const auto& mapping = w.file().mapping();
    const auto at = reinterpret_cast<const char*>(w.file().graph()->level0.data()) - mapping.bytes().data();
    std::fstream(mapping.path()).seekp(at) << std::string(4096, 'x');
    const auto built = job.run(w.never);
    REQUIRE_FALSE(built.has_value());
    CHECK(built.error().code == ec::corrupt_data);
    CHECK(w.directory.files().size() == 1);
    CHECK(w.run(job) == 1000);
  }
}

TEST_CASE("link reuse: recall holds while updates replace the vectors little by little") {
  relinking w;
  const auto queries = w.draw(400);
  w.run(w.job({w.rows_of(w.draw(2000))}));
  int continued = 0;
  std::vector<double> late;  // recall of continued graphs, once most vectors have been replaced
  for (int round = 0; round < 40; ++round) {
    auto vectors = w.take(1500);
    std::ranges::copy(w.draw(100), vectors.begin());
    const auto linked = w.merge(vectors);
    REQUIRE((linked == 200 || linked == 4000));
    continued += linked == 200 ? 1 : 0;
    if (linked == 200 && round >= 25) late.push_back(narrow_recall(w.file(), queries));
  }
  CHECK(continued >= 18);  // 24 are expected
  const double updated = std::accumulate(late.begin(), late.end(), 0.0) / static_cast<double>(late.size());
  REQUIRE(w.run(w.job({w.rows_of(w.take(2000))})) == 4000);
  const double fresh = narrow_recall(w.file(), queries);
  CHECK(fresh > 0.8);
  CHECK(updated > fresh - 0.02);
}

}  // namespace
}  // namespace waggle::test
