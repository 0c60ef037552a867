#pragma once
// A field's coerced arguments, bound to the names that the readers of requests have for them. Pure; any thread.
#include <deque>
#include <span>
#include <string>

#include "base/text_out.hpp"
#include "graphql/input.hpp"
#include "storage/json/json_members.hpp"

namespace waggle::rest {

/// Null if the member is absent or null.
const graphql::input* given_input(const graphql::input& object, std::string_view name);
/// Of a String or an enum.
std::string input_text(const graphql::input& value);
/// Empty if a field's arguments name none.
std::string collection_named_by(const graphql::input& arguments);

struct input_name {
  std::string_view name;
  std::string_view read_as = name;
  std::string_view section = {};  ///< as in `bound_member`
};
using input_names = std::span<const input_name>;

class input_binder {
 public:
  /// Valid until the next call. PARSE_ERROR for a value that is nested too deeply.
  result<json_members> bind(const graphql::input& object, input_names names);

 private:
  std::deque<json_parser> parsers_;  ///< a coerced scalar is JSON text
  std::vector<bound_member> members_;
};

/// Writes the given members of one section, for `operation_call::identity`.
void write_identity(json_writer& w, const graphql::input& object, input_names names, std::string_view section = {});

}  // namespace waggle::rest
