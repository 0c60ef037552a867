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

/// Why usage is overdue during an outage.
inline constexpr std::string_view hub_silent = "HiveHub does not answer";

/// HUB_UNAVAILABLE, in the client's words for `fault` if it is one of `hub_faults`. Its subject is the operator's.
inline failure unavailable_for(std::string_view fault) {
  failure why(ec::hub_unavailable);
  for (const auto& one : hub_faults)
    if (one.for_operator == fault) {
      why.message = one.for_client;
      why.subject = fault;
    }
  return why;
}

/// For a call that no client waits for.
template <class T>
result<T> in_operators_words(const result<T>& outcome) {
  if (outcome || outcome.error().code != ec::hub_unavailable) return outcome;
  auto why = outcome.error();
  why.message = why.subject.empty() ? hub_silent : std::string_view(why.subject);
  return why;
}

}  // namespace waggle
