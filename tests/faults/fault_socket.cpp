// Serves actors/runtime/fault_injection on the abstract datagram socket `waggle-faults-<pid>`. The request `list` gets
// the faults' names, one per line. Any other request names a fault to inject, and gets the number of targets.
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <thread>

#include "actors/runtime/fault_injection.hpp"

namespace {
namespace faults = waggle::fault_injection;

std::string reply_to(const std::string& request) {
  if (request != "list") return std::to_string(faults::inject(request));
  std::string lines;
  for (const auto& name : faults::names()) lines += name + '\n';
  return lines;
}

void serve(int fd) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  for (std::array<char, 256> request{};;) {
    sockaddr_un client{};
    socklen_t length = sizeof client;
    const auto size = recvfrom(fd, request.data(), request.size(), 0, reinterpret_cast<sockaddr*>(&client), &length);
    if (size < 0) continue;
    const auto reply = reply_to(std::string(request.data(), size));
    sendto(fd, reply.data(), reply.size(), 0, reinterpret_cast<sockaddr*>(&client), length);
  }
}

[[gnu::constructor]] void listen_for_faults() {
  faults::enable();
  sockaddr_un address{.sun_family = AF_UNIX};
  const auto name = '\0' + ("waggle-faults-" + std::to_string(getpid()));
  const auto length = offsetof(sockaddr_un, sun_path) + name.copy(address.sun_path, sizeof address.sun_path);
  const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0 || bind(fd, reinterpret_cast<sockaddr*>(&address), length) != 0) std::abort();
  std::thread(serve, fd).detach();
}

}  // namespace
