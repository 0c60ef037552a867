#pragma once
// The files of an import as documents: their ids, where they come from, and their content. One thread at a time.
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/wagglectl/import/extractor.hpp"
#include "tools/wagglectl/import/source_list.hpp"

namespace waggle::ctl {

/// Tells which file a stored document came from. A document's `source` is `--id-prefix` and the file's absolute path,
/// in which `--source` can replace the folder.
class document_origins {
 public:
  /// `ignored`: the paths of files and folders that the import leaves out by a pattern.
  document_origins(const import_options& options, const std::vector<std::string>& ignored);

  std::string source_of(const std::string& path) const;
  /// Whether it is of a file at or below one of the import's arguments.
  bool covers(const std::string& source) const { return path_of(source).has_value(); }
  /// Whether it is covered, and its file is ignored or not there any more.
  bool is_gone(const std::string& source) const;
  /// Whether it names a file that this machine has.
  bool exists(const std::string& source) const;

 private:
  /// None if it is not at or below an argument.
  std::optional<std::filesystem::path> path_of(const std::string& source) const;

  const std::string prefix_, name_;
  std::vector<std::string> roots_;  ///< absolute; that of a folder ends with '/'
  std::set<std::filesystem::path> ignored_;
};

/// Any name gives a valid id, unless it has control characters.
std::string document_id(const std::string& prefix, const std::string& name);

/// The part of a document's hash that stays when the readers change.
std::string content_hash(const std::string& hash);

struct document_content {
  std::string text;  ///< "" if it has none
  std::string metadata;
  bool is_markdown = true;
  std::vector<std::string> warnings;
  std::vector<std::string> page_labels = {};
};

class document_loader {
 public:
  explicit document_loader(const import_options& options) : options_(options) {}

  /// Before the first file for the extractor. A failure says how to install it.
  result<void> start_extractor();
  /// HTML needs no extractor if `--format documents` calls it a text.
  bool can_read(const source_file& file) const;
  /// Of its bytes, and of the options that change what becomes of them; then the versions of its readers.
  result<std::string> hash_of(const source_file& file) const;
  /// `name`: for its `file_path`.
  result<document_content> load(const source_file& file, const std::string& name);
  /// The merge patch for what the file has changed in its metadata since its text was `earlier`. Other members stay as
  /// they were patched. `stored`: the metadata of a document that was read otherwise and may lack members, or else "".
  std::string metadata_patch(const source_file& file, const document_content& content, const std::string& earlier,
                             const std::string& stored) const;

 private:
  result<document_content> read_text(const source_file& file) const;
  bool extracts(const source_file& file) const { return has_extractor_ && !extracted_format(file.path).empty(); }

  const import_options& options_;
  extractor extractor_;
  bool has_extractor_ = false;
};

}  // namespace waggle::ctl
