#pragma once
// How a response ends a gRPC call: its status, and its headers as metadata. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "net/http/types.hpp"

namespace waggle::grpc {

/// The response's own headers, with names in lower case.
void append_metadata(const http_response& response, std::vector<http_header>& metadata);
/// `grpc-status`, `grpc-message` and `waggle-error-code` of an error response, in Qdrant's or in the native form.
void append_error_status(const http_response& response, std::vector<http_header>& metadata);

/// The microseconds of a `grpc-timeout` value, such as "250m".
std::optional<std::int64_t> parse_timeout_us(std::string_view text);

}  // namespace waggle::grpc
