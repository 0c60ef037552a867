#include "net/rest/handler.hpp"

#include <algorithm>
#include <charconv>

#include "net/rest/client_hints.hpp"
#include "net/rest/vectorizer_prefix.hpp"

namespace waggle::rest {
namespace {

/// No request has more than a few dozen, and a worker looks through them.
constexpr std::size_t top_members_max = 1024;

result<void> no_name_twice(json_value root) {
  if (!root.is_object()) return {};
  std::vector<std::string_view> names;
  names.reserve(std::min(root.as_object().size(), top_members_max));
  for (const auto member : root.as_object()) {
    if (names.size() == top_members_max) return failure::validation("body", "has too many members");
    names.push_back(member.key);
  }
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  if (twice == names.end()) return {};
  return failure::validation(*twice, "is given more than once");
}

}  // namespace

result<body_json> body_json::parse(const http_request& request, bool optional) {
  body_json body;
  body.parser_ = std::make_unique<json_parser>();
  auto root = body.parser_->parse(optional && request.body.empty() ? std::string_view("{}") : request.body);
  if (!root) return root.error();
  if (auto once = no_name_twice(*root); !once) return once.error();
  body.root_ = *root;
  return body;
}

result<body_json> body_json::parse(handler_context& c, bool optional) {
  auto body = parse(c.http(), optional);
  if (!body || !c.body_shape) return body;
  const auto collection = c.called->path.find("/collections/{") != std::string_view::npos ? std::string_view(c.scope.path_value(0)) : "";
  auto checked = check_members(body->root_, *c.body_shape, collection);
  if (!checked && is_below_vectorizer(c.http())) {
    const auto root = body->parser_->parse(with_snake_case(body->root_, *c.body_shape));
    if (!root) return root.error();
    body->root_ = *root;
    checked = check_members(*root, *c.body_shape, collection);
  }
  if (!checked) return checked.error();
  return body;
}

boost::asio::awaitable<result<body_json>> read_body(handler_context& c, bool optional) {
  return c.db.take_in(c.scope, [&c, optional] { return body_json::parse(c, optional); });
}

result<body_json> read_body_of_anybody(handler_context& c, bool optional) {
  constexpr std::size_t bytes_max = 1u << 20;
  if (c.http().body.size() > bytes_max) return failure(ec::payload_too_large);
  return body_json::parse(c, optional);
}

result<std::uint64_t> query_number(const http_request& http, std::string_view name, std::uint64_t otherwise,
                                   std::uint64_t least) {
  const auto text = http.parameter(name);
  if (!text) return otherwise;
  std::uint64_t v = 0;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), v);
  if (error != std::errc{} || end != text->data() + text->size() || v < least)
    return failure::validation(name, "must be an integer of at least " + std::to_string(least));
  return v;
}

http_response json_response(std::string body, int status) {
  http_response response;
  response.status = status;
  response.body = std::move(body);
  return response;
}

http_response text_response(std::string body, int status, std::string_view type) {
  http_response r;
  r.status = status;
  r.content_type = type;
  r.body = std::move(body);
  return r;
}

}  // namespace waggle::rest
