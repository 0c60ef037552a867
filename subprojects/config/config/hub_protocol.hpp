#pragma once
// The calls that a HiveHub understands (ADR 0129).
#include <cstdint>
#include <string_view>

namespace waggle {

enum class hub_protocol : std::uint8_t {
  unknown,  ///< `hub.protocol: auto`, until HiveHub has answered
  paths,    ///< those of `hub.paths.*`
  sdk,      ///< those of HiveHub's SDK
};

constexpr std::string_view name_of(hub_protocol protocol) {
  if (protocol == hub_protocol::unknown) return "unknown";
  return protocol == hub_protocol::sdk ? "sdk" : "paths";
}

}  // namespace waggle
