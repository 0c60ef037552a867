#include "tools/wagglectl/import/parquet_rows.hpp"

#include <charconv>
#include <cstdlib>
#include <cstring>
#include <sstream>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/buffered_input.hpp"
#include "tools/wagglectl/import/child_process.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr int pyarrow_missing = 3;

class parquet_child final : public parquet_rows {
 public:
  parquet_child() {
    if (const char* chosen = std::getenv("WAGGLE_PYTHON"); chosen != nullptr && *chosen != '\0') python_ = chosen;
  }

  result<void> start(const std::string& path, bool count) {
    std::vector<std::string> words{python_, "-m", "waggle_client.parquet"};
    if (count) words.emplace_back("--count");
    words.push_back(path.starts_with('-') ? "./" + path : path);
    if (const int error = child_.start(std::move(words)); error != 0) return not_started(error);
    return {};
  }

  result<std::size_t> read(char* into, std::size_t capacity) override {
    auto read = child_.read(into, capacity);
    if (read || read.error().code == ec::io_error) return read;
    const auto& line = read.error().message;
    const auto code = child_.exit_status();
    if (code == pyarrow_missing || (code == 1 && line.find("No module named") != std::string::npos))
      return failure(ec::not_implemented, "Parquet is read by Waggle's Python SDK with pyarrow, which " + python_ +
                                              " does not have; " + install_advice());
    return failure(ec::parse_error, "The Parquet file cannot be read: " + line);
  }

  std::vector<std::string> notes() const override {
    constexpr std::string_view mark = "note: ";
    std::vector<std::string> found;
    std::istringstream lines(child_.error_text());
    for (std::string line; std::getline(lines, line);)
      if (line.starts_with(mark)) found.push_back(line.substr(mark.size()));
    return found;
  }

 private:
  std::string install_advice() const {
    return "in Waggle's source tree, run `" + python_ +
           " -m pip install './tools/sdk/python[parquet]'`, or set WAGGLE_PYTHON to a Python that has it";
  }

  failure not_started(int error) const {
    return {ec::io_error, "Parquet is read by Waggle's Python SDK, but " + python_ +
                              " cannot be started: " + std::strerror(error) + "; " + install_advice()};
  }

  std::string python_ = "python3";
  child_process child_;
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
