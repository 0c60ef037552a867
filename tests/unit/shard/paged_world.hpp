#pragma once
// A directory for paged segments, plain or encrypted, and rows to write into it.
#include <doctest/doctest.h>

#include <filesystem>

#include "shard_world.hpp"
#include "storage/seal/guard.hpp"
#include "storage/segment/block_cache.hpp"
#include "storage/segment/segment_writer.hpp"

namespace waggle::test {

inline constexpr std::uint64_t mib = 1U << 20U;
inline const std::atomic<bool> not_cancelled{false};

/// A shard's directory, and the node's memory.
struct disk_world {
  explicit disk_world(bool encrypted = false, std::uint64_t budget_bytes = 64 * mib)
      : budget(std::make_shared<memory_budget>(budget_bytes)), cache(std::make_shared<block_cache>(budget)) {
    const auto master = []() -> result<secret_key> { return secret_key(std::string(secret_key::size, 'k')); };
    if (encrypted) {
      const auto keys = key_ring::open(root.path(), master).value();
      REQUIRE(keys->make(key_of(1).owner).has_value());
      guard_data(root.path(), keys);
    }
    std::filesystem::create_directories(directory);
  }
  ~disk_world() { leave_open(root.path()); }

  scratch_directory root;
  std::string directory = root.path() + "/" + to_string(key_of(1).owner), path = directory + "/file";
  std::shared_ptr<memory_budget> budget;
  std::shared_ptr<block_cache> cache;
};

/// Rows in memory, and the plan of their file.
struct paged_sample {
  paged_sample(metric measure, std::uint32_t dimension, std::uint32_t rows, encoding codes)
      : run(measure, dimension, rows),
        plan{key_of(1), measure, dimension, {seq_no(1), seq_no(rows)}, hnsw_params{8, 40, 40}} {
    row_source_of_chance chance(5, dimension);
    const std::vector<float> repeated(dimension, 1);
    for (std::uint32_t i = 0; i < rows; ++i) {
      auto made = chance.make(i + 1, "id-" + std::to_string(i));
      // Integers from the engine's own numbers are the same everywhere.
      for (auto& value : made.data.vector) value = static_cast<float>(chance.below(201)) - 100;
      if (i % 8 == 7) made.data.vector = repeated;
      run.append(std::move(made));
      picks.push_back({&run, i});
    }
    plan.product_codes = codes == encoding::pq;
    plan.paged_as = codes;
  }

  void write(const std::string& path) const { REQUIRE(write_segment(path, plan, picks, not_cancelled).has_value()); }
  result<std::shared_ptr<segment>> open(const std::string& path, const std::shared_ptr<block_cache>& cache) const {
    return open_segment(path, plan.key, plan.measure, plan.dimension, *plan.paged_as, {}, cache);
  }
  bool has_rows_of(const segment& file) const {
    return std::ranges::all_of(picks, [&](const picked_row& pick) {
      const auto read = file.row(pick.number), wanted = run.row(pick.number);
      return read.id == wanted.id && read.payload == wanted.payload && std::ranges::equal(read.vector, wanted.vector) &&
             std::ranges::equal(read.sparse.values, wanted.sparse.values);
    });
  }

  mutable_segment run;
  segment_plan plan;
  std::vector<picked_row> picks;
};

}  // namespace waggle::test
