#include "storage/index/batch_scan.hpp"

#include <cblas.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "base/time_slice.hpp"

namespace waggle {
namespace {

class batch_scanner {
 public:
  batch_scanner(const vector_block& block, std::span<const batch_query> queries)
      : block_(block),
        queries_(queries),
        rounding_(2 * static_cast<float>(block.dimension + 4) * std::numeric_limits<float>::epsilon()) {
    for (const auto& one : queries) {
      matrix_.insert(matrix_.end(), one.query->data(), one.query->data() + block.dimension);
      lengths_.push_back(length_of(one.query->data()));
      bounds_.push_back(one.nearest->bound());
    }
  }

  void run(row_predicate skipped) {
    constexpr std::size_t floats_per_step = 32768;
    const auto step = std::clamp<std::size_t>(floats_per_step / block_.dimension, 16, 256);
    const int width = static_cast<int>(queries_.size()), depth = static_cast<int>(block_.dimension);
    std::vector<float> products(step * queries_.size());
    for (std::size_t first = 0; first < block_.count; first += step) {
      end_slice_if_over();
      const auto rows = std::min(step, block_.count - first);
      const float* values = read_rows(first, rows);
      cblas_sgemm(CblasRowMajor, CblasNoTrans, CblasTrans, static_cast<int>(rows), width, depth, 1, values, depth,
                  matrix_.data(), depth, 0, products.data(), width);
      for (std::size_t i = 0; i < rows; ++i) {
        const auto row = static_cast<std::uint32_t>(first + i);
        if (!skipped(row)) offer(row, values + i * block_.dimension, &products[i * queries_.size()]);
      }
    }
  }

 private:
  static constexpr float square_min = 1e-30F;

  /// Never too short, also where the squares underflow.
  float length_of(const float* values) const {
    return std::sqrt(best_kernels().dot(values, values, block_.dimension) + square_min);
  }

  const float* read_rows(std::size_t first, std::size_t count) {
    if (block_.reader == nullptr) return block_.row(first);
    auto part = block_;
    part.data = block_.row(first);
    part.count = count;
    copies_.resize(count * block_.dimension);
    block_.reader->read(part, nullptr, count, copies_.data());
    return copies_.data();
  }

  void offer(std::uint32_t row, const float* values, const float* products) {
    const float length = length_of(values);
    const bool euclidean = block_.measure == metric::euclidean;
    const float scale = block_.measure == metric::cosine ? block_.inverse_norms[row] : 1;
    const float of_product = euclidean ? 2 : scale, of_squares = euclidean ? 1 - 2 * rounding_ : 0;
    const float of_length = euclidean ? 0 : rounding_ * length * scale;
    // Without branches, so that the count is vectorized.
    const auto is_ruled_out = [&](std::size_t q) {
      const float least = of_squares * (length * length + lengths_[q] * lengths_[q] - 4 * square_min) -
                          of_product * products[q] - of_length * lengths_[q];
      return static_cast<unsigned>(least > bounds_[q]) &
             static_cast<unsigned>(least < std::numeric_limits<float>::max());
    };
    unsigned ruled_out = 0;
    for (std::size_t q = 0; q < queries_.size(); ++q) ruled_out += is_ruled_out(q);
    if (ruled_out == queries_.size()) return;
    for (std::size_t q = 0; q < queries_.size(); ++q) {
      if (is_ruled_out(q) != 0 || row == queries_[q].without) continue;
      float distance = 0;
      distances_to(block_, *queries_[q].query, &row, 1, &distance);
      queries_[q].nearest->push({distance, row});
      bounds_[q] = queries_[q].nearest->bound();
    }
  }

  const vector_block& block_;
  std::span<const batch_query> queries_;
  float rounding_;  ///< the relative error of two sums of products, whatever their order
  std::vector<float> matrix_, lengths_, bounds_;
  std::vector<float> copies_;  ///< of rows on disk
};

}  // namespace

void scan_batch(const vector_block& block, std::span<const batch_query> queries, row_predicate skipped) {
  // The scheduler accounts for the calling thread only.
  [[maybe_unused]] static const bool single_threaded = (openblas_set_num_threads(1), true);
  if (!queries.empty()) batch_scanner(block, queries).run(skipped);
}

}  // namespace waggle
