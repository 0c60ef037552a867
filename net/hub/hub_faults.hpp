#pragma once
// How a 503 words a fault in the node's link to HiveHub. Anybody may get that response, so it names no setting.
// `wagglectl doctor` gets it too when the operator's key cannot be checked, and translates it back.
#include <array>
#include <string_view>

#include "base/error.hpp"
#include "net/hub/hub_probe.hpp"
#include "net/hub/hub_wire.hpp"

namespace waggle {

struct hub_fault_texts {
  std::string_view for_operator, for_client;
};

inline constexpr auto hub_faults = std::to_array<hub_fault_texts>({
    {hub_key_rejected, "HiveHub does not accept this service's calls; retry later"},
    {hub_routes_missing, "HiveHub does not know this service's calls; retry later"},
    {hub_speaks_neither, "HiveHub's answers are not understood; retry later"},
});

/// HUB_UNAVAILABLE, in the client's words for `fault` if it is one of `hub_faults`.
inline failure unavailable_for(std::string_view fault) {
  failure why(ec::hub_unavailable);
  for (const auto& one : hub_faults)
    if (one.for_operator == fault) why.message = one.for_client;
  return why;
}

/// The reverse, for a call that no client waits for.
inline result<void> in_operators_words(const result<void>& outcome) {
  for (const auto& one : hub_faults)
    if (!outcome && outcome.error().message == one.for_client) {
      auto why = outcome.error();
      why.message = one.for_operator;
      return why;
    }
  return outcome;
}

}  // namespace waggle
