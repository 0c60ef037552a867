#pragma once
// The members that a request object declares, and the one check that refuses all others (ADR 0054). Pure; any thread.
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"

namespace waggle::rest {

struct declared_member;

/// The bits of `declared_member::types`.
namespace json_type {
inline constexpr std::uint8_t boolean = 1, integer = 2, number = 4, string = 8, array = 16, object = 32, any = 63;
}

struct request_shape {
  std::vector<declared_member> members;

  /// Null for a name that no member has.
  [[nodiscard]] const declared_member* find(std::string_view name) const;
};

struct declared_member {
  std::vector<std::string> names;  ///< all that the handler reads; the first is the documented one
  std::uint8_t types = json_type::any;
  std::optional<request_shape> nested = std::nullopt;  ///< of its object, or of each object in its list
  bool is_list = false;
};

/// VALIDATION_ERROR for the first member that is unknown, has the wrong type, or is given twice. Null has every type.
/// The types in the items of a list are left to their decoders, because the items of a batch fail one by one.
/// `collection` is the one that the path names, which the body may repeat. A valid request costs no allocation.
result<void> check_members(json_value json, const request_shape& shape, std::string_view collection = {});

/// The same for the members inside the `value` of one member.
result<void> check_nested(std::string_view name, json_value value, const declared_member& member);

/// The same for a query parameter. The `value` of a boolean becomes `true` or `false`.
result<void> check_parameter(std::string_view name, std::string& value, const request_shape& shape);

/// Names the nearest of `known`, or else all of them. `path` ends with `name`.
failure unknown_name(std::string_view path, std::string_view name, std::span<const std::string_view> known);

}  // namespace waggle::rest
