#pragma once
// The keys of backups that must open after every node is lost. A backup key is derived from the master key. A rotation
// writes key links, which are files that hold a retired backup key wrapped with a newer one, so the current master key
// opens older backups without their being rewritten (ADR 0093). Any thread; functions that take a path block.
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "storage/seal/cipher.hpp"

namespace waggle {

inline constexpr std::size_t master_key_id_digits = 16;
std::string master_key_id(const secret_key& master);

/// The contents of key links, by file name.
using key_links = std::map<std::string, std::string>;
/// Their directory in `_node`, in a cluster backup and in a bucket.
inline constexpr std::string_view key_links_directory = "keys";
std::string key_link_name(std::string_view retired_id, std::string_view newer_id);
/// Both take the parent of the links' directory, which exists only once it has a link.
result<key_links> read_key_links(const std::filesystem::path& parent);
result<void> write_key_links(const std::filesystem::path& parent, const key_links& links);

/// The backup key of one master key, and the retired ones that it leads to.
class backup_keys {
 public:
  explicit backup_keys(const secret_key& master);

  const std::string& current_id() const { return current_id_; }
  const secret_key& current() const { return keys_.at(current_id_); }
  /// By the id of their master key.
  const std::map<std::string, secret_key>& all() const { return keys_; }

  /// Adds the keys that these links lead to. Unrelated and damaged links are skipped.
  void follow(const key_links& links);
  /// The same for the links in the directory of a backup's file and in the directory above it.
  void follow_links_near(const std::filesystem::path& file);
  /// The links that lead from `newer` to all of these keys.
  key_links links_from(const backup_keys& newer) const;

 private:
  void follow_one(const std::string& name, const std::string& text);

  std::string current_id_;
  std::map<std::string, secret_key> keys_;
};

}  // namespace waggle
