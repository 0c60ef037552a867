#include "actors/operations/word_hashes.hpp"

#include <algorithm>
#include <cmath>

#include "actors/operations/point_reads.hpp"
#include "storage/payload/payload.hpp"
#include "storage/text/embedding.hpp"

namespace waggle::ops {
namespace {

bool has_word_hashes(const point& stored) {
  constexpr float rounding_max = 1e-3F;  // of float16
  const auto content = text_content(stored.payload);
  if (!content || !*content) return false;
  std::vector<float> hashes(stored.vector.size());
  bm25_embedding(**content, hashes);
  return std::ranges::equal(hashes, stored.vector, [](float a, float b) { return std::abs(a - b) <= rounding_max; });
}

/// One point with word hashes decides, because an edit may have changed the content of the others.
bool has_only_client_vectors(const point_page& sample) {
  bool has_vectors = false;
  for (const auto& one : sample.points) {
    if (one.data.vector.empty()) continue;
    if (has_word_hashes(one.data)) return false;
    has_vectors = true;
  }
  return has_vectors;
}

}  // namespace

reply<bool> holds_only_client_vectors(context& c, const collection_reader& reader) {
  constexpr std::size_t sample_points = 8, sample_bytes = 256U << 10;
  const std::optional<filter> all;
  const std::string from_start;
  const auto sample = co_await list_points(c, reader, all, sample_points, 0, from_start, sample_bytes, false);
  if (!sample) co_return sample.error();
  auto comparing = c.db.compute(c.scope, [&sample]() -> result<bool> { return has_only_client_vectors(*sample); });
  co_return co_await std::move(comparing);
}

}  // namespace waggle::ops
