#pragma once
// Sample searches: whether a collection that came back from a backup finds what its original finds. One thread at a time.
#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

struct search_comparison {
  std::uint64_t same = 0;     ///< searches that found the same points
  std::uint64_t changed = 0;  ///< those that did not, for the original was written to since
  std::string differs;        ///< id of a point whose neighbours are others without such a reason; "" = none
};

struct users_collection {
  std::string user;  ///< for operators; "" = one's own
  std::string name;
};

/// Exact searches for the neighbours of some points. Nothing is compared when there is no `original`.
outcome<search_comparison> compare_searches(const command_context& context, const users_collection& original, const users_collection& copy);

}  // namespace waggle::ctl
