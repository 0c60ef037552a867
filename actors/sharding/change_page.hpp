#pragma once
// Reads a collection's change index page by page, as writes for a copy of it. Blocks as its store does; any thread.
#include "actors/protocol/messages.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/collection_store.hpp"

namespace waggle {

struct change_page {
  static constexpr std::size_t changes_max = 2000, bytes_max = 4U << 20;
  write_command command;
  std::size_t changes = 0, bytes = 0;
  bool is_last = true;
  shard_counters counted;  ///< of all shards; only in the last page
};

struct change_cursor {
  struct position {
    seq_no copied;  ///< the last change that was read
    seq_no began;   ///< the shard's last change when the first one was read
  };
  std::vector<position> shards;
  std::size_t keys_at_once = 1;  ///< follows the size of the points
};

/// The store need not be a snapshot: a point that changes meanwhile comes again in a later page.
result<change_page> read_change_page(const collection_store& store, const tenant_context& who,
                                     const collection_record& of, change_cursor& cursor);

}  // namespace waggle
