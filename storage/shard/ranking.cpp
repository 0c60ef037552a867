#include "storage/shard/ranking.hpp"

#include <cmath>
#include <limits>

#include "storage/shard/row_gatherer.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/row_set.hpp"

namespace waggle {
namespace {
// Of fewer rows each is asked sooner than their values are collected.
constexpr std::size_t indexed_rows_min = 8;
constexpr float infinity = std::numeric_limits<float>::infinity();

/// The largest distance whose score may equal that of `worst`, generously.
float farthest_tie(metric measure, float worst) {
  switch (measure) {
    case metric::euclidean: {
      // score = 1/(1+d): three roundings move it by less than (1+d) * 2^-21 in d.
      const double d = std::sqrt(static_cast<double>(worst));
      const double reach = d + (1 + d) * 0x1p-21;
      return static_cast<float>(reach * reach * (1 + 0x1p-21));
    }
    case metric::manhattan: return static_cast<float>(worst + (1.0 + worst) * 0x1p-21);
    case metric::cosine:
      // Similarities are cut to [-1, 1].
      return worst >= 1 ? infinity : std::max(worst, -1.0f);
    case metric::dot: break;
  }
  return std::abs(worst) >= std::numeric_limits<float>::max() ? infinity : worst;
}
}  // namespace

std::vector<searched_part> parts_of(std::span<const shard_view* const> shards, const filter* accept) {
  std::vector<searched_part> parts;
  for (const auto* view : shards)
    for (const auto& part : view->parts())
      if (part.live != 0) parts.push_back({&part, view->as_of().value});
  if (!accept || accept->matches_all()) return parts;
  for (auto& p : parts) p.selected = select_rows(p, *accept, collecting::a_share);
  return parts;
}

std::shared_ptr<const selected_rows> select_rows(const searched_part& part, const filter& accept, collecting missing) {
  return part.count() < indexed_rows_min ? nullptr : part.rows().values().select(accept, part.count(), missing);
}

std::size_t live_selected(const searched_part& part) {
  const auto& selected = *part.selected;
  if (part.live() == part.count()) return selected.count;
  if (selected.is_list()) return static_cast<std::size_t>(std::ranges::count_if(selected.list(), [&part](auto row) { return part.visible(row); }));
  return selected.count - part.rows().dead_rows(part.count(), part.live(), part.as_of)->count_in(selected.bits());
}

float ranking::score(metric measure, float distance) {
  constexpr float most = std::numeric_limits<float>::max();
  // + 0: no negative zero.
  return std::clamp(score_of(measure, distance), -most, most) + 0.0f;
}

bool ranking::wants(float distance) const {
  if (limit_ == 0 || distance > bound_) return false;
  const auto s = score(measure_, distance);
  if (threshold_ && s < *threshold_) return false;
  return heap_.size() < limit_ || s >= heap_.front().score;
}

void ranking::offer(std::uint32_t part, std::uint32_t row, float distance) {
  if (!wants(distance)) return;
  const entry e{score(measure_, distance), distance, part, row};
  const auto order = [this](const entry& a, const entry& b) { return before(a, b); };
  if (heap_.size() == limit_) {
    if (!before(e, heap_.front())) return;
    std::pop_heap(heap_.begin(), heap_.end(), order);
    heap_.pop_back();
  }
  if (heap_.empty()) heap_.reserve(std::min<std::size_t>(limit_, 64));
  heap_.push_back(e);
  std::push_heap(heap_.begin(), heap_.end(), order);
  if (heap_.size() == limit_) bound_ = farthest_tie(measure_, heap_.front().distance);
}

std::vector<search_hit> ranking::take(bool vectors) {
  std::sort(heap_.begin(), heap_.end(), [this](const entry& a, const entry& b) { return before(a, b); });
  std::vector<search_hit> hits(heap_.size());
  row_gatherer rows(vectors);
  for (const auto& e : heap_) rows.expect(parts_[e.part].rows(), e.row);
  for (std::size_t i = 0; i < hits.size(); ++i) {
    const auto& e = heap_[i];
    auto& hit = hits[i];
    hit.row = rows.read(parts_[e.part].rows(), e.row);
    hit.score = e.score;
    if (is_distance(measure_)) hit.distance = shown_distance(measure_, e.distance);
  }
  // Apart: counting an owner waits for all that is on its way from memory.
  for (std::size_t i = 0; i < hits.size(); ++i) hits[i].owner = parts_[heap_[i].part].part->rows;
  if (vectors) read_vectors(hits);
  return hits;
}

result<search_hits> shard_view::nearest_of(views shards, std::span<const search_hit> found,
                                           std::span<const float> vector, std::size_t limit) {
  search_hits out;
  if (shards.empty()) return out;
  if (shards.front()->dimension() != vector.size()) return failure(ec::dimension_mismatch);
  const auto measure = shards.front()->measure();
  const prepared_query prepared(measure, vector);
  out.hits.assign(found.begin(), found.end());
  std::erase_if(out.hits, [](const search_hit& hit) { return hit.row.vector.empty(); });
  read_vectors(out.hits);
  for (auto& hit : out.hits) {
    vector_block one{.data = hit.row.vector.data(), .count = 1, .dimension = vector.size(), .measure = measure};
    if (measure == metric::cosine) one.inverse_norms = &hit.row.inverse_norm;
    float distance = 0;
    distances_to(one, prepared, nullptr, 1, &distance);
    hit.score = ranking::score(measure, distance);
    hit.distance = shown_distance(measure, distance);
  }
  out.explain.distances = out.hits.size();
  std::ranges::sort(out.hits, hit_precedes);
  if (out.hits.size() > limit) out.hits.erase(out.hits.begin() + static_cast<std::ptrdiff_t>(limit), out.hits.end());
  return out;
}

}  // namespace waggle
