#pragma once
// Reads a collection's change index page by page, as writes for a copy of it. Blocks as its store does; any thread.
#include "actors/protocol/messages.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/change_feed.hpp"

namespace waggle {

struct change_page {
  static constexpr std::size_t changes_max = 2000, bytes_max = 4U << 20;
  write_command command;
  std::size_t changes = 0, bytes = 0;
  bool is_last = true;
  shard_counters counted;  ///< of all shards; only in the last page
};

struct change_cursor {
  change_feed feed;
  std::size_t keys_at_once = 1;  ///< follows the size of the points
};

result<change_page> read_change_page(const collection_store& store, const tenant_context& who,
                                     const collection_record& of, change_cursor& cursor);

}  // namespace waggle
