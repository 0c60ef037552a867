#include "tools/wagglectl/import/parquet_rows.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <sstream>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/buffered_input.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr int pyarrow_missing = 3;

std::vector<char*> null_terminated(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (auto& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

/// PYTHONSAFEPATH keeps Python from taking a module of the SDK's name from the current directory.
std::vector<std::string> child_environment() {
  std::vector<std::string> variables{"PYTHONSAFEPATH=1"};
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string_view text(*entry); !text.starts_with("PYTHONSAFEPATH=") && !text.starts_with("WAGGLE_TOKEN="))
      variables.emplace_back(text);
  return variables;
}

class parquet_child final : public parquet_rows {
 public:
  parquet_child() {
    if (const char* chosen = std::getenv("WAGGLE_PYTHON"); chosen != nullptr && *chosen != '\0') python_ = chosen;
  }
  ~parquet_child() override {
    if (child_ > 0) {
      ::kill(child_, SIGKILL);
      wait();
    }
    for (const int descriptor : {output_, errors_})
      if (descriptor >= 0) ::close(descriptor);
  }
  parquet_child(const parquet_child&) = delete;
  parquet_child& operator=(const parquet_child&) = delete;

  result<void> start(const std::string& path, bool count) {
    std::array<int, 2> ends{};
    // A file in memory, because a second pipe that nobody reads could fill up and block the child.
    errors_ = ::memfd_create("parquet-errors", MFD_CLOEXEC);
    if (errors_ < 0 || ::pipe2(ends.data(), O_CLOEXEC) != 0) return not_started(errno);
    output_ = ends[0];
    std::vector<std::string> words{python_, "-m", "waggle_client.parquet"};
    if (count) words.emplace_back("--count");
    words.push_back(path.starts_with('-') ? "./" + path : path);
    auto variables = child_environment();
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, errors_, STDERR_FILENO);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    pid_t child = 0;
    const int error = ::posix_spawnp(&child, python_.c_str(), &actions, nullptr, null_terminated(words).data(),
                                     null_terminated(variables).data());
    posix_spawn_file_actions_destroy(&actions);
    ::close(ends[1]);
    if (error != 0) return not_started(error);
    child_ = child;
    return {};
  }

  result<std::size_t> read(char* into, std::size_t capacity) override {
    const ssize_t n = ::read(output_, into, capacity);
    if (n < 0) return failure(ec::io_error, std::string("Cannot read from Python: ") + std::strerror(errno));
    if (n > 0) return static_cast<std::size_t>(n);
    if (child_ > 0) wait();
    if (WIFEXITED(status_) && WEXITSTATUS(status_) == 0) return std::size_t{0};
    return child_failure();
  }

  std::vector<std::string> notes() const override {
    constexpr std::string_view mark = "note: ";
    std::vector<std::string> found;
    std::istringstream lines(error_text());
    for (std::string line; std::getline(lines, line);)
      if (line.starts_with(mark)) found.push_back(line.substr(mark.size()));
    return found;
  }

 private:
  void wait() {
    while (::waitpid(child_, &status_, 0) < 0 && errno == EINTR) continue;
    child_ = 0;
  }

  std::string install_advice() const {
    return "in Waggle's source tree, run `" + python_ +
           " -m pip install './tools/sdk/python[parquet]'`, or set WAGGLE_PYTHON to a Python that has it";
  }

  failure not_started(int error) const {
    return {ec::io_error, "Parquet is read by Waggle's Python SDK, but " + python_ +
                              " cannot be started: " + std::strerror(error) + "; " + install_advice()};
  }

  /// The end of what the child has written to standard error.
  std::string error_text() const {
    constexpr off_t bytes_max = 65536;
    struct stat written{};
    ::fstat(errors_, &written);
    std::string tail(bytes_max, '\0');
    const ssize_t n = ::pread(errors_, tail.data(), tail.size(), std::max<off_t>(0, written.st_size - bytes_max));
    tail.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
    return std::string(trimmed(tail));
  }

  failure child_failure() const {
    std::string line = error_text();
    line.erase(0, line.rfind('\n') + 1);
    const int code = WIFEXITED(status_) ? WEXITSTATUS(status_) : 0;
    if (code == pyarrow_missing || (code == 1 && line.find("No module named") != std::string::npos))
      return {ec::not_implemented, "Parquet is read by Waggle's Python SDK with pyarrow, which " + python_ +
                                       " does not have; " + install_advice()};
    if (WIFSIGNALED(status_)) line = "Python was ended by signal " + std::to_string(WTERMSIG(status_));
    if (line.empty()) line = "Python exited with code " + std::to_string(code);
    return {ec::parse_error, "The Parquet file cannot be read: " + line};
  }

  std::string python_ = "python3";
  pid_t child_ = 0;
  int status_ = 0;
  int output_ = -1;
  int errors_ = -1;
};

}  // namespace

result<std::uint64_t> count_parquet_rows(const std::string& path) {
  parquet_child child;
  if (auto started = child.start(path, true); !started) return started.error();
  buffered_input output(child, 256);
  const auto printed = output.peek(256);
  if (!printed) return printed.error();
  const auto digits = trimmed(*printed);
  std::uint64_t rows = 0;
  if (const auto [end, error] = std::from_chars(digits.begin(), digits.end(), rows);
      error == std::errc{} && end == digits.end())
    return rows;
  return failure(ec::parse_error, "The Parquet reader printed " + in_quotes(digits) + " for the number of rows");
}

result<std::unique_ptr<parquet_rows>> read_parquet_rows(const std::string& path) {
  auto child = std::make_unique<parquet_child>();
  if (auto started = child->start(path, false); !started) return started.error();
  return std::unique_ptr<parquet_rows>(std::move(child));
}

}  // namespace waggle::ctl
