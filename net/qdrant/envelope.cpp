#include "net/qdrant/envelope.hpp"

#include <algorithm>
#include <charconv>

#include "base/clock.hpp"
#include "net/http/error_body.hpp"

namespace waggle::qdrant {
namespace {

double seconds_since(const http_request& request) {
  return static_cast<double>(system_clock().steady_us() - request.arrived_steady_us) / 1e6;
}

/// Qdrant has three statuses for a request that can never succeed. 0: that of the code.
int status_of(failure_reason reason) {
  using enum failure_reason;
  if (reason == unprocessable || reason == empty_condition || reason == slice_out_of_range) return 422;
  return reason == beyond_rate_limit ? 429 : 0;
}

/// The sentence that Qdrant has for it; its clients show it, and some look for words in it.
std::string sentence(const failure& why, const http_request& request) {
  const auto& row = info(why.code);
  const auto message = why.message.empty() || row.http_status == 500 ? std::string(row.text) : why.message;
  const std::string in_path = request.segments.size() > 2 ? request.segments[2] : "";
  switch (why.reason) {
    case failure_reason::unprocessable: return message;
    case failure_reason::beyond_rate_limit: return "Rate limiting exceeded: " + message;
    case failure_reason::empty_condition: return std::string(unprocessable_words) + "[At least one field condition must be specified: " + message + "]";
    case failure_reason::slice_out_of_range: return std::string(unprocessable_words) + "[" + message + "]";
    case failure_reason::unknown_vector:
      // Which vectors there are stands in the `message` beside it.
      if (!why.subject.empty()) return "Wrong input: " + std::string(rest::unknown_vector_words) + why.subject;
      break;
    default: break;
  }
  switch (why.code) {
    case ec::collection_not_found: {
      const auto& name = why.subject.empty() ? in_path : why.subject;
      const bool looked_up = request.segments.size() > 4 && request.segments[3] == "points" && !in_path.ends_with(name);
      return "Not found: Collection " + (looked_up ? name + " not found" : "`" + name + "` doesn't exist!");
    }
    case ec::collection_already_exists: return "Wrong input: Collection `" + in_path + "` already exists!";
    case ec::dimension_mismatch: {
      json_parser parser;
      std::uint64_t expected = 0, actual = 0;
      const auto details = parser.parse(why.details);
      if (details && (*details)["expected"].get_uint64(expected) && (*details)["actual"].get_uint64(actual))
        return "Wrong input: Vector dimension error: expected dim: " + std::to_string(expected) + ", got " + std::to_string(actual) +
               ((*details)["vector"].is_string() ? " for vector '" + std::string((*details)["vector"].as_string()) + "'" : "");
      break;
    }
    case ec::parse_error: return "Format error in JSON body: " + message;
    default: break;
  }
  switch (row.http_status) {
    case 400: return "Wrong input: " + message;
    case 403: return "Forbidden: " + message;
    case 404: return "Not found: " + message;
    case 429: return "Rate limiting exceeded: " + message;
    case 500: return "Service internal error: " + message;
    default: return message;
  }
}

}  // namespace

result<std::uint64_t> timeout_of(const http_request& request, const json_value& body) {
  std::uint64_t seconds = 0;
  if (const auto text = request.parameter("timeout")) {
    const auto [at, error] = std::from_chars(text->data(), text->data() + text->size(), seconds);
    if (error != std::errc{} || at != text->data() + text->size())
      return failure::validation("timeout", "must be a number of seconds, from 1 on");
    if (seconds == 0) return unprocessable("timeout", "value 0 invalid, must be a number of seconds, from 1 on");
  } else if (const auto given = body["timeout"]; !given.missing() && (!given.get_uint64(seconds) || seconds == 0)) {
    return failure::validation("timeout", "must be a number of seconds, from 1 on");
  }
  return seconds;
}

http_response refusal(const failure& why, const http_request& request) {
  auto response = error_response(why, request.correlation_id);
  // Qdrant's uploaders take a 429 with this header for a rate limit, and repeat the request for ever.
  if (why.code == ec::quota_exceeded) std::erase_if(response.headers, [](const auto& header) { return header.name == "Retry-After"; });
  if (const auto status = status_of(why.reason); status != 0) {
    response.status = status;
    constexpr std::string_view member = "\"status_code\":";
    response.body.replace(response.body.find(member) + member.size(), 3, std::to_string(response.status));
  }
  std::string body;
  json_writer w(body);
  w.begin_object().key("status").begin_object().member("error", sentence(why, request)).end_object();
  w.member("time", seconds_since(request));
  // What any other route would say stands beside it.
  body.append(",").append(response.body, 1);
  response.body = std::move(body);
  return response;
}

http_response enveloped(const http_request& request, std::string_view result) {
  http_response response;
  response.body.reserve(result.size() + 64);
  json_writer(response.body).begin_object().member_raw("result", result).member("status", "ok")
      .member("time", seconds_since(request)).end_object();
  return response;
}

result<void> take_options(rest::handler_context& c, request_kind kind, const json_value& body) {
  if (body.present() && !body.is_object()) return failure::validation("body", "must be a JSON object");
  if (auto checked = check_members(body, kind); !checked) return checked;
  const auto seconds = timeout_of(c.http(), body);
  if (!seconds) return seconds.error();
  if (*seconds == 0) return {};
  constexpr std::uint64_t longest_s = 86400;
  auto& until = c.http().deadline_steady_us;
  until = std::min(until, c.http().arrived_steady_us + static_cast<std::int64_t>(std::min(*seconds, longest_s)) * 1'000'000);
  return {};
}

std::string write_result(handler_context& c, const json_value& body, std::uint64_t operation_id) {
  const auto asked = c.http().parameter("wait");
  const auto given = body["wait"];
  const bool waits = asked ? *asked == "true" : given.is_bool() && given.as_bool();
  std::string out;
  json_writer(out).begin_object().member("operation_id", operation_id).member("status", waits ? "completed" : "acknowledged").end_object();
  return out;
}

http_response written(handler_context& c, const json_value& body, std::uint64_t operation_id) {
  return enveloped(c.http(), write_result(c, body, operation_id));
}

}  // namespace waggle::qdrant
