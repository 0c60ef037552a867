#pragma once
// The codec of one method, for the pipeline. Stateless; any thread.
#include <cstddef>
#include <string_view>

#include "net/grpc/methods.hpp"
#include "net/http/request_codec.hpp"

namespace waggle::grpc {

/// Of a response whose body is a message. Any other response is an error.
inline constexpr std::string_view message_content_type = "application/grpc";

class method_codec final : public request_codec {
 public:
  explicit method_codec(const method& called) : called_(called) {}
  result<void> decode(http_request& request, std::size_t json_bytes_max) const override;
  result<void> encode(http_response& response) const override;

 private:
  const method& called_;
};

}  // namespace waggle::grpc
