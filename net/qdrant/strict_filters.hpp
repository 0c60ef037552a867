#pragma once
// What strict mode asks about a parsed filter: its size, and the indexes that it needs. Pure; any thread.
#include <optional>
#include <string>

#include "storage/payload/filter.hpp"

namespace waggle::qdrant {

/// Sums up the filters and keys that are added to it.
class index_needs {
 public:
  /// `declared` outlives it.
  explicit index_needs(const index_set& declared) : declared_(declared) {}

  void add(const filter& accept);
  void add(const payload_path& key, index_use use);

  /// Each condition repeats the path of the `nested` ones around it, so a small filter could spell out gigabytes. After
  /// this VALIDATION_ERROR, the other answers are incomplete.
  result<void> check_complete() const;
  std::size_t conditions() const { return conditions_; }
  /// Of values or ids in one condition.
  std::size_t longest_list() const { return longest_list_; }
  bool uses_an_index() const { return uses_an_index_; }
  /// Qdrant's sentence about the first key that lacks its index.
  const std::optional<std::string>& missing() const { return missing_; }

 private:
  const index_set& declared_;
  std::size_t conditions_ = 0, longest_list_ = 0, nested_bytes_ = 0;
  bool uses_an_index_ = false;
  std::optional<std::string> missing_;
};

/// Whether the outermost `must` matches a value, or any of some, of a key whose index has `is_tenant`.
bool selects_tenants(const filter& accept, const index_set& declared);

}  // namespace waggle::qdrant
