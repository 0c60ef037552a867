#include "config/operator_key.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <optional>
#include <thread>

#include "base/crypto.hpp"
#include "config/values.hpp"

namespace waggle {
namespace {
constexpr std::size_t key_bytes = 32, printed_bytes_max = 4096;
constexpr std::chrono::seconds patience{30};

failure key_error(std::string message) {
  failure f(ec::validation_error, std::move(message));
  f.log_text = f.message;
  return f;
}

std::optional<std::string> from_hex(std::string_view text) {
  const auto digit = [](char c) { return c >= '0' && c <= '9' ? c - '0' : c >= 'a' && c <= 'f' ? c - 'a' + 10 : c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1; };
  if (text.size() != 2 * key_bytes) return std::nullopt;
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); i += 2) {
    const int high = digit(text[i]), low = digit(text[i + 1]);
    if (high < 0 || low < 0) return std::nullopt;
    bytes += static_cast<char>(high * 16 + low);
  }
  return bytes;
}

/// What it prints; the process is gone when this returns.
result<std::string> output_of(const std::string& command) {
  int pipes[2];
  if (::pipe2(pipes, O_CLOEXEC) != 0) return key_error("tenancy.encryption.key_command: " + std::string(std::strerror(errno)));
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_adddup2(&files, pipes[1], STDOUT_FILENO);
  posix_spawnattr_t how;  // a node's threads block signals, which a command would inherit
  posix_spawnattr_init(&how);
  sigset_t none, all;
  sigemptyset(&none);
  sigfillset(&all);
  posix_spawnattr_setsigmask(&how, &none);
  posix_spawnattr_setsigdefault(&how, &all);
  posix_spawnattr_setpgroup(&how, 0);
  posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
  char shell[] = "/bin/sh", option[] = "-c";
  std::string text = command;
  char* arguments[] = {shell, option, text.data(), nullptr};
  pid_t child = 0;
  const int failed = ::posix_spawn(&child, shell, &files, &how, arguments, environ);
  posix_spawn_file_actions_destroy(&files);
  posix_spawnattr_destroy(&how);
  ::close(pipes[1]);
  std::string printed(printed_bytes_max, '\0');
  std::size_t have = 0;
  const auto until = std::chrono::steady_clock::now() + patience;
  bool ended = false;
  while (!failed && !ended && have < printed.size()) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(until - std::chrono::steady_clock::now()).count();
    pollfd ready{pipes[0], POLLIN, 0};
    if (left <= 0 || (::poll(&ready, 1, static_cast<int>(left)) < 0 && errno != EINTR)) break;
    if (!ready.revents) continue;
    const auto n = ::read(pipes[0], printed.data() + have, printed.size() - have);
    if (n > 0) have += static_cast<std::size_t>(n);
    ended = n == 0 || (n < 0 && errno != EINTR);
  }
  ::close(pipes[0]);
  if (failed) return key_error("tenancy.encryption.key_command: " + std::string(std::strerror(failed)));
  int status = 0;
  while (ended && ::waitpid(child, &status, WNOHANG) == 0) {  // it has closed its output, and may go on
    ended = std::chrono::steady_clock::now() < until;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  if (!ended) {
    ::kill(-child, SIGKILL);
    ::waitpid(child, &status, 0);
  }
  printed.resize(have);
  if (!ended) return key_error("tenancy.encryption.key_command did not end within 30 seconds, or prints too much");
  if (status != 0) return key_error("tenancy.encryption.key_command failed");
  while (printed.ends_with('\n') || printed.ends_with('\r')) printed.pop_back();
  return printed;
}
}  // namespace

result<std::string> read_operator_key(const std::string& key_file, const std::string& key_command) {
  auto text = key_file.empty() ? output_of(key_command) : read_secret_file(key_file);
  const std::string where = key_file.empty() ? "tenancy.encryption.key_command" : "tenancy.encryption.key_file";
  if (!text && key_file.empty()) return text.error();
  if (!text) return key_error(where + ": " + text.error().message);
  auto key = from_hex(*text);
  if (!key) key = base64_decode(*text);
  std::fill(text->begin(), text->end(), '\0');
  if (!key || key->size() != key_bytes) return key_error(where + " must give 32 bytes, as 64 hexadecimal digits or in base64");
  return std::move(*key);
}

}  // namespace waggle
