#pragma once
// Finds the files of an import that are stored documents under another name. Metadata may say who reads a document, so
// it has to follow the content, also onto a name that is taken. Any thread.
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "tools/wagglectl/documents/document_client.hpp"
#include "tools/wagglectl/documents/document_files.hpp"

namespace waggle::ctl {

struct hashed_file {
  std::string source;
  std::string content;  ///< its `content_hash`; "" if it cannot be read
};

struct renames {
  /// By file, the ids of the documents that had its content and whose own files no longer have it.
  std::map<std::uint32_t, std::vector<std::string>> earlier_ids;
  /// All files. A renamed one comes before the file that replaces its earlier document, so that an import that breaks
  /// off between them has lost nothing.
  std::vector<std::uint32_t> order;
};

renames find_renames(std::span<const hashed_file> files, const known_documents& known, const document_origins& origins);

}  // namespace waggle::ctl
