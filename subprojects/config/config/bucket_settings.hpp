#pragma once
// `archive.s3`, `backup.s3` or `offload.s3`: a bucket of any S3-compatible service. Pure.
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
  std::string section = "backup.s3";  ///< of the configuration
};
bucket_settings bucket_settings_of(const config& loaded, const std::string& section = "backup.s3");

}  // namespace waggle
