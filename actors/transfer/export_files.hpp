#pragma once
// Reads and deletes finished exports, on whichever node has written them. One per node. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class peer_rpc;
class runtime;

struct exported_file {
  tenant_id tenant;
  std::string directory;  ///< the export's name
  std::string name;
  // Set by `find`:
  std::uint64_t node = 0;
  std::uint64_t bytes = 0;
  std::int64_t written = 0;  ///< when its export was, in ticks of the file system's clock
};

class export_files {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// `peers`: null on a single node.
  export_files(runtime& rt, std::filesystem::path root, peer_rpc* peers)
      : rt_(rt), root_(std::move(root)), peers_(peers) {}

  /// In the newest export of that name on `nodes`. BACKUP_NOT_FOUND; NOT_READY if an unreachable node may have it.
  reply<exported_file> find(exported_file wanted, std::vector<std::uint64_t> nodes);
  /// Exactly `bytes`. CONFLICT if the export has been deleted or replaced since `find`.
  reply<std::string> read(exported_file file, std::uint64_t from, std::uint64_t bytes);
  /// On all `nodes` that answer. It fails like `find` if none of them had it.
  reply<void> remove(tenant_id tenant, std::string directory, std::vector<std::uint64_t> nodes);
  /// The peer call "exports" (docs/internals/formats/tenant-copies.md).
  reply<std::string> answer(std::string question);

 private:
  reply<std::string> ask(std::uint64_t node, std::string question);

  runtime& rt_;
  const std::filesystem::path root_;
  peer_rpc* const peers_;
};

}  // namespace waggle
