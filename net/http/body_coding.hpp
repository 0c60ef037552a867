#pragma once
// Content negotiation for gzip and deflate. Pure; any thread.
#include "storage/compression/zlib_codec.hpp"

namespace waggle {

/// The coding of a request body. 415 for anything but (x-)gzip, deflate, identity, and for several codings.
result<body_coding> parse_content_encoding(std::string_view value);

/// The coding an answer should use by `Accept-Encoding`: gzip before deflate where the client likes both the same.
body_coding choose_response_coding(std::string_view accept_encoding);
/// JSON and text.
bool is_compressible(std::string_view content_type);
std::string_view to_string(body_coding coding);

}  // namespace waggle
