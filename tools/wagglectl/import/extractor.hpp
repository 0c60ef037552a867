#pragma once
// PDF, Office, mail, HTML and such files are read by `waggle-extract`, in a child process. One thread at a time.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/buffered_input.hpp"
#include "tools/wagglectl/import/child_process.hpp"
#include "tools/wagglectl/import/temporary_file.hpp"

namespace waggle::ctl {

/// By the file name's ending, as the extractor calls it; "" for a file that is not for the extractor.
std::string_view extracted_format(std::string_view path);

struct extracted_text {
  std::string title;
  std::string text;  ///< Markdown; each page ends with a form feed
  std::vector<std::string> warnings;
  std::vector<std::string> page_labels = {};
};

class extractor {
 public:
  /// NOT_IMPLEMENTED names the command that installs what is missing.
  result<void> start();
  /// A failure is about this file alone.
  result<extracted_text> extract(const std::string& path);
  /// It rises whenever a file gives another text than before. Known after `start`.
  std::uint64_t version() const { return version_; }

 private:
  result<std::string> read_answer();

  std::unique_ptr<child_process> child_;
  std::optional<buffered_input> answers_;
  std::uint64_t version_ = 0;
};

/// `sheet` may be "" if the workbook has only one with content.
result<std::unique_ptr<temporary_file>> sheet_as_csv(const std::string& path, const std::string& sheet);

}  // namespace waggle::ctl
