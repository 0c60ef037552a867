#pragma once
// Collections that can be brought back, wherever they are: in a backup's files, or in the tenant's own past.
#include <boost/asio/awaitable.hpp>
#include <functional>

#include "storage/backup/archive_reader.hpp"

namespace waggle {

struct saved_points {
  std::vector<std::string> collections;
  std::uint64_t points = 0;  ///< about
  std::uint64_t bytes = 0;   ///< to read
  std::function<boost::asio::awaitable<result<void>>(saved_points&)> prepare;  ///< before it is opened; may take long. None: nothing to do
  std::function<result<std::unique_ptr<archive_reader>>(archive_reader::bounds)> open;
};

}  // namespace waggle
