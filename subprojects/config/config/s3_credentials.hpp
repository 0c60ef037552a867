#pragma once
// The keys that sign requests to an S3 bucket.
#include <string>

#include "base/error.hpp"

namespace waggle {

struct s3_credentials {
  std::string access_key_id, secret_access_key;
  std::string session_token;  ///< empty unless the keys are temporary
};

/// Reads one profile of an AWS shared credentials file. Errors never quote the file. Blocks; any thread.
result<s3_credentials> read_s3_credentials(const std::string& path, const std::string& profile);

}  // namespace waggle
