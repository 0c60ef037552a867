// An interrupted graph build continues from its checkpoint, and no other file is taken for one.
#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <numeric>
#include <string>
#include <vector>

#include "shard_world.hpp"
#include "storage/segment/graph_checkpoint.hpp"
#include "tests/unit/index/vectors.hpp"

namespace waggle::test {
namespace {

constexpr hnsw_params checkpoint_params{8, 60, 40};

std::vector<std::uint64_t> seqs_from(std::uint64_t first, std::size_t count) {
  std::vector<std::uint64_t> seqs(count);
  std::iota(seqs.begin(), seqs.end(), first);
  return seqs;
}

/// Builds until `stop_at` rows are saved; returns the row counts of the checkpoints, and the graph if it was finished.
auto build_saving(const graph_checkpoint& to, const vector_block& block, const earlier_graph* from,
                  std::size_t stop_at) {
  std::atomic<bool> cancel = false;
  std::vector<std::size_t> saved;
  const auto save = [&](const unfinished_graph& graph) {
    REQUIRE(to.save(graph).has_value());
    saved.push_back(static_cast<std::size_t>(std::ranges::count(graph.linked, true)));
    cancel = saved.back() >= stop_at;
  };
  auto graph = build_graph(block, checkpoint_params, cancel, from, {500, save});
  return std::pair(saved, std::move(graph));
}

double narrow_recall(const graph_data& graph, const vector_block& block, const vectors& queries) {
  search_scratch scratch;
  std::size_t hits = 0;
  for (std::size_t i = 0; i < queries.count(); ++i) {
    const prepared_query query(block.measure, queries.at(i));
    top_k truth(10), found(10);
    scan(block, query, {}, truth);
    search_graph(graph.view(), block, query, 16, {}, found, scratch);
    const auto last = truth.bound();
    for (const auto& hit : found.sorted()) hits += hit.distance <= last ? 1 : 0;
  }
  return static_cast<double>(hits) / static_cast<double>(10 * queries.count());
}

/// Four rows, of which the third is not linked yet.
struct small_checkpoint {
  small_checkpoint() {
    links.assign(std::size_t{4} * stride, no_row);
    for (std::uint32_t row = 0; row < 4; ++row)
      for (std::uint32_t i = 0; i < 2; ++i) links[(row * stride) + i] = (row + i + 1) % 4;
    graph_view view;
    view.count = 4;
    view.stride = stride;
    view.level0 = links;
    REQUIRE(graph_checkpoint(directory.path(), of).save({view, {true, true, false, true}, 2}).has_value());
    path = directory.path() + "/" + directory.files().at(0);
  }

  std::uint32_t stride = graph_view::stride_for(checkpoint_params.m);
  scratch_directory directory;
  std::vector<float> values{0, 1, 2, 3, 4, 5, 6, 7};
  std::vector<std::uint64_t> seqs{3, 4, 8, 9};
  graph_checkpoint::subject of{
      key_of(1), "title", checkpoint_params, seqs, {values.data(), 4, 2, nullptr, metric::euclidean}};
  std::vector<std::uint32_t> links;
  std::string path;
};

}  // namespace

TEST_CASE("a build that is interrupted twice goes on where it was, and its graph is as good") {
  const auto set = clustered(8000, 24, 20, 3), queries = clustered(500, 24, 20, 3, 1);
  const auto block = set.block(metric::euclidean);
  const auto seqs = seqs_from(1, block.count);
  const scratch_directory directory;
  graph_checkpoint checkpoint(directory.path(), {key_of(1), "", checkpoint_params, seqs, block});
  CHECK_FALSE(checkpoint.load());
  std::optional<earlier_graph> from;
  for (const std::size_t stop_at : {3000, 6500}) {
    const auto [saved, graph] = build_saving(checkpoint, block, from ? &*from : nullptr, stop_at);
    REQUIRE_FALSE(graph.has_value());
    CHECK(saved.front() > (from ? from->rows_in_block() : 0));
    from = checkpoint.load();
    CHECK(from.value_or(earlier_graph()).rows_in_block() == saved.back());
    CHECK(from.value_or(earlier_graph()).unrefined == saved.back());
  }
  const auto continued = build_saving(checkpoint, block, from ? &*from : nullptr, SIZE_MAX).second.value();
  const auto whole = build_graph(block, checkpoint_params, std::atomic<bool>(false)).value();
  CHECK(narrow_recall(continued, block, queries) > narrow_recall(whole, block, queries) - 0.01);
  delete_graph_checkpoints(directory.path());
  CHECK(directory.files().empty());
}

TEST_CASE("a golden graph checkpoint gives the links of the rows that are still the same") {
  small_checkpoint small;
  const auto golden = std::string(WAGGLE_GOLDEN) + "/graph_checkpoint_v1.bin";
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) write_file(golden, read_file(small.path));
  CHECK(read_file(golden) == read_file(small.path));
  graph_checkpoint checkpoint(small.directory.path(), small.of);
  const auto saved = checkpoint.load().value_or(earlier_graph());
  REQUIRE(saved.rows == std::vector<std::uint32_t>{0, 1, 3});
  CHECK(saved.unrefined == 2);
  for (std::uint32_t row = 0; const auto& list : {std::vector{1U, no_row}, {2U, no_row}, {0U, 1U, no_row}})
    CHECK(std::ranges::equal(std::span(saved.graph.level0_list(row++), list.size()), list));
  small.seqs.back() = 10;
  small.values.front() = -1;
  CHECK(checkpoint.load().value_or(earlier_graph()).rows == std::vector<std::uint32_t>{no_row, 1, no_row});
}

TEST_CASE("a checkpoint that is damaged or another graph's is ignored") {
  const small_checkpoint small;
  std::vector<graph_checkpoint::subject> others(5, small.of);
  others[0].key = key_of(2);
  others[1].space = "body";
  others[2].params.m = 9;
  others[3].params.ef_construction = 61;
  others[4].block.measure = metric::dot;
  for (const auto& other : others) CHECK_FALSE(graph_checkpoint(small.directory.path(), other).load());
  graph_checkpoint checkpoint(small.directory.path(), small.of);
  REQUIRE(checkpoint.load());
  const auto bytes = read_file(small.path);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    write_file(small.path, bytes.substr(0, at));
    CHECK_FALSE(checkpoint.load());
    auto changed = bytes;
    ++changed[at];
    write_file(small.path, changed);
    CHECK_FALSE(checkpoint.load());
  }
}

}  // namespace waggle::test
