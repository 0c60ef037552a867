#include "net/rest/graph_reads.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/json.hpp"
#include "net/peers/request_forwarder.hpp"

namespace waggle::rest {
namespace {

/// Errs towards true: a word counts even in a string or a comment.
bool mentions_graph_write(std::string_view statement) {
  // Each clause and procedure that writes has one of these.
  constexpr std::array<std::string_view, 8> words{"create", "merge", "set",      "delete",
                                                  "remove", "drop",  "refactor", "createNodeIndex"};
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  for (const auto* at = statement.begin(); at != statement.end();) {
    const auto* begin = std::find_if(at, statement.end(), is_letter);
    at = std::find_if_not(begin, statement.end(), is_letter);
    const std::string_view word(begin, at);
    if (std::ranges::any_of(words, [word](std::string_view one) { return equals_ignoring_case(word, one); }))
      return true;
  }
  return false;
}

bool is_reading_statement(std::string_view body) {
  constexpr std::size_t inspected_bytes_max = 256 << 10;  // it is parsed on the connection's worker
  if (body.size() > inspected_bytes_max) return false;
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root || !(*root)["query"].is_string()) return false;
  const auto read_only = (*root)["read_only"];
  return (read_only.is_bool() && read_only.as_bool()) || !mentions_graph_write((*root)["query"].as_string());
}

}  // namespace

boost::asio::awaitable<result<bool>> is_stale_graph_read(const route& to, http_request& request) {
  const auto age = allowed_age_ms(request);
  // A transaction lives on the node that began it.
  if (!age || !*age || to.permission != 'R' || to.path.starts_with("/cypher/")) co_return false;
  if (to.path != "/cypher") co_return true;
  if (request.unread)
    if (const auto came = co_await request.unread->read(sender::known); !came) co_return came.error();
  co_return is_reading_statement(request.body);
}

}  // namespace waggle::rest
