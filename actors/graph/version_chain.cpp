#include "actors/graph/version_chain.hpp"

#include <algorithm>

namespace waggle {

void version_chain::observe(std::uint64_t stamp, garbage& out) {
  if (committed_ && committed_->stamp == stamp) return;
  out.push_back(std::move(committed_));
  const auto has_stamp = [stamp](const graph_version_ptr& version) { return version->stamp == stamp; };
  if (std::ranges::any_of(proposed_, has_stamp, &proposal::version)) {
    while (!committed_) {
      auto first = std::move(proposed_.front());
      proposed_.pop_front();
      *first.outcome = fate::committed;
      (has_stamp(first.version) ? committed_ : out.emplace_back()) = std::move(first.version);
    }
  } else {
    abandon_from(0);
    if (const auto found = std::ranges::find_if(doubtful_, has_stamp); found != doubtful_.end()) {
      committed_ = *found;
      doubtful_.erase(found);
      return;
    }
  }
  // They build on a state that is gone.
  out.insert(out.end(), doubtful_.begin(), doubtful_.end());
  doubtful_.clear();
}

void version_chain::install(graph_version_ptr loaded) {
  if (!committed_) committed_ = std::move(loaded);
}

void version_chain::propose(std::uint64_t base_stamp, graph_version_ptr version) {
  if (head() && head()->stamp == base_stamp) {
    proposed_.push_back({std::move(version), std::make_shared<fate>(fate::proposed)});
  } else {
    keep_in_doubt(std::move(version));
  }
}

void version_chain::settle(const graph_version& version, bool in_doubt, garbage& out) {
  const auto is_it = [&version](const graph_version_ptr& one) { return one.get() == &version; };
  const auto found = std::ranges::find_if(proposed_, is_it, &proposal::version);
  abandon_from(static_cast<std::size_t>(found - proposed_.begin()));
  const auto refused = in_doubt ? doubtful_.end() : std::ranges::find_if(doubtful_, is_it);
  if (refused == doubtful_.end()) return;
  out.push_back(*refused);
  doubtful_.erase(refused);
}

void version_chain::clear(garbage& out) {
  abandon_from(0);
  out.push_back(std::move(committed_));
  out.insert(out.end(), doubtful_.begin(), doubtful_.end());
  doubtful_.clear();
}

void version_chain::abandon_from(std::size_t first) {
  for (auto i = first; i < proposed_.size(); ++i) {
    *proposed_[i].outcome = fate::abandoned;
    keep_in_doubt(std::move(proposed_[i].version));
  }
  proposed_.resize(first);
}

void version_chain::keep_in_doubt(graph_version_ptr version) {
  constexpr std::size_t doubtful_max = 16;
  if (doubtful_.size() < doubtful_max) doubtful_.push_back(std::move(version));
}

}  // namespace waggle
