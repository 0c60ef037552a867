#pragma once
// The functions that a node has, against which a function list is checked. Immutable; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace waggle {

class function_names {
 public:
  /// The texts must outlive it.
  explicit function_names(std::vector<std::string_view> names);

  /// Why a name, or a group such as `backup.*`, covers no function; none if it covers one.
  std::optional<std::string> objection_to(std::string_view name) const;

 private:
  std::vector<std::string_view> sorted_;
};

}  // namespace waggle
