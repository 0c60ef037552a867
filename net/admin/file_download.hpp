#pragma once
// Sends a file of any size, or the byte range that the request asks for. The route must be listed in `may_stream`.
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <string>

#include "net/rest/handler.hpp"

namespace waggle::rest {

struct file_download {
  std::string name;  ///< any text; the header gets a safe form of it
  std::uint64_t bytes = 0;
  std::string version;  ///< the entity tag, without quotes
  std::string sha256;   ///< "" if it is not known
  bool is_gzip = false;
  std::function<boost::asio::awaitable<result<std::string>>(std::uint64_t from, std::uint64_t bytes)> read;
  /// Called before the first read, unless only a part is asked for.
  std::function<void()> before_whole = [] {};
};

answer send_file(handler_context& c, file_download file);

}  // namespace waggle::rest
