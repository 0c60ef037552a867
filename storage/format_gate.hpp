#pragma once
// The upgrade gate: the newest protocol version whose formats this process may write. It stays at the previous
// release's until the upgrade is finalized. A process has one data directory, so it has one gate. Any thread.
// Ask before writing or proposing. Readers and apply never ask: replicas learn of a finalization at different times.
#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle::format_gate {

/// The protocol version of each release. docs/internals/formats/log-entry.md lists what a version adds.
inline constexpr std::uint32_t release_0_3 = 19;
inline constexpr std::uint32_t release_0_4 = 20;

/// What this program writes once its upgrade is finalized.
inline constexpr std::uint32_t newest = release_0_4;
/// The oldest version that it writes, and that a peer may speak. Older data is raised to it when it is opened.
inline constexpr std::uint32_t oldest = release_0_3;
/// The releases of those two, for messages.
inline constexpr std::string_view newest_release = "0.4.0", oldest_release = "0.3.0";

/// Set when a data directory is opened and when an upgrade is finalized.
inline std::atomic<std::uint32_t>& active_version() {
  static std::atomic<std::uint32_t> version{newest};
  return version;
}

inline bool allows(std::uint32_t since) { return active_version() >= since; }

/// The 409 for a feature that the gate holds back. `feature` begins the sentence.
inline failure not_finalized(std::string_view feature) {
  failure refusal(ec::conflict, std::string(feature) +
                                    " needs a format that an earlier version cannot read; upgrade all nodes first, "
                                    "then run `wagglectl upgrade finalize`");
  refusal.log_text = refusal.message;
  return refusal;
}

/// Refuses a peer that is below `oldest`, and names the way out. `who` begins the sentence.
inline failure too_old(ec code, const std::string& who) {
  const std::string previous(oldest_release), own(newest_release);
  failure refusal(code, who + " is not on a finalized " + previous + " or later, which release " + own +
                            " needs beside it; upgrade all nodes to " + previous +
                            " and run `wagglectl upgrade finalize`, or stop all nodes and start them all on " + own);
  refusal.log_text = refusal.message;
  return refusal;
}

}  // namespace waggle::format_gate
