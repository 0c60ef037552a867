#pragma once
// The manifest.json of a tenant's export: how its collections are declared, and which files hold them. Any thread.
#include <filesystem>
#include <string>
#include <vector>

namespace waggle::ctl {

struct exported_collection {
  std::string name;
  std::vector<std::string> files;  ///< the JSON Lines, then the vectors if they are in a file of their own
  std::size_t dimension = 0;
  std::string metric;
  std::string embedding_provider;
  std::string vector_source;       ///< "" if the manifest does not say
  std::string text_analysis;       ///< JSON, or ""
  std::string members;             ///< for creating the collection, besides those above: `,"description":"…"`
  bool has_named_vectors = false;  ///< the points alone do not tell their metrics and types
};

/// Empty if the folder is no export.
std::vector<exported_collection> read_export_manifest(const std::filesystem::path& folder);

}  // namespace waggle::ctl
