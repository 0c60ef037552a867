#pragma once
// Which files an import reads: its arguments with folders and globs expanded, in a fixed order. Any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "tools/wagglectl/import/export_manifest.hpp"
#include "tools/wagglectl/options.hpp"

namespace waggle::ctl {

struct source_file {
  std::string path;  ///< "-" for standard input
  /// For ids: a relative path as it was given, any other from the last folder that was named.
  std::string name;
  std::string format;  ///< as --format takes it
  std::uint64_t bytes = 0;
};

struct source_list {
  std::vector<source_file> files;      ///< empty only if `extracted` is not
  std::vector<source_file> extracted;  ///< of a folder or glob: documents that only the extractor reads
  bool several = false;                ///< a folder, a glob or several arguments, however many files that makes
  bool resumable = true;               ///< not a pipe
  std::optional<exported_collection> exported;
  std::string vectors_path;          ///< of an export that has its vectors in a file of their own
  std::vector<std::string> ignored;  ///< the paths of files and folders that a pattern leaves out
  std::vector<std::string> notes;
};

result<source_list> list_sources(const import_options& options);

}  // namespace waggle::ctl
