#pragma once
// JSON schemas, written shorter. Pure; any thread.
//
//   type    = one {"|" one}
//   one     = string | integer | number | boolean | null | object | any | "word" | Name | [type] | {member, …} | {*: type}
//   member  = name {"|" alias} ["?"] ":" type         `?`: may be missing
//
// `Name` is a schema of the document. A response may have members that are not named; a request may not.
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle::rest {

/// INTERNAL_ERROR for what is no type.
result<std::string> json_schema_of(std::string_view type);

}  // namespace waggle::rest
