#pragma once
// Which release of Qdrant's API a client was made for. Pure; any thread.
#include <charconv>
#include <optional>
#include <string>
#include <string_view>

namespace waggle::qdrant {

/// The N of a text that begins with "1.N".
inline std::optional<unsigned> minor_release(std::string_view version) {
  unsigned release = 0;
  if (!version.starts_with("1.")) return std::nullopt;
  const auto read = std::from_chars(version.begin() + 2, version.end(), release);
  return read.ec == std::errc() ? std::optional(release) : std::nullopt;
}

/// From a User-Agent such as "python-client/1.15.1 python/3.11" or "qdrant-js/1.18.0".
inline std::optional<unsigned> client_release(std::string_view agent) {
  for (const std::string_view name : {"python-client/", "rust-client/", "go-client/", "qdrant-js/"})
    if (agent.starts_with(name)) return minor_release(agent.substr(name.size()));
  return std::nullopt;
}

/// Clients warn of a server that is more than one release ahead, because Qdrant removes what it has deprecated. Waggle
/// keeps that, so such a client is told its own release.
inline std::string version_for(std::string_view agent, const std::string& newest) {
  constexpr unsigned oldest_served = 9;
  const auto client = client_release(agent), server = minor_release(newest);
  if (!client || !server || *client < oldest_served || *client >= *server || *client + 1 == *server) return newest;
  return "1." + std::to_string(*client) + ".0";
}

}  // namespace waggle::qdrant
