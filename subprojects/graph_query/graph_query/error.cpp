#include "graph_query/error.hpp"

#include <algorithm>

#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {

void throw_error(const error_code& code, offset at, fmt::string_view format, fmt::format_args arguments) {
  // A message may quote a value of any size.
  constexpr std::size_t characters_max = 1000;
  auto message = fmt::vformat(format, arguments);
  if (const auto end = byte_offset(message, characters_max); end < message.size()) {
    message.resize(end);
    message += "...";
  }
  throw query_error(code, std::move(message), at);
}

position position_of(std::string_view text, offset at) {
  const auto before = text.substr(0, at);
  const auto line_break = before.rfind('\n');
  const auto line = line_break == std::string_view::npos ? before : before.substr(line_break + 1);
  return {1 + static_cast<std::size_t>(std::ranges::count(before, '\n')), 1 + code_point_count(line)};
}

}  // namespace waggle::graph_query
