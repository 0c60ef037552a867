#include "net/rest/value_maps.hpp"

#include "base/text_out.hpp"
#include "storage/payload/filter_builder.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle::rest {
namespace {

/// A list of alternatives and the bounds of a range are in the filter language already, so its reader checks them.
result<void> add_operand(filter_builder& all, std::string_view key, json_value operand) {
  std::string text;
  json_writer out(text);
  out.begin_object().member("key", key);
  if (operand.is_object())
    out.member_raw("range", operand.to_text());
  else
    out.key("match").begin_object().member_raw("any", operand.to_text()).end_object();
  out.end_object();
  json_parser parser;
  const auto condition = parser.parse(text);
  if (!condition) return condition.error();
  all.condition(*condition);
  return {};
}

void add_equality(filter_builder& all, std::string_view key, json_value value) {
  if (value.is_null())
    all.is_empty(key);
  else if (value.is_string())
    all.match(key, value.as_string());
  else if (value.is_bool())
    all.match(key, value.as_bool());
  else if (!value.is_integer())
    all.range(key, {.gte = value.as_double(), .lte = value.as_double()});
  else if (std::int64_t small = 0; value.get_int64(small))
    all.match(key, small);
  else if (std::uint64_t large = 0; value.get_uint64(large))
    all.match(key, large);
}

}  // namespace

void require_values(decoder& fields, json_value values, filter& accept) {
  if (!values.is_object() || values.size() == 0) return;
  static const filter_context native{.words = &word_tokens};
  filter_builder all(native);
  for (const auto [key, element] : values.as_object()) {
    if (const json_value value(element); !value.is_object() && !value.is_array())
      add_equality(all, key, value);
    else if (const auto added = add_operand(all, key, value); !added)
      return fields.refuse(added.error());
  }
  auto both = all.add(accept).build();
  if (!both) return fields.refuse(both.error());
  accept = std::move(*both);
}

}  // namespace waggle::rest
