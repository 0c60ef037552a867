#pragma once
// `backup.s3`: a bucket of any S3-compatible service that keeps copies of backups. Pure.
#include <cstddef>
#include <string>

#include "config/s3_credentials.hpp"

namespace waggle {

class config;

struct bucket_settings {
  std::string endpoint;  ///< URL; "" = there is none
  std::string bucket, region, prefix;
  s3_credentials credentials;
  std::string credentials_file, profile;  ///< a file replaces `credentials`, and is read for each request
  bool path_style = true;  ///< the bucket is in the path, else in the host's name
  std::size_t part_bytes = 0;
};
bucket_settings bucket_settings_of(const config& loaded);

}  // namespace waggle
