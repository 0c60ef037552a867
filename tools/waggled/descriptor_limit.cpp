#include "tools/waggled/descriptor_limit.hpp"

#include <sys/resource.h>

#include <algorithm>

#include "base/log.hpp"

namespace waggle {

void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

std::size_t connections_per_listener(std::size_t wanted, int listeners) {
  constexpr std::size_t usual_reserve = 4096;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return wanted;
  const std::size_t descriptors = limit.rlim_cur;
  const auto reserve = std::clamp(usual_reserve, descriptors / 8, descriptors / 2);
  const auto allowed = (descriptors - reserve) / static_cast<std::size_t>(listeners);
  if (allowed >= wanted) return wanted;
  log_event(
      log_level::warn, "node",
      "server.max_connections is lowered to fit the limit of open files; raise that with ulimit -Hn or LimitNOFILE",
      {{"max_connections", allowed}, {"open_files", descriptors}});
  return allowed;
}

}  // namespace waggle
