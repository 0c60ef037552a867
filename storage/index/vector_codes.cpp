#include "storage/index/vector_codes.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <limits>
#include <vector>

#include "base/time_slice.hpp"
#include "storage/index/graph_search.hpp"
#include "storage/index/kernels.hpp"
#include "storage/index/readable_row.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {
namespace {

constexpr float code_max = 127;
constexpr std::size_t sample_rows_max = 1024;
constexpr double cut_share = 0.01;  // of the sample's rows
constexpr std::size_t rows_per_task = 4096, rows_per_slice = 4;

float unit_of(const vector_block& block, std::size_t row) {
  return block.measure == metric::cosine ? block.inverse_norms[row] : 1.0f;
}

/// Whether `encode` gives every row its squared norm as its number.
bool numbers_are_norms(const vector_block& block) {
  if (block.measure != metric::cosine) return block.measure == metric::euclidean;
  return std::count(block.inverse_norms, block.inverse_norms + block.count, 0.0f) == 0;
}

/// The length of the first row if all others are within half a percent of it, else 0.
float common_length(const vector_block& block) {
  const auto squares = [&](std::size_t r) {
    const float* x = readable_row(block, r);
    return best_kernels().dot(x, x, block.dimension);
  };
  const float first = squares(0);
  for (std::size_t r = 0; r < block.count; ++r) {
    if (r % 64 == 0) end_slice_if_over();
    if (!(std::fabs(squares(r) - first) < first / 100)) return 0;
  }
  return std::sqrt(first);
}

/// The value that `share` of the others are below; changes their order.
float value_at(std::vector<float>& values, double share) {
  const auto at = values.begin() + static_cast<std::ptrdiff_t>(static_cast<double>(values.size() - 1) * share);
  std::nth_element(values.begin(), at, values.end());
  return *at;
}

int rounded(float value, float most) {
  const float cut = std::min(std::max(value, -most), most);
  return static_cast<int>(cut + std::copysign(0.5f, cut));
}

float steps_for(float largest, float most) { return largest > 0 && std::isfinite(most / largest) ? most / largest : 1.0f; }

}  // namespace

vector_codes::vector_codes(const vector_block& block)
    : count_(block.count),
      row_bytes_((block.dimension + code_lanes - 1) / code_lanes * code_lanes),
      rotation_(block.dimension),
      centre_(block.dimension, 0.0f),
      codes_(count_ * row_bytes_, std::int8_t{0}) {
  assert(block.dimension <= dimension_max);
  if (count_ == 0) return;
  std::vector<float> turned(block.dimension);
  measure(block, turned);
  row_numbers_.resize(count_);
  if (block.measure == metric::dot) common_length_ = common_length(block);
  recompute_norms_ = count_ >= recompute_norms_rows_min && block.dimension <= recompute_norms_dimension_max && numbers_are_norms(block);
  parallel_for(count_, rows_per_task, [&](std::size_t, std::size_t first, std::size_t end) {
    std::vector<float> values(block.dimension);
    for (std::size_t r = first; r < end; ++r) {
      if (r % rows_per_slice == 0) end_slice_if_over();
      turn(block, r, values.data());
      encode(block, values.data(), r);
    }
  });
}

void vector_codes::sketch(metric measure) {
  if (count_ < row_sketch::rows_min || centre_.size() < row_sketch::dimension_min || row_bytes_ > row_sketch::lanes_max) return;
  sketch_.emplace(count_, row_bytes_);
  const bool dot = measure == metric::dot;
  parallel_for(count_, rows_per_task, [&](std::size_t, std::size_t first, std::size_t end) {
    for (auto r = static_cast<std::uint32_t>(first); r < end; ++r) {
      if (r % rows_per_slice == 0) end_slice_if_over();
      sketch_->set(r, row(r), dot ? 0 : row_numbers_[r], dot ? row_numbers_[r] : 1);
    }
  });
}

void vector_codes::add_four_bits(const graph_view& graph, const vector_block& block) {
  // Fewer codes stay in the processor's cache.
  constexpr std::size_t bytes_min = 2 << 20;
  if (codes_.size() < bytes_min || centre_.size() < four_bit_codes::dimension_min || !four_bit_codes::is_supported()) return;
  four_bits_.emplace(code_rows{row(0), row_numbers_.data(), 1, block.measure == metric::dot}, count_, row_bytes_);
  if (!four_bits_suffice(graph, block)) four_bits_.reset();
}

std::size_t vector_codes::bytes() const {
  return codes_.size() + (centre_.size() + row_numbers_.size()) * sizeof(float) + rotation_.bytes() + (sketch_ ? sketch_->bytes() : 0) +
         (four_bits_ ? four_bits_->bytes() : 0);
}

void vector_codes::turn(const vector_block& block, std::size_t r, float* out) const {
  const float* x = readable_row(block, r);
  const float unit = unit_of(block, r);
  for (std::size_t i = 0; i < block.dimension; ++i) out[i] = x[i] * unit;
  rotation_.turn(out);
}

void vector_codes::measure(const vector_block& block, std::vector<float>& turned) {
  const std::size_t step = (count_ + sample_rows_max - 1) / sample_rows_max, samples = (count_ + step - 1) / step;
  std::vector<float> sample(samples * block.dimension), column(samples), largest(samples, 0.0f);
  for (std::size_t s = 0; s < samples; ++s) {
    end_slice_if_over();
    turn(block, s * step, turned.data());
    for (std::size_t i = 0; i < block.dimension; ++i) sample[i * samples + s] = turned[i];
  }
  for (std::size_t i = 0; i < block.dimension; ++i) {
    end_slice_if_over();
    const auto first = sample.begin() + static_cast<std::ptrdiff_t>(i * samples);
    column.assign(first, first + static_cast<std::ptrdiff_t>(samples));
    centre_[i] = value_at(column, 0.5);
    for (std::size_t s = 0; s < samples; ++s) largest[s] = std::max(largest[s], std::fabs(first[static_cast<std::ptrdiff_t>(s)] - centre_[i]));
  }
  // All rows alike: any step will do.
  steps_per_unit_ = steps_for(value_at(largest, 1 - cut_share), code_max);
}

void vector_codes::encode(const vector_block& block, const float* turned, std::size_t r) {
  float steps = steps_per_unit_;
  if (block.measure == metric::dot) {
    float largest = 0;
    for (std::size_t i = 0; i < centre_.size(); ++i) largest = std::max(largest, std::fabs(turned[i] - centre_[i]));
    steps = steps_for(largest, code_max);
    row_numbers_[r] = 1 / steps;
  }
  // Copies, which a store of a byte cannot change: the loop is vectorised.
  std::int8_t* const code = codes_.data() + r * row_bytes_;
  const float* const centre = centre_.data();
  int squares = 0;
  for (std::size_t i = 0, dimension = centre_.size(); i < dimension; ++i) {
    const int value = rounded((turned[i] - centre[i]) * steps, code_max);
    code[i] = static_cast<std::int8_t>(value);
    squares += value * value;
  }
  if (block.measure != metric::dot) row_numbers_[r] = static_cast<float>(squares);
  // A row without a direction is at a right angle to all: at a squared distance of 2, not 1.
  if (unit_of(block, r) == 0) row_numbers_[r] += std::min(steps * steps, 1e30f);
}

coded_query::coded_query(const vector_codes& codes, const prepared_query& query)
    : codes_(codes), measure_(query.measure()), rows_{codes.row(0), codes.row_numbers_.data(), 1, measure_ == metric::dot}, values_(codes.row_bytes_) {
  std::vector<float> turned(query.data(), query.data() + query.dimension());
  codes.rotation_.turn(turned.data());
  // q·x = q·centre + q·(x - centre), of which the first part is the same for all rows. |q - x|² = |q - centre|² + |x - centre|² -
  // 2 (q - centre)·(x - centre), the same.
  if (measure_ != metric::dot)
    for (std::size_t i = 0; i < turned.size(); ++i) turned[i] -= codes.centre_[i];
  float largest = 0;
  for (const float v : turned) largest = std::max(largest, std::fabs(v));
  // The query may be finer than the codes, as long as the sum fits.
  constexpr float sum_max = 2147483000.0f;
  const float most = std::floor(std::min<float>(code_query::value_max, sum_max / (code_max * static_cast<float>(codes.row_bytes_))));
  const float steps = steps_for(largest, most);
  for (std::size_t i = 0; i < turned.size(); ++i) values_.set(i, static_cast<std::int16_t>(rounded(turned[i] * steps, most)));
  // Finite times any product: an infinite one would make NaN of a product that is 0.
  rows_.weight = std::min(2 * codes.steps_per_unit_ / steps, 1e28f);
  walked_rows_ = rows_;
  walked_rows_.recompute_norms = codes.recompute_norms_;
  static const kernels& k = best_kernels();
  const float squares = k.dot(turned.data(), turned.data(), turned.size());
  if (measure_ == metric::dot) {
    at_centre_ = -k.dot(turned.data(), codes.centre_.data(), turned.size());
    unit_ = 1 / steps;
    length_ = std::sqrt(squares);
    // Among rows of one length, products fall as squared distances grow. The slack keeps the origin in front of all rows, despite their codes' errors.
    constexpr float slack = 1.02f;
    const float most_product = slack * length_ * codes.common_length_, own = (-most_product - at_centre_) * steps;
    if (most_product > 0 && std::isfinite(own)) origin_ = own;
    return;
  }
  const float own = -squares * codes.steps_per_unit_ * codes.steps_per_unit_;
  if (std::isfinite(own)) origin_ = own;
}

std::unique_ptr<row_distances> vector_codes::distances_from(const prepared_query& query) const { return std::make_unique<coded_query>(*this, query); }

std::optional<float> coded_query::least(const neighbor& n) const {
  // In steps. Rounding moves a row by 1/12 squared in each dimension, and towards the query by 0.29 give or take: hardly ever by this.
  constexpr float moved_max = 0.75f;
  if (measure_ == metric::dot) {
    const float least = at_centre_ + unit_ * n.distance - moved_max * codes_.row_numbers_[n.row] * length_;
    return std::isfinite(least) ? std::optional(least) : std::nullopt;
  }
  if (!origin_) return std::nullopt;
  const float squares = std::max(0.0f, n.distance - *origin_ - static_cast<float>(codes_.centre_.size()) / 8);
  const float length = std::max(0.0f, std::sqrt(squares) - moved_max) / codes_.steps_per_unit_;
  return measure_ == metric::cosine ? length * length / 2 - 1 : length * length;
}

float coded_query::number_at(float distance) const {
  if (!origin_) return std::numeric_limits<float>::infinity();
  if (measure_ == metric::dot) return (distance - at_centre_) / unit_;
  const float squares = measure_ == metric::cosine ? 2 + 2 * distance : distance;
  return *origin_ + squares * codes_.steps_per_unit_ * codes_.steps_per_unit_ + static_cast<float>(codes_.centre_.size()) / 12;
}

std::unique_ptr<sketch_query> coded_query::sketched() const {
  return codes_.sketch_ ? std::make_unique<sketch_query>(*codes_.sketch_, values_, rows_.scales ? 1 : rows_.weight) : nullptr;
}

std::optional<four_bit_query> coded_query::by_four_bits() const {
  if (!codes_.four_bits_) return std::nullopt;
  return four_bit_query(*codes_.four_bits_, values_, rows_.scales ? 1 : rows_.weight, origin_);
}

void coded_query::prefetch(const std::uint32_t* rows, std::size_t count) const {
  prefetch_rows(codes_.row(0), codes_.row_bytes_, rows, count);
  for (std::size_t i = 0; i < count; ++i) __builtin_prefetch(&codes_.row_numbers_[rows[i]]);
}

void coded_query::distances_to(const std::uint32_t* rows, std::size_t count, float* out) const {
  measure_rows_(values_, rows_, {rows, count}, later_rows(values_, {rows, count}), out);
}

void coded_query::distances_before(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next, float* out) const {
  measure_rows_(values_, walked_rows_, {rows, count}, next.empty() ? later_rows(values_, {rows, count}) : next, out);
}

}  // namespace waggle
