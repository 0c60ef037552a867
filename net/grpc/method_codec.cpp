#include "net/grpc/method_codec.hpp"

#include <utility>

#include "net/grpc/request_decoder.hpp"
#include "net/grpc/response_encoder.hpp"
#include "net/http/target.hpp"

namespace waggle::grpc {

result<void> method_codec::decode(http_request& request, std::size_t json_bytes_max) const {
  auto decoded = decode_request(called_, request.body, json_bytes_max);
  if (!decoded) return decoded.error();
  request.body = std::move(decoded->body);
  request.body.reserve(request.body.size() + json_parser::padding);
  // The segments are read from the target, as the leader reads them if the request is forwarded.
  request.target = std::move(decoded->target);
  std::string_view authority;
  return read_target(request, authority);
}

result<void> method_codec::encode(http_response& response) const {
  std::string_view text = response.body;
  if (called_.is_health_check() && response.content_type.starts_with("text/plain"))
    text = response.status == 200 ? R"("serving")" : R"("not_serving")";
  else if (response.status >= 400)
    return {};
  json_parser parser;
  const auto json = parser.parse(text);
  if (!json)
    return failure(ec::not_implemented, "The response holds a payload that is nested too deeply for gRPC; use REST");
  response.body = encode_response(*called_.response, *json);
  response.content_type = message_content_type;
  return {};
}

}  // namespace waggle::grpc
