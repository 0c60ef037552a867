// The door to faiss, which finds the centroids.
#include "storage/index/product_codes.hpp"

#include <faiss/impl/ProductQuantizer.h>

#include <algorithm>
#include <cmath>
#include <vector>

// Of the libraries that faiss stands on; not every compiler has their headers.
extern "C" void omp_set_num_threads(int);
extern "C" void openblas_set_num_threads(int);

#include "storage/index/readable_row.hpp"

namespace waggle {
namespace {

constexpr std::size_t code_bits = 8, centroids_of_part = 1 << code_bits;
constexpr std::size_t sample_rows_max = 32 * centroids_of_part, sample_floats_max = 16 << 20;
constexpr int iterations = 8;

std::size_t centroid_bytes(std::size_t dimension) { return dimension * centroids_of_part * sizeof(float); }

struct part {
  std::size_t first, end;  ///< dimensions
  part(std::size_t number, std::size_t parts, std::size_t dimension) : first(number * dimension / parts), end((number + 1) * dimension / parts) {}
};

/// out[c] = the squared distance between that part of `x` and its centroid c, or their negative product.
void measure_part(const float* __restrict centroids, const part& of, const float* x, bool products, float* __restrict out) {
  std::fill_n(out, centroids_of_part, 0.0f);
  for (std::size_t d = of.first; d < of.end; ++d) {
    const float *at = centroids + d * centroids_of_part, value = x[d];
    if (products)
      for (std::size_t c = 0; c < centroids_of_part; ++c) out[c] -= value * at[c];
    else
      for (std::size_t c = 0; c < centroids_of_part; ++c) out[c] += (value - at[c]) * (value - at[c]);
  }
}

void turn_row(const vector_block& block, const rotation& by, std::size_t row, float* out) {
  const float unit = block.measure == metric::cosine ? block.inverse_norms[row] : 1.0f;
  const float* values = readable_row(block, row);
  std::transform(values, values + block.dimension, out, [unit](float v) { return v * unit; });
  by.turn(out);
}

/// faiss gets numbers from -1 to 1 around the sample's first row: its squares can't overflow then, and lose nothing to a common offset.
void train_part(std::span<const float> sample, std::size_t dimension, const part& of, float* centroids) {
  const std::size_t rows = sample.size() / dimension, width = of.end - of.first;
  const auto centred = [&](std::size_t i) { return double{sample[i / width * dimension + of.first + i % width]} - sample[of.first + i % width]; };
  std::vector<float> values(rows * width);
  double largest = std::numeric_limits<float>::min();
  for (std::size_t i = 0; i < values.size(); ++i) largest = std::max(largest, std::fabs(centred(i)));
  for (std::size_t i = 0; i < values.size(); ++i) values[i] = static_cast<float>(centred(i) / largest);
  faiss::ProductQuantizer quantizer(width, 1, code_bits);
  quantizer.cp.niter = iterations;
  quantizer.cp.min_points_per_centroid = 1;
  quantizer.train(rows, values.data());
  for (std::size_t c = 0; c < centroids_of_part; ++c)
    for (std::size_t d = of.first; d < of.end; ++d)
      centroids[d * centroids_of_part + c] = static_cast<float>(sample[d] + largest * quantizer.get_centroids(0, c)[d - of.first]);
}

result<std::vector<float>> train(const vector_block& block, const rotation& turn, const std::atomic<bool>& cancel) try {
  // Builds give way to requests; threads of those libraries would not.
  omp_set_num_threads(1);
  [[maybe_unused]] static const bool once = (openblas_set_num_threads(1), true);
  const std::size_t dimension = block.dimension, parts = product_codes::parts_for(dimension);
  const std::size_t rows = std::max(centroids_of_part, std::min({block.count, sample_rows_max, sample_floats_max / dimension}));
  std::vector<float> sample(rows * dimension), centroids(dimension * centroids_of_part);
  for (std::size_t i = 0; i < rows; ++i) turn_row(block, turn, i * block.count / rows, &sample[i * dimension]);
  for (std::size_t p = 0; p < parts && !cancel; ++p) train_part(sample, dimension, {p, parts, dimension}, centroids.data());
  return centroids;
} catch (const std::exception& thrown) {
  return failure::internal(thrown.what());
}

/// A distance is the sum of one entry for each part.
class tabled_distances final : public row_distances {
 public:
  tabled_distances(std::vector<float> table, const std::uint8_t* codes) : table_(std::move(table)), parts_(table_.size() / centroids_of_part), codes_(codes) {}
  void prefetch(const std::uint32_t* rows, std::size_t count) const override { prefetch_rows(codes_, parts_, rows, count); }
  void distances_to(const std::uint32_t* rows, std::size_t count, float* out) const override {
    constexpr std::size_t at_once = 4;  // or one addition would wait for the other
    for (std::size_t i = 0; i < count; i += at_once) {
      const std::uint8_t* code[at_once];
      float sums[at_once] = {};
      for (std::size_t r = 0; r < at_once; ++r) code[r] = codes_ + rows[std::min(i + r, count - 1)] * parts_;
      for (std::size_t p = 0; p < parts_; ++p)
        for (std::size_t r = 0; r < at_once; ++r) sums[r] += table_[p * centroids_of_part + code[r][p]];
      std::copy_n(sums, std::min(at_once, count - i), out + i);
    }
  }

 private:
  const std::vector<float> table_;
  const std::size_t parts_;
  const std::uint8_t* codes_;
};

}  // namespace

std::size_t product_codes::parts_for(std::size_t dimension) { return std::max(std::min<std::size_t>((dimension + 3) / 4, 64), dimension / 16); }

result<std::string> product_codes::encode(const vector_block& block, const std::atomic<bool>& cancel) {
  const std::size_t parts = parts_for(block.dimension);
  const rotation turn(block.dimension);
  const auto centroids = train(block, turn, cancel);
  if (!centroids) return centroids.error();
  std::string out(reinterpret_cast<const char*>(centroids->data()), centroid_bytes(block.dimension));
  out.reserve(out.size() + block.count * parts);
  std::vector<float> turned(block.dimension);
  float distances[centroids_of_part];
  for (std::size_t row = 0; row < block.count; ++row) {
    if (cancel.load(std::memory_order_relaxed)) return failure(ec::shutting_down);
    turn_row(block, turn, row, turned.data());
    for (std::size_t p = 0; p < parts; ++p) {
      measure_part(centroids->data(), {p, parts, block.dimension}, turned.data(), false, distances);
      out += static_cast<char>(std::min_element(distances, distances + centroids_of_part) - distances);
    }
  }
  return out;
}

bool product_codes::fits(std::string_view stored, const vector_block& block) {
  return stored.size() == centroid_bytes(block.dimension) + block.count * parts_for(block.dimension);
}

product_codes::product_codes(std::string_view stored, std::size_t dimension)
    : parts_(parts_for(dimension)),
      centroids_(reinterpret_cast<const float*>(stored.data())),
      codes_(reinterpret_cast<const std::uint8_t*>(stored.data()) + centroid_bytes(dimension)),
      rotation_(dimension) {}

std::unique_ptr<row_distances> product_codes::distances_from(const prepared_query& query) const {
  std::vector<float> turned(query.data(), query.data() + query.dimension()), table(parts_ * centroids_of_part);
  rotation_.turn(turned.data());
  for (std::size_t p = 0; p < parts_; ++p)
    measure_part(centroids_, {p, parts_, turned.size()}, turned.data(), query.measure() == metric::dot, &table[p * centroids_of_part]);
  constexpr float most = 1e34f;  // sums stay finite
  for (float& v : table) v = std::max(-most, v < most ? v : most);
  return std::make_unique<tabled_distances>(std::move(table), codes_);
}

}  // namespace waggle
