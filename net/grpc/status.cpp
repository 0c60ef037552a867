#include "net/grpc/status.hpp"

#include <algorithm>
#include <charconv>
#include <string>

#include "base/json.hpp"

namespace waggle::grpc {
namespace {

enum class status_code : std::uint8_t {
  invalid_argument = 3,
  deadline_exceeded = 4,
  not_found = 5,
  already_exists = 6,
  permission_denied = 7,
  resource_exhausted = 8,
  failed_precondition = 9,
  unimplemented = 12,
  internal = 13,
  unavailable = 14,
  unauthenticated = 16,
};

status_code status_code_of(int http_status, std::string_view error_code) {
  using enum status_code;
  if (error_code == info(ec::route_not_found).name) return unimplemented;
  if (error_code == info(ec::collection_already_exists).name) return already_exists;
  switch (http_status) {
    case 400:
    case 422: return invalid_argument;
    case 401: return unauthenticated;
    case 403: return permission_denied;
    case 404: return not_found;
    case 408:
    case 504: return deadline_exceeded;
    case 409:
    case 412: return failed_precondition;
    case 413:
    case 429:
    case 431:
    case 507: return resource_exhausted;
    case 405:
    case 415:
    case 501: return unimplemented;
    case 503: return unavailable;
    default: return internal;
  }
}

/// Clients refuse metadata of more than 8 KiB, and a message may quote its request.
std::string encoded_message(std::string_view text) {
  constexpr std::size_t bytes_max = 2048;
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (out.size() >= bytes_max && (byte & 0xc0) != 0x80) return out + "...";
    if (byte >= ' ' && byte <= '~' && c != '%')
      out += c;
    else
      out.append({'%', digits[byte >> 4], digits[byte & 15]});
  }
  return out;
}

void append_header(std::string_view name, std::string_view value, std::vector<http_header>& metadata) {
  auto& added = metadata.emplace_back(http_header{std::string(name), std::string(value)});
  for (char& c : added.name)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  std::erase_if(added.value, [](char c) { return c < ' ' || c > '~'; });
}

}  // namespace

void append_metadata(const http_response& response, std::vector<http_header>& metadata) {
  for (const auto& header : response.headers)
    if (!equals_ignoring_case(header.name, "Content-Type") && !equals_ignoring_case(header.name, "Accept-Encoding"))
      append_header(header.name, header.value, metadata);
  for (std::string_view rest = response.header_lines; !rest.empty();) {
    const auto line = rest.substr(0, rest.find("\r\n"));
    const auto colon = line.find(": ");
    append_header(line.substr(0, colon), line.substr(colon + 2), metadata);
    rest.remove_prefix(std::min(line.size() + 2, rest.size()));
  }
}

void append_error_status(const http_response& response, std::vector<http_header>& metadata) {
  json_parser parser;
  const auto parsed = parser.parse(response.body);
  const auto body = parsed ? *parsed : json_value();
  const auto text_of = [](const json_value& json) { return json.is_string() ? json.as_string() : std::string_view(); };
  const auto code = text_of(body["code"]);
  const auto message = body["status"].is_object() ? text_of(body["status"]["error"]) : text_of(body["message"]);
  metadata.push_back({"grpc-status", std::to_string(static_cast<int>(status_code_of(response.status, code)))});
  metadata.push_back({"grpc-message", encoded_message(message)});
  if (!code.empty()) append_header("waggle-error-code", code, metadata);
}

std::optional<std::int64_t> parse_timeout_us(std::string_view text) {
  constexpr std::size_t digits_max = 8;
  if (text.size() < 2 || text.size() > digits_max + 1) return std::nullopt;
  std::uint32_t amount = 0;
  if (std::from_chars(text.begin(), text.end() - 1, amount).ptr != text.end() - 1) return std::nullopt;
  constexpr std::int64_t second_us = 1'000'000;
  switch (text.back()) {
    case 'H': return 3600 * second_us * amount;
    case 'M': return 60 * second_us * amount;
    case 'S': return second_us * amount;
    case 'm': return second_us / 1000 * amount;
    case 'u': return amount;
    case 'n': return amount / 1000;
    default: return std::nullopt;
  }
}

}  // namespace waggle::grpc
