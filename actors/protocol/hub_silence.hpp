#pragma once
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

/// Why usage is overdue during an outage. `wagglectl doctor` recognises it.
inline constexpr std::string_view hub_silent = "HiveHub does not answer";

/// Why a usage report failed. HUB_UNAVAILABLE's own text is for a client whose credential could not be checked.
inline std::string why_unreported(const failure& why) {
  const std::string_view usual = info(why.code).text;
  if (!why.message.empty() && why.message != usual) return why.message;
  return std::string(why.code == ec::hub_unavailable ? hub_silent : usual);
}

}  // namespace waggle
