#include "net/http/error_body.hpp"

#include <algorithm>

#include "base/names.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {
bool inside_only(ec code) { return code == ec::corrupt_data || code == ec::io_error || code == ec::not_found; }
}  // namespace

std::string error_type_of(ec code) {
  std::string text(info(code).name);
  for (char& c : text)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return text;
}

failure shown_to_clients(const failure& why) {
  if (inside_only(why.code) || why.code == ec::ok) return failure(ec::internal_error);
  auto shown = why;
  // Echoed input in a message may be any bytes; JSON must stay UTF-8.
  if (why.message.empty() || !is_utf8(why.message)) shown.message = info(why.code).text;
  if (info(why.code).http_status == 429) shown.retry_after_seconds = std::max(why.retry_after_seconds, 1);
  return shown;
}

http_response error_response(const failure& why, std::string_view correlation_id, error_style style) {
  const auto shown = shown_to_clients(why);
  const auto& row = info(shown.code);
  const bool upper_type = style == error_style::hub || shown.code == ec::quota_exceeded;
  const std::string error_type = upper_type ? std::string(row.name) : error_type_of(shown.code);
  const int retry_after = shown.retry_after_seconds;

  http_response response;
  response.status = row.http_status;
  json_writer w(response.body);
  w.begin_object().member("error_type", error_type).member("code", row.name);
  if (shown.code >= ec::cypher_syntax_error && shown.code <= ec::constraint_violation && !shown.details.empty())
    w.member_raw("error", shown.details);  // the graph's contract has an object here
  else
    w.member("error", style == error_style::auth ? error_type : shown.message);
  w.member("message", shown.message);
  w.member("status_code", row.http_status).member("request_id", correlation_id);
  w.member_raw("details", shown.details.empty() ? std::string_view("{}") : shown.details);
  if (retry_after > 0) w.member("retry_after_seconds", retry_after);
  if (!shown.extra_members.empty()) response.body.append(",").append(shown.extra_members);
  w.end_object();

  if (retry_after > 0) response.headers.push_back({"Retry-After", std::to_string(retry_after)});
  if (row.http_status == 401) response.headers.push_back({"WWW-Authenticate", "Bearer"});
  if (row.http_status == 415) response.headers.push_back({"Accept-Encoding", "gzip, deflate"});
  return response;
}

}  // namespace waggle
