#pragma once
// A backup's file that comes to this node from elsewhere, piece by piece. A coroutine on its caller's context; any thread.
#include <boost/asio/awaitable.hpp>
#include <functional>

#include "actors/runtime/runtime.hpp"
#include "storage/backup/backup_file.hpp"

namespace waggle {

/// What follows the first `offset` bytes; "" at the end.
using piece_source = std::function<boost::asio::awaitable<result<std::string>>(std::uint64_t offset)>;

/// It takes its place when all of it is what the backup says. BACKUP_CORRUPT: it is something else. Nothing is left of it otherwise.
boost::asio::awaitable<result<void>> take_file(runtime& rt, const backup_folder& folder, backup_record backup, piece_source next);

}  // namespace waggle
