#include "actors/cypher/query_failure.hpp"

#include <algorithm>
#include <array>

#include "base/names.hpp"
#include "base/text_out.hpp"

namespace waggle::ops {
namespace {

namespace errors = graph_query::errors;

ec code_of(const graph_query::error_code& code, query_phase phase, bool has_text) {
  constexpr std::array of_the_parser{errors::unexpected_syntax,           errors::invalid_number,
                                     errors::integer_literal_overflow,    errors::float_literal_overflow,
                                     errors::invalid_unicode_literal,     errors::invalid_character,
                                     errors::invalid_relationship_pattern};
  constexpr std::array violations{errors::connected_node, errors::not_unique, errors::schema_conflict,
                                  errors::owned_index};
  if (code == errors::terminated) return ec::conflict;
  if (code == errors::embedding_replaced) return ec::transaction_conflict;
  if (code == errors::embedding_damaged || code == errors::store_unavailable) return ec::tenant_unavailable;
  if (code.type == errors::out_of_memory.type) return ec::query_limit_exceeded;
  if (std::ranges::count(violations, code) != 0) return ec::constraint_violation;
  if (code == errors::schema_not_found) return ec::index_not_found;
  if (!has_text) return ec::validation_error;
  if (phase == query_phase::runtime) return ec::cypher_runtime_error;
  return std::ranges::count(of_the_parser, code) != 0 ? ec::cypher_syntax_error : ec::cypher_semantic_error;
}

/// A whole number of characters; nothing if the text is not UTF-8.
std::string_view beginning_of(std::string_view text) {
  std::size_t end = std::min<std::size_t>(text.size(), 16 << 10);
  while (end > 0 && end < text.size() && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  return is_utf8(text.substr(0, end)) ? text.substr(0, end) : std::string_view();
}

}  // namespace

failure failure_of(const graph_query::query_error& error, std::string_view text, query_phase phase) {
  if (error.code == errors::missing_parameter) phase = query_phase::compile;
  failure why(code_of(error.code, phase, !text.empty()), std::string(beginning_of(error.message)));
  json_writer w(why.details);
  w.begin_object().member("code", info(why.code).name).member("message", why.message);
  if (!text.empty()) w.member("query", beginning_of(text));
  if (!text.empty() && error.at != graph_query::no_offset) {
    const auto [line, column] = graph_query::position_of(text, error.at);
    w.key("position").begin_object().member("line", line).member("column", column).member("offset", error.at);
    w.end_object();
  }
  w.member("type", error.code.type).member("name", error.code.name);
  if (!error.code.reason.empty()) w.member("reason", error.code.reason);
  w.member("phase", phase == query_phase::compile ? "compile" : "runtime").end_object();
  return why;
}

}  // namespace waggle::ops
