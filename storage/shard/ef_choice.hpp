#pragma once
// How wide the graph walks of one shard have to be to find as much as is wanted: learned from searches that were done again exactly.
// Any thread.
#include <array>
#include <atomic>
#include <cstddef>
#include <mutex>
#include <span>

namespace waggle {

class ef_choice {
 public:
  /// What there is to choose from.
  static constexpr std::array<std::size_t, 14> steps{32, 48, 64, 96, 128, 192, 256, 384, 512, 768, 1024, 1536, 2048, 4096};
  static constexpr std::size_t begin_with = 4;  ///< of steps, as long as nothing is known
  using counts = std::array<std::size_t, steps.size()>;

  /// `target`: the share of the nearest rows that shall be found, 0..1.
  explicit ef_choice(double target) : target_(target) {}

  std::size_t ef() const { return steps[chosen_.load(std::memory_order_relaxed)]; }
  /// Takes over what the leader has learned.
  void adopt(std::size_t ef) {
    for (std::size_t i = 0; i < steps.size(); ++i)
      if (steps[i] == ef) chosen_.store(i, std::memory_order_relaxed);
  }
  /// One search had `wanted` nearest rows, of which a walk with steps[i] found found[i].
  void learn(std::size_t wanted, const counts& found);

 private:
  /// The least step that finds `share`; the last when none does.
  std::size_t least(double share) const;

  const double target_;
  std::atomic<std::size_t> chosen_{begin_with};
  std::mutex lock_;
  // under lock_
  std::size_t samples_ = 0;
  double wanted_ = 0;
  std::array<double, steps.size()> found_{};
};

}  // namespace waggle
