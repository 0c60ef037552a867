#pragma once
// Records of the node itself (who may come in), kept in the log like every write: one per node, owned by it. Any worker's
// coroutine may write; `read` blocks and is for the start.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/client/ledger.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

class node_records {
 public:
  node_records(ledger& book, const kv_store& kv) : book_(book), kv_(kv) {}

  /// Puts and erases, all or none; answered when they are durable and `node_services::take_records` has them. CONFLICT: a
  /// record has another version than was said. `grows`: refused while the disk is full.
  boost::asio::awaitable<result<void>> write(std::vector<operation> changes, bool grows);
  /// Told of each write before its writer is answered, with its index in group 0.
  using spread = std::function<boost::asio::awaitable<void>(std::uint64_t index)>;
  void when_written(spread tell) { spread_ = std::move(tell); }
  /// Every record of a space.
  result<std::vector<record_change>> read(std::string_view space) const { return read(kv_, space); }
  static result<std::vector<record_change>> read(const kv_store& kv, std::string_view space, std::string_view key_prefix = {});
  result<std::vector<record_change>> read_prefix(std::string_view space, std::string_view key_prefix) const { return read(kv_, space, key_prefix); }
  result<bool> has(std::string_view space, std::string_view key) const;
  /// Spaces that begin so and have a record.
  result<std::set<std::string>> spaces(std::string_view begin) const;

 private:
  ledger& book_;
  const kv_store& kv_;
  spread spread_;  ///< none where nobody has to hear
};

}  // namespace waggle
