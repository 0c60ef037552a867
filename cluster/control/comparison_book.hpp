#pragma once
// How the last comparison of each group's replicas ended, as the log has it. Any thread.
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>

#include "cluster/control/placement.hpp"

namespace waggle {

struct comparison {
  std::int64_t at_ms = 0;
  node_numbers differ;  ///< nodes whose state is not that of the majority; all of them, if there is none
  bool operator==(const comparison&) const = default;
};

inline constexpr std::string_view comparisons_space = "comparisons";
put_record_op put_comparison(group_id group, const comparison& done);

class comparison_book {
 public:
  /// From the log; other spaces are left alone.
  void take(const std::vector<record_change>& changes);
  std::optional<comparison> find(group_id group) const;

 private:
  mutable std::mutex lock_;
  std::map<group_id, comparison> done_;
};

/// Sorted; of equal states nobody is named. Without a majority of all `voters`, answered or not, nobody knows who is right: all are named.
template <class State>
node_numbers outside_majority(const std::map<std::uint64_t, State>& states, std::size_t voters) {
  std::map<State, std::size_t> count;
  for (const auto& [node, state] : states) ++count[state];
  node_numbers outside;
  if (count.size() < 2) return outside;
  for (const auto& [node, state] : states)
    if (2 * count[state] <= voters) outside.push_back(node);
  return outside;
}

}  // namespace waggle
