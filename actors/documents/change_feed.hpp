#pragma once
// Follows the change index of a collection, for who only needs to know which ids to look at again (ADR 0118). The reads
// block, and wait for other nodes if the collection is distributed.
#include <cstdint>
#include <string>
#include <vector>

#include "base/codec.hpp"
#include "base/error.hpp"

namespace waggle {
class collection_reader;
}

namespace waggle::documents {

class change_feed {
 public:
  struct change {
    std::uint32_t shard = 0;
    std::uint64_t seq = 0;
    std::string id;  ///< "": only says that the shard has no more up to here
  };
  struct page {
    std::vector<change> changes;
    bool is_last = true;
  };

  /// Before the first point. It need not see the deletes that have already happened.
  static result<change_feed> begin(const collection_reader& reader);
  static change_feed read(byte_reader& in, std::size_t shards);
  void write(byte_writer& out) const;

  /// PRECONDITION_FAILED if deletes were trimmed before it has seen them.
  result<page> next(const collection_reader& reader, std::size_t changes_max) const;
  void pass(const change& seen) { shards_[seen.shard].seen = seen.seq; }
  /// After a page without changes, `collection_version::last_seqs`.
  std::uint64_t last_seqs() const;

 private:
  struct position {
    std::uint64_t seen = 0, began = 0;
  };
  std::vector<position> shards_;
};

}  // namespace waggle::documents
