#pragma once
// The members of one request that had no effect (ADR 0112). Empty, it allocates nothing. The request's handler, or a
// job that it awaits.
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace waggle {
struct principal;
}

namespace waggle::rest {

/// `user_id`, `tenant` and the like, with which other products choose whose data is meant.
bool is_owner_name(std::string_view name);

class ignored_members {
 public:
  struct entry {
    std::string path;
    std::string_view advice;  ///< static storage
  };

  /// An owner that names `caller` asks for what happens anyway. `caller` must outlive the calls of `add_owner`.
  void set_caller(const principal& caller) { caller_ = &caller; }
  /// Keeps each path once, and only the first few.
  void add(std::string_view path, std::string_view advice);
  void add_owner(std::string_view path, std::string_view owner);

  [[nodiscard]] bool empty() const { return entries_.empty(); }
  [[nodiscard]] const std::vector<entry>& entries() const { return entries_; }
  /// VALIDATION_ERROR if the request names an owner: a delete would reach the data of others.
  [[nodiscard]] result<void> check_delete() const;
  [[nodiscard]] std::vector<std::string> warnings() const;
  /// Appends the member `warnings` to the text of a JSON object. Any other text stays as it is.
  void append_warnings(std::string& object) const;

 private:
  const principal* caller_ = nullptr;
  std::vector<entry> entries_;
  std::string owner_path_;
  bool has_more_ = false;
};

}  // namespace waggle::rest
