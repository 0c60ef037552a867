#pragma once
// Learns what searches miss: now and then one is done again exactly, in the background. One per node; any thread. It never has more than one
// search at work, and rests a hundred times as long as that took: a hundredth of a core at most.
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <random>
#include <vector>

#include "storage/shard/shard_view.hpp"

namespace waggle {

class recall_sampler {
 public:
  struct parts {
    double target = 0.99;  ///< for collections whose `ef_search` is 0; 0 = no search is done again
    std::function<bool(std::function<void()>)> run;  ///< on a thread that may take its time. False: it won't
    std::function<void(double recall)> tell;         ///< what part of the nearest rows a client was given
    const std::atomic<bool>& stop;
  };
  explicit recall_sampler(parts with) : with_(std::move(with)) {}

  double target() const { return with_.target; }
  /// After each search. Most it lets pass.
  void saw(shard_view::views shards, const vector_query& query, const search_hits& hits);

 private:
  using clock = std::chrono::steady_clock;
  struct sample {
    std::vector<shard_view::view_ptr> shards;
    std::vector<float> vector;
    std::vector<float> scores;
    std::size_t limit;
    bool learns;  ///< the beam was not the client's choice
  };
  void look_again(const sample& s) const;

  const parts with_;
  std::atomic<bool> at_work_{false};
  std::atomic<clock::rep> rests_until_{0};
  std::atomic<std::int64_t> to_pass_{0};  ///< searches after the rest
  std::minstd_rand chance_;               ///< of whoever is at work
};

}  // namespace waggle
