#pragma once
// What a reader of requests takes: a JSON object, or the arguments that MCP or GraphQL has bound to the reader's names.
// So one reader, with one set of error messages, serves every protocol. A view; any thread.
#include <optional>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "base/json.hpp"

namespace waggle::rest {

struct bound_member {
  std::string_view name;
  json_value value;
  std::string_view section = {};  ///< the nested object in which a body would have it
};

class json_members {
 public:
  json_members(const json_value& object) : object_(object) {}
  explicit json_members(const std::vector<bound_member>& bound, std::string_view section = {})
      : bound_(&bound), section_(section) {}

  bool is_object() const { return bound_ != nullptr || object_.is_object(); }
  json_value operator[](std::string_view name) const {
    if (bound_ == nullptr) return object_[name];
    for (const auto& one : *bound_)
      if (one.name == name && one.section == section_) return one.value;
    return {};
  }
  /// None unless an argument is bound to it.
  std::optional<json_members> section(std::string_view name) const {
    if (bound_ != nullptr)
      for (const auto& one : *bound_)
        if (one.section == name) return json_members(*bound_, one.section);
    return std::nullopt;
  }
  /// For readers of bodies only. An empty value in its place would silently drop arguments, such as a filter.
  operator json_value() const {
    if (bound_ != nullptr) throw std::logic_error("bound arguments were passed to a reader that takes a json_value");
    return object_;
  }

 private:
  json_value object_;
  const std::vector<bound_member>* bound_ = nullptr;
  std::string_view section_;
};

}  // namespace waggle::rest
