#include "net/rest/request_scope.hpp"

#include "base/checksum.hpp"
#include "net/http/target.hpp"
#include "net/peers/request_forwarder.hpp"

namespace waggle {

std::string_view request_scope::traceparent() const { return trace_parent(http_); }
result<std::optional<std::int64_t>> request_scope::max_staleness_ms() const { return allowed_age_ms(http_); }
result<write_concern> request_scope::requested_write_concern() const { return read_write_concern(http_); }
std::string_view request_scope::request_key() const { return http_.header("x-waggle-request-id").value_or(""); }

result<void> request_scope::read_allow_partial() {
  auto text = http_.parameter("allow_partial");
  if (!text) text = http_.header("X-Waggle-Allow-Partial");
  if (!text || equals_ignoring_case(*text, "false")) return {};
  if (!equals_ignoring_case(*text, "true")) return failure::validation("allow_partial", "must be true or false");
  allow_partial();
  return {};
}

std::uint64_t request_scope::fingerprint_of(const http_request& request) {
  std::string text(request.method);
  text += ' ';
  for (const auto& segment : request.segments) text.append(segment).push_back('/');
  text += request.body;
  return content_hash(text);
}

}  // namespace waggle
