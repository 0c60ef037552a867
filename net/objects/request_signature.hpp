#pragma once
// AWS Signature Version 4, as S3 and those who speak like it ask for it: proves who sends a request, and that nobody changed it. Pure; any thread.
// docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/http/types.hpp"

namespace waggle::objects {

struct signing_key {
  std::string_view access_key_id, secret_access_key, region;
};
struct signed_parts {
  std::string_view method;
  std::string_view path;  ///< as it is sent: encoded once
  std::vector<std::pair<std::string, std::string>> query;  ///< not encoded
  std::vector<http_header> headers;                        ///< all that shall be signed; `host` and `x-amz-date` have to be among them
  std::string_view payload_sha256;                         ///< lower-case hex
};

/// "a=1&b=", by name: as it is signed, and may be sent.
std::string query_of(std::vector<std::pair<std::string, std::string>> query);

std::string canonical_request(const signed_parts& of);
/// The value of `Authorization`. `date`: that of `x-amz-date`, "20130524T000000Z".
std::string authorization(const signed_parts& of, const signing_key& key, std::string_view date);
std::string date_of(std::int64_t unix_ms);

}  // namespace waggle::objects
