#include "config/s3_credentials.hpp"

#include <boost/property_tree/ini_parser.hpp>
#include <sstream>

#include "config/values.hpp"

namespace waggle {

result<s3_credentials> read_s3_credentials(const std::string& path, const std::string& profile) {
  const auto invalid = [&path](const std::string& why) {
    return failure(ec::validation_error, "'" + path + "' " + why);
  };
  const auto text = read_secret_file(path);
  if (!text) return text.error();
  boost::property_tree::ptree profiles;
  try {
    std::istringstream in(*text);
    boost::property_tree::read_ini(in, profiles);
  } catch (const boost::property_tree::ini_parser_error& error) {
    return invalid("is not an AWS credentials file: " + error.message() + " (line " + std::to_string(error.line()) +
                   ")");
  }
  const auto found = profiles.find(profile);
  if (found == profiles.not_found()) return invalid("has no profile [" + profile + "]; check the bucket's s3.profile");
  const auto& keys = found->second;
  s3_credentials credentials{keys.get("aws_access_key_id", ""), keys.get("aws_secret_access_key", ""),
                             keys.get("aws_session_token", "")};
  if (credentials.access_key_id.empty() || credentials.secret_access_key.empty())
    return invalid("needs aws_access_key_id and aws_secret_access_key in [" + profile + "]");
  return credentials;
}

}  // namespace waggle
