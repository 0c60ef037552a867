#include "storage/index/vector_block.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <limits>

#include "base/work_limit.hpp"
#include "storage/index/kernels.hpp"

namespace waggle {
namespace {

constexpr std::size_t batch_rows = 256;
constexpr std::size_t read_floats_max = 1u << 16;

double squared_norm(std::span<const float> x) {
  double sum = 0;
  for (const float v : x) sum += double{v} * double{v};
  return sum;
}

void collect(const std::uint32_t* rows, std::size_t first, const float* distances, std::size_t count, top_k& out) {
  for (std::size_t i = 0; i < count; ++i) {
    if (distances[i] > out.bound()) continue;
    out.push({distances[i], rows ? rows[i] : static_cast<std::uint32_t>(first + i)});
  }
}

/// Rows first..first+count-1 as a block of their own.
vector_block slice(const vector_block& block, std::size_t first, std::size_t count) {
  vector_block part = block;
  part.data = block.row(first);
  part.count = count;
  part.codes = nullptr;
  if (block.inverse_norms) part.inverse_norms = block.inverse_norms + first;
  return part;
}

}  // namespace

const float* vector_block::read_row(std::uint32_t r, std::vector<float>& buffer) const {
  if (!reader) return row(r);
  buffer.resize(dimension);
  reader->read(*this, &r, 1, buffer.data());
  return buffer.data();
}

float inverse_norm(std::span<const float> x) {
  const double squared = squared_norm(x);
  // A norm below 1/FLT_MAX has no float reciprocal; infinity would turn the distance into NaN.
  return squared > 0 ? static_cast<float>(std::min(1.0 / std::sqrt(squared), double{std::numeric_limits<float>::max()}))
                     : 0.0f;
}

prepared_query::prepared_query(metric measure, std::span<const float> query)
    : values_(query.begin(), query.end()), measure_(measure) {
  if (measure != metric::cosine) return;
  const double norm = std::sqrt(squared_norm(query));
  if (norm > 0)
    for (float& v : values_) v = static_cast<float>(v / norm);
}

namespace {

/// Of a shorter row, the products underflow in float, and its inverse norm may be capped.
constexpr float inverse_norm_max = 1e36f;

[[gnu::cold, gnu::noinline]] void redo_short_rows(const vector_block& block, const prepared_query& query, const std::uint32_t* rows,
                                                  std::size_t count, float* out) {
  std::vector<float> buffer;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t r = rows ? rows[i] : i;
    if (block.inverse_norms[r] <= inverse_norm_max) continue;
    const float* x = block.read_row(static_cast<std::uint32_t>(r), buffer);
    double product = 0;
    for (std::size_t d = 0; d < block.dimension; ++d) product += double{x[d]} * double{query.data()[d]};
    out[i] = product == 0 ? 0.0f : static_cast<float>(-product / std::sqrt(squared_norm({x, block.dimension})));
  }
}

/// The kernel's part of it.
void products_with(const vector_block& block, const prepared_query& query, const std::uint32_t* rows, std::size_t count, float* out) {
  static const kernels& k = best_kernels();
  const auto many = block.measure == metric::euclidean ? k.l2_many : block.measure == metric::manhattan ? k.l1_many : k.dot_many;
  if (!block.reader) return many(query.data(), block.dimension, block.data, block.dimension, rows, count, out);
  static thread_local aligned_array<float> read;
  const std::size_t at_once = std::clamp<std::size_t>(read_floats_max / block.dimension, 1, batch_rows);
  read.resize(std::max(read.size(), at_once * block.dimension));
  for (std::size_t first = 0; first < count; first += at_once) {
    // A disk may be slow: a worker has other things to do.
    work_limit::check();
    const std::size_t n = std::min(at_once, count - first);
    if (rows)
      block.reader->read(block, rows + first, n, read.data());
    else
      block.reader->read(slice(block, first, n), nullptr, n, read.data());
    many(query.data(), block.dimension, read.data(), block.dimension, nullptr, n, out + first);
  }
}

}  // namespace

void distances_to(const vector_block& block, const prepared_query& query, const std::uint32_t* rows, std::size_t count,
                  float* out) {
  products_with(block, query, rows, count, out);
  // NaN (infinity minus infinity) fails every comparison and would break the order of a heap.
  const auto ordered = [](float d) { return d == d ? d : std::numeric_limits<float>::infinity(); };
  switch (block.measure) {
    case metric::euclidean:
    case metric::manhattan:
      for (std::size_t i = 0; i < count; ++i) out[i] = ordered(out[i]);
      break;
    case metric::dot:
      for (std::size_t i = 0; i < count; ++i) out[i] = ordered(-out[i]);
      break;
    case metric::cosine: {
      unsigned short_rows = 0;
      for (std::size_t i = 0; i < count; ++i) {
        const float inverse = block.inverse_norms[rows ? rows[i] : i];
        out[i] = ordered(-out[i] * inverse);
        short_rows += inverse > inverse_norm_max;
      }
      if (short_rows != 0) redo_short_rows(block, query, rows, count, out);
      break;
    }
  }
}

void exact_distances::distances_to(const std::uint32_t* rows, std::size_t count, float* out) const {
  waggle::distances_to(block_, query_, rows, count, out);
}

void exact_distances::prefetch(const std::uint32_t* rows, std::size_t count) const {
  if (!block_.reader) prefetch_rows(block_.data, block_.dimension * sizeof(float), rows, count);
  if (block_.inverse_norms) prefetch_rows(block_.inverse_norms, sizeof(float), rows, count);
}

std::optional<float> exact_distances::origin() const {
  if (block_.measure == metric::dot) return std::nullopt;
  return block_.measure == metric::cosine ? -1.0f : 0.0f;
}

std::unique_ptr<row_distances> fastest_distances(const vector_block& block, const prepared_query& query) {
  if (block.codes) return block.codes->distances_from(query);
  return std::make_unique<exact_distances>(block, query);
}

float score_of(metric measure, float distance) {
  switch (measure) {
    case metric::euclidean: return 1.0f / (1.0f + euclidean_distance(distance));
    case metric::manhattan: return 1.0f / (1.0f + distance);
    case metric::cosine: return std::fmax(-1.0f, std::fmin(1.0f, -distance));
    case metric::dot: break;
  }
  return -distance;
}

float euclidean_distance(float distance) { return std::sqrt(distance); }

float shown_distance(metric measure, float distance) {
  if (measure == metric::euclidean) return euclidean_distance(distance);
  return measure == metric::manhattan ? distance : 0;
}

void scan(const vector_block& block, const prepared_query& query, const row_filter& accept, top_k& out) {
  assert(query.dimension() == block.dimension && query.measure() == block.measure);
  assert(block.measure != metric::cosine || block.count == 0 || block.inverse_norms);
  float distances[batch_rows];
  if (accept.accepts_all()) {
    for (std::size_t first = 0; first < block.count; first += batch_rows) {
      const std::size_t n = std::min(batch_rows, block.count - first);
      distances_to(slice(block, first, n), query, nullptr, n, distances);
      collect(nullptr, first, distances, n, out);
    }
    return;
  }
  std::uint32_t rows[batch_rows];
  std::size_t n = 0;
  const auto flush = [&] {
    distances_to(block, query, rows, n, distances);
    collect(rows, 0, distances, n, out);
    n = 0;
  };
  accept.for_each(block.count, [&](std::uint32_t row) {
    rows[n++] = row;
    if (n == batch_rows) flush();
  });
  if (n > 0) flush();
}

void scan_rows(const vector_block& block, const prepared_query& query, std::span<const std::uint32_t> rows,
               top_k& out) {
  assert(query.dimension() == block.dimension && query.measure() == block.measure);
  float distances[batch_rows];
  for (std::size_t first = 0; first < rows.size(); first += batch_rows) {
    const std::size_t n = std::min(batch_rows, rows.size() - first);
    distances_to(block, query, rows.data() + first, n, distances);
    collect(rows.data() + first, 0, distances, n, out);
  }
}

}  // namespace waggle
