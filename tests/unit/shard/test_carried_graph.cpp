#include <doctest/doctest.h>

#include <cstdlib>

#include "shard_world.hpp"
#include "storage/segment/carried_graph.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {
constexpr std::size_t rows = 60;
const std::atomic<bool> never{false};

struct small_shard {
  scratch_directory directory;
  shard_core core{config()};
  shard_config config() const {
    shard_config c{key_of(1), metric::euclidean, 2, {}, encoding::none, directory.path(), {}};
    c.hnsw.m = 4;
    c.bounds.graph_rows_min = 10;
    return c;
  }
  /// The first `count` points of one list, by `step`, which has no divisor in common with that.
  explicit small_shard(std::size_t count = rows, std::size_t step = 1) {
    for (std::size_t i = 0; i < count; ++i) {
      const auto n = i * step % count;
      auto one = row_source_of_chance(n, 2).make(i + 1, "p" + std::to_string(n));
      one.data.vector = {static_cast<float>(n % 8), static_cast<float>(n * n % 61)};
      REQUIRE(core.insert(std::move(one)).has_value());
    }
  }
  std::string piece() {
    core.freeze();
    build_all(core);
    return read_graph_piece(directory.path(), {key_of(1), config().hnsw}).value();
  }
  result<std::size_t> build_on(std::string piece) {
    core.carry_graph({std::move(piece)});
    const auto built = core.next_job()->run(never);
    REQUIRE((built && built->file->graph() && built->carried));
    return *built->carried;
  }
};
}  // namespace

TEST_CASE("carried graph: the golden piece finds its rows in any order, unless most are gone") {
  const std::string golden = WAGGLE_GOLDEN "/graph_piece_v1.bin";
  if (std::getenv("WAGGLE_GOLDEN_WRITE")) write_file(golden, small_shard().piece());
  CHECK(small_shard(rows, 7).build_on(read_file(golden)).value() == rows);
  CHECK(small_shard(90, 7).build_on(read_file(golden)).value() == rows);
  CHECK(small_shard(40, 7).build_on(read_file(golden)).value() == 40);
  CHECK(small_shard(20, 7).build_on(read_file(golden)).error().code == ec::conflict);
}

TEST_CASE("carried graph: only of that shard, with those parameters") {
  small_shard from, to;
  const auto piece = from.piece();
  auto other = from.config().hnsw;
  CHECK_FALSE(read_graph_piece(from.directory.path(), {key_of(2), other}).has_value());
  ++other.ef_construction;
  CHECK(read_graph_piece(from.directory.path(), {key_of(1), other}).value().empty());
  to.core.set_hnsw(other);
  CHECK(to.build_on(piece).error().code == ec::conflict);
}

TEST_CASE("carried graph: any change is refused but that of a hash, which loses a row") {
  small_shard from;
  const auto piece = from.piece();
  const auto joins = [&from](std::vector<std::string> pieces) { return carried_graph::join(pieces, from.config().hnsw).has_value(); };
  std::size_t taken = 0;
  for (std::size_t at = 0; at < piece.size(); ++at) {
    auto changed = piece;
    changed[at] ^= 1;
    taken += joins({changed});
    REQUIRE_FALSE(joins({piece.substr(0, at)}));
  }
  CHECK(taken == rows * sizeof(std::uint64_t));
  CHECK_FALSE(joins({piece, piece}));
  CHECK_FALSE(joins({}));
}
