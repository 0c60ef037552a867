#include "tools/wagglectl/import/child_process.hpp"

#include <spawn.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

std::vector<char*> null_terminated(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (auto& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

/// PYTHONSAFEPATH keeps Python from taking a module from the current directory.
std::vector<std::string> child_environment() {
  std::vector<std::string> variables{"PYTHONSAFEPATH=1"};
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string_view text(*entry); !text.starts_with("PYTHONSAFEPATH=") && !text.starts_with("WAGGLE_TOKEN="))
      variables.emplace_back(text);
  return variables;
}

}  // namespace

child_process::~child_process() {
  if (child_ > 0) {
    ::kill(child_, SIGKILL);
    wait();
  }
  for (const int descriptor : {channel_, errors_})
    if (descriptor >= 0) ::close(descriptor);
}

int child_process::start(std::vector<std::string> words) {
  std::array<int, 2> ends{};
  // A file in memory, because a pipe that nobody reads could fill up and block the child.
  errors_ = ::memfd_create("child-errors", MFD_CLOEXEC);
  // Unlike a pipe, a socket can be written to without a SIGPIPE.
  if (errors_ < 0 || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return errno;
  channel_ = ends[0];
  auto variables = child_environment();
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, errors_, STDERR_FILENO);
  pid_t child = 0;
  const int error = ::posix_spawnp(&child, words.front().c_str(), &actions, nullptr, null_terminated(words).data(),
                                   null_terminated(variables).data());
  posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  if (error == 0) child_ = child;
  return error;
}

bool child_process::write(std::string_view bytes) const {
  while (!bytes.empty()) {
    const auto sent = ::send(channel_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

result<std::size_t> child_process::read(char* into, std::size_t capacity) {
  const ssize_t n = ::read(channel_, into, capacity);
  if (n > 0) return static_cast<std::size_t>(n);
  if (n < 0 && errno != ECONNRESET)
    return failure(ec::io_error, std::string("Cannot read from a child process: ") + std::strerror(errno));
  if (child_ > 0) wait();
  if (exit_status() == 0) return std::size_t{0};
  return failure(ec::parse_error, last_error());
}

void child_process::wait() {
  int status = 0;
  while (::waitpid(child_, &status, 0) < 0 && errno == EINTR) continue;
  status_ = status;
  child_ = 0;
}

std::optional<int> child_process::exit_status() const {
  return status_ && WIFEXITED(*status_) ? std::optional(WEXITSTATUS(*status_)) : std::nullopt;
}

std::string child_process::error_text() const {
  constexpr off_t bytes_max = 65536;
  struct stat written{};
  ::fstat(errors_, &written);
  std::string tail(bytes_max, '\0');
  const ssize_t n = ::pread(errors_, tail.data(), tail.size(), std::max<off_t>(0, written.st_size - bytes_max));
  tail.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
  return std::string(trimmed(tail));
}

std::string child_process::last_error() const {
  if (status_ && WIFSIGNALED(*status_)) return "Python was ended by signal " + std::to_string(WTERMSIG(*status_));
  std::string line = error_text();
  line.erase(0, line.rfind('\n') + 1);
  return line.empty() ? "Python exited with code " + std::to_string(exit_status().value_or(0)) : line;
}

}  // namespace waggle::ctl
