#include "net/graphql_front/exchange.hpp"

#include <charconv>

namespace waggle::rest {
namespace {

std::string_view trimmed(std::string_view text) {
  const auto first = text.find_first_not_of(" \t");
  return first == text.npos ? std::string_view() : text.substr(first, text.find_last_not_of(" \t") - first + 1);
}

std::string_view take_until(std::string_view& rest, char end) {
  const auto part = rest.substr(0, rest.find(end));
  rest.remove_prefix(std::min(rest.size(), part.size() + 1));
  return trimmed(part);
}

/// The value of a parameter behind a media type, without quotes.
std::optional<std::string_view> parameter(std::string_view rest, std::string_view name) {
  while (!rest.empty()) {
    auto value = take_until(rest, ';');
    if (!equals_ignoring_case(take_until(value, '='), name)) continue;
    value = trimmed(value);
    if (value.size() > 1 && value.front() == '"') value = value.substr(1, value.size() - 2);
    return value;
  }
  return std::nullopt;
}

double quality(std::string_view parameters) {
  double q = 1;
  if (const auto text = parameter(parameters, "q")) std::from_chars(text->data(), text->data() + text->size(), q);
  return q;
}

result<void> check_content_type(const http_request& request) {
  auto rest = request.header("Content-Type").value_or("");
  const auto type = take_until(rest, ';');
  if (!equals_ignoring_case(type, json_media_type)) return failure(ec::unsupported_media_type, "Content-Type must be application/json");
  const auto charset = parameter(rest, "charset");
  if (charset && !equals_ignoring_case(*charset, "utf-8")) return failure(ec::unsupported_media_type, "The charset must be utf-8");
  return {};
}

}  // namespace

result<std::string_view> answer_type(const http_request& request) {
  auto rest = request.header("Accept").value_or("*/*");
  std::string_view best;
  double best_quality = 0;
  while (!rest.empty()) {
    auto range = take_until(rest, ',');
    const auto type = take_until(range, ';');
    const bool any = type == "*/*" || equals_ignoring_case(type, "application/*") || equals_ignoring_case(type, json_media_type);
    const auto offered = any ? json_media_type : equals_ignoring_case(type, graphql_media_type) ? graphql_media_type : std::string_view();
    if (const auto q = quality(range); !offered.empty() && q > best_quality) {
      best = offered;
      best_quality = q;
    }
  }
  if (best.empty()) return failure(ec::not_acceptable, "Accept must allow application/graphql-response+json or application/json");
  return best;
}

result<void> graphql_request::take(json_value root) {
  if (!root.is_object()) return failure::validation("body", "must be one JSON object; there are no batches");
  const auto query = root["query"], operation = root["operationName"], extensions = root["extensions"];
  if (!query.is_string()) return failure::validation("query", "must be a string");
  if (!operation.missing() && !operation.is_string()) return failure::validation("operationName", "must be a string");
  variables_ = root["variables"];
  if (!variables_.missing() && !variables_.is_object()) return failure::validation("variables", "must be an object");
  if (!extensions.missing() && !extensions.is_object()) return failure::validation("extensions", "must be an object");
  document_ = query.as_string();
  if (operation.is_string()) operation_ = operation.as_string();
  return {};
}

result<graphql_request> graphql_request::read(const http_request& request) {
  graphql_request asked;
  if (request.method != "GET") {
    if (auto fine = check_content_type(request); !fine) return fine.error();
    auto root = asked.memory_->parse_padded(request.body);
    if (!root) return root.error();
    if (auto fine = asked.take(*root); !fine) return fine.error();
    return asked;
  }
  const auto query = request.parameter("query");
  if (!query) return failure::validation("query", "is required");
  asked.document_ = *query;
  asked.operation_ = request.parameter("operationName").value_or("");
  for (const auto* name : {"extensions", "variables"}) {  // the last one's memory is kept
    const auto text = request.parameter(name);
    if (!text || text->empty()) continue;
    const auto json = asked.memory_->parse(*text);
    if (!json || !(json->is_object() || json->is_null())) return failure::validation(name, "must be a JSON object");
    if (name == std::string_view("variables")) asked.variables_ = *json;
  }
  return asked;
}

}  // namespace waggle::rest
