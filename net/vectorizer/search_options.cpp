#include "net/vectorizer/search_options.hpp"

#include <algorithm>
#include <string>

#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/rest/search_request.hpp"

namespace waggle::vectorizer {
namespace {

/// A filter such as {"category": "AI"}, which the Go SDK's manual shows.
bool is_value_map(json_value filter) {
  const auto has = [&](std::string_view clause) { return filter[clause].present(); };
  return filter.size() > 0 && filter.is_object() && !has("must") && !has("should") && !has("must_not") &&
         !has("min_should");
}

/// One condition for each member: a value must be equal, a list gives alternatives, and an object is a range.
void write_conditions(json_writer& out, json_value values) {
  if (!values.is_object()) return;
  for (const auto member : values.as_object()) {
    const json_value value(member.value);
    const auto text = value.to_text();
    out.begin_object();
    if (value.is_null())
      out.key("is_empty").begin_object().member("key", member.key).end_object();
    else if (value.is_object())
      out.member("key", member.key).member_raw("range", text);
    else if (value.is_number() && !value.is_integer())
      out.member("key", member.key)
          .key("range")
          .begin_object()
          .member_raw("gte", text)
          .member_raw("lte", text)
          .end_object();
    else
      out.member("key", member.key)
          .key("match")
          .begin_object()
          .member_raw(value.is_array() ? "any" : "value", text)
          .end_object();
    out.end_object();
  }
}

/// A request with nothing but the native filter that both mean.
std::string translate(json_value filter, json_value context) {
  std::string text;
  json_writer out(text);
  out.begin_object().key("filter").begin_object().key("must").begin_array();
  write_conditions(out, context);
  if (is_value_map(filter))
    write_conditions(out, filter);
  else if (filter.size() > 0)
    out.raw(filter.to_text());
  out.end_array().end_object().end_object();
  return text;
}

}  // namespace

ops::search_options options_reader::read(rest::decoder& fields, rest::aliases limit, json_value context) {
  ops::search_options options;
  options.limit = fields.integer(limit, std::min(limits::search_limit_default, limit_max_), 1, limit_max_, true);
  if (const auto threshold = fields.optional_number({"threshold", "score_threshold", "similarity_threshold"}))
    options.threshold = static_cast<float>(*threshold);
  result<json_value> request = static_cast<json_value>(fields.root());
  if (const auto given = fields.object({"filter"}); is_value_map(given) || context.size() > 0)
    request = translated_filters_.emplace_back().parse(translate(given, context));
  if (!request) {
    fields.refuse(request.error());
    return options;
  }
  options.filter_json = (*request)["filter"];
  if (auto accept = rest::read_filter(*request))
    options.accept = std::move(*accept);
  else
    fields.refuse(accept.error());
  return options;
}

}  // namespace waggle::vectorizer
