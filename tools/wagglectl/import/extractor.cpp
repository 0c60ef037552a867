#include "tools/wagglectl/import/extractor.hpp"

#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "base/text_out.hpp"
#include "storage/text/document_formats.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {

constexpr int packages_missing = 69;

/// A `wagglectl` in the build directory of a checkout uses that checkout's.
std::string extractor_program() {
  if (const char* chosen = std::getenv("WAGGLE_EXTRACT"); chosen != nullptr && *chosen != '\0') return chosen;
  std::error_code unknown;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", unknown).parent_path();
  const auto own = (folder / "../../../../tools/embedder/waggle-extract").lexically_normal();
  const bool is_built = folder.string().ends_with("/tools/wagglectl") && std::filesystem::exists(own, unknown);
  return is_built ? own.string() : "waggle-extract";
}

result<std::unique_ptr<child_process>> start_extractor(std::vector<std::string> arguments) {
  const auto program = extractor_program();
  arguments.insert(arguments.begin(), program);
  auto child = std::make_unique<child_process>();
  if (const int error = child->start(std::move(arguments)); error != 0)
    return failure(ec::not_implemented, program + " cannot be started: " + std::strerror(error) +
                                            "; it comes with Waggle's package, or set WAGGLE_EXTRACT to its path");
  return child;
}

}  // namespace

std::string_view extracted_format(std::string_view path) {
  const auto name = lower_ascii(path);
  const auto dot = name.rfind('.');
  for (const auto& kind : extracted_kinds)
    if (dot != std::string::npos && std::string_view(name).substr(dot + 1) == kind.ending) return kind.format;
  return {};
}

result<void> extractor::start() {
  answers_.reset();
  auto started = start_extractor({"--serve"});
  if (!started) return started.error();
  child_ = std::move(*started);
  answers_.emplace(*child_);
  const auto ready = read_answer();
  if (!ready) return failure(ec::not_implemented, ready.error().message);
  json_parser parser;
  if (const auto said = parser.parse(*ready); !said || !(*said)["version"].get_uint64(version_)) version_ = 0;
  return {};
}

result<std::string> extractor::read_answer() {
  constexpr std::size_t answer_bytes_max = 128U << 20;  // 16 MiB of text, escaped
  std::string line;
  const auto status = answers_->read_line(line, answer_bytes_max);
  if (status && *status == buffered_input::line_status::line) return line;
  failure why(ec::io_error, status ? "waggle-extract gave no answer" : status.error().message);
  answers_.reset();
  return why;
}

result<extracted_text> extractor::extract(const std::string& path) {
  if (!answers_)
    if (const auto started = start(); !started) return started.error();
  std::string request;
  json_writer(request).begin_object().member("path", path).member("format", extracted_format(path)).end_object();
  child_->write(request + "\n");  // if it has ended, the answer tells why
  const auto line = read_answer();
  if (!line) return line.error();
  json_parser parser;
  const auto answer = parser.parse(*line);
  if (answer && (*answer)["error"].is_string())
    return failure(ec::parse_error, std::string(text_of((*answer)["error"])));
  if (!answer || !(*answer)["text"].is_string()) return failure(ec::parse_error, "waggle-extract gave no text");
  extracted_text found{std::string(text_of((*answer)["title"])), std::string(text_of((*answer)["text"])), {}};
  // The node numbers the pages of a text that has a form feed.
  if (const auto paged = (*answer)["paged"]; paged.is_bool() && paged.as_bool()) found.text += '\f';
  if (const auto warnings = (*answer)["warnings"]; warnings.is_array())
    for (const auto warning : warnings.as_array()) found.warnings.emplace_back(text_of(json_value(warning)));
  if (const auto labels = (*answer)["page_labels"]; labels.is_array())
    for (const auto label : labels.as_array()) found.page_labels.emplace_back(text_of(json_value(label)));
  return found;
}

result<std::unique_ptr<temporary_file>> sheet_as_csv(const std::string& path, const std::string& sheet) {
  std::vector<std::string> arguments{"--csv", path.starts_with('-') ? "./" + path : path};
  if (!sheet.empty()) arguments.push_back("--sheet=" + sheet);
  const auto child = start_extractor(std::move(arguments));
  if (!child) return child.error();
  auto copy = temporary_file::copy_of(**child);
  if (!copy && (*child)->exit_status() == packages_missing) return failure(ec::not_implemented, copy.error().message);
  return copy;
}

}  // namespace waggle::ctl
