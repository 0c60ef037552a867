#include "actors/operations/fusion.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <memory_resource>
#include <unordered_map>

#include "base/work_limit.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {
namespace {

constexpr double fused_score_max = std::numeric_limits<float>::max();

/// An inner product of large vectors may overflow, which must not turn all other scores into NaN.
double finite_score(double score) {
  return std::isnan(score) ? -fused_score_max : std::clamp(score, -fused_score_max, fused_score_max);
}

/// What each place of one list adds to the score of its id.
class list_shares {
 public:
  list_shares(const ranked_ids& list, const fusion_rule& rule, double weight)
      : list_(list), rule_(rule), weight_(weight) {
    if (rule.method == fusion_method::min_max) measure_extremes();
    if (rule.method == fusion_method::dbsf) measure_deviation();
  }

  double at(std::size_t rank) const {
    if (rule_.method == fusion_method::rrf) return reciprocal(static_cast<double>(rank + 1));
    if (range_ > 0) return weight_ * ((finite_score(list_[rank].score) - low_) / range_);
    return rule_.method == fusion_method::dbsf ? weight_ / 2 : weight_;
  }

 private:
  double reciprocal(double place) const {
    if (rule_.dialect == query_dialect::native) return weight_ / (rule_.rrf_k + place);
    // Qdrant's weight stretches a list: with 3, its third point counts as much as the first of a list with 1.
    constexpr double share_max = fused_score_max / 64;
    return weight_ > 0 ? std::min(1 / (place / weight_ + (rule_.rrf_k - 1)), share_max) : 0;
  }

  void measure_extremes() {
    double high = -fused_score_max;
    low_ = fused_score_max;
    for (const auto& item : list_) {
      low_ = std::min(low_, finite_score(item.score));
      high = std::max(high, finite_score(item.score));
    }
    range_ = high - low_;
  }

  void measure_deviation() {
    if (list_.size() < 2) return;
    const auto count = static_cast<double>(list_.size());
    double sum = 0, squares = 0;
    for (const auto& item : list_) sum += finite_score(item.score);
    const double mean = sum / count;
    for (const auto& item : list_) squares += std::pow(finite_score(item.score) - mean, 2);
    range_ = 6 * std::sqrt(squares / (count - 1));
    low_ = mean - range_ / 2;
  }

  const ranked_ids& list_;
  const fusion_rule& rule_;
  double weight_;
  double low_ = 0, range_ = 0;
};

struct fused_sum : fused_id {
  id_place place;
  /// Under min-max the last of a list scores 0. It still precedes the ids that only a list without weight has.
  bool counts = false;
};

bool sum_precedes(const fused_sum& a, const fused_sum& b) {
  const auto left = static_cast<float>(a.score), right = static_cast<float>(b.score);
  if (left != right) return left > right;
  return a.counts != b.counts ? a.counts : a.place < b.place;
}

/// Ranks tie whenever two lists swap two ids, which is common at the top. The first list then decides.
bool ranks_precede(const fused_sum& a, const fused_sum& b) {
  const auto left = static_cast<float>(a.score), right = static_cast<float>(b.score);
  return left != right ? left > right : std::pair(a.list, a.rank) < std::pair(b.list, b.rank);
}

}  // namespace

std::vector<fused_id> fuse(std::span<const ranked_ids> lists, const fusion_rule& rule, std::size_t limit) {
  const bool qdrant = rule.dialect == query_dialect::qdrant;
  // Qdrant adds floats, and its ties are those of that precision.
  const auto rounded = [qdrant](double value) -> double {
    return qdrant ? static_cast<float>(finite_score(value)) : finite_score(value);
  };
  std::size_t total = 0;
  for (const auto& list : lists) total += list.size();
  std::vector<fused_sum> sums;
  sums.reserve(total);
  std::pmr::monotonic_buffer_resource arena;
  std::pmr::unordered_map<std::string_view, std::size_t> places(total, &arena);
  for (std::size_t list = 0; list < lists.size(); ++list) {
    const double weight = rule.weights.empty() ? 1 : rule.weights[list];
    const list_shares shares(lists[list], rule, weight);
    for (std::size_t rank = 0; rank < lists[list].size(); ++rank) {
      if (rank % 1024 == 1023) work_limit::check();
      const auto& item = lists[list][rank];
      const auto [known, fresh] = places.try_emplace(item.id, sums.size());
      if (fresh) sums.push_back({{list, rank}, {item.id, qdrant && item.integer}});
      auto& sum = sums[known->second];
      if (!fresh && sum.last_list == list) continue;
      sum.last_list = list;
      sum.last_rank = rank;
      sum.score = rounded(sum.score + rounded(shares.at(rank)));
      sum.counts = sum.counts || (rule.method == fusion_method::min_max && weight != 0);
    }
  }
  const auto end = sums.begin() + static_cast<std::ptrdiff_t>(std::min(limit, sums.size()));
  std::partial_sort(sums.begin(), end, sums.end(),
                    rule.method == fusion_method::rrf && !qdrant ? ranks_precede : sum_precedes);
  return {sums.begin(), end};
}

}  // namespace waggle::ops
