#pragma once
// Files of backups on other nodes: each is kept by two, and goes to whoever needs it. Owned by the node; coroutines on its contexts.
#include <boost/asio/awaitable.hpp>

#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/runtime.hpp"
#include "cluster/control/member_book.hpp"
#include "storage/backup/backup_file.hpp"
#include "storage/backup/backup_record.hpp"

namespace waggle {

class backup_copies {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  backup_copies(runtime& rt, peer_rpc& lines, const member_book& book, backup_folder folder)
      : rt_(rt), lines_(lines), book_(book), folder_(std::move(folder)) {}

  std::uint64_t self() const { return lines_.self(); }
  /// Whether a node that should keep a file is still one of the cluster.
  bool is_member(std::uint64_t node) const;
  /// Whether `give` has somebody to ask.
  bool has_taker(const backup_record& backup) const { return !takers(backup).empty(); }
  /// Another node that does not keep it yet takes a copy from this one. 0: nobody could.
  boost::asio::awaitable<std::uint64_t> give(backup_record backup);
  /// Brings the file here from a node that keeps it. BACKUP_CORRUPT: nobody has it whole; NOT_READY: nobody answers. `stop`: nobody needs it
  /// any more; null: somebody does.
  reply<void> fetch(backup_record backup, const std::atomic<bool>* stop = nullptr);
  /// The others delete it, those that can be reached now. What another node made under the same id stays.
  boost::asio::awaitable<void> forget(backup_record backup);

  /// What another node asks for.
  reply<std::string> answer(std::uint64_t from, std::string body);

 private:
  std::vector<std::uint64_t> takers(const backup_record& backup) const;
  reply<void> fetch_from(std::uint64_t node, backup_record backup, const std::atomic<bool>* stop = nullptr);
  reply<std::string> ask(std::uint64_t node, std::string body, int timeout_ms) { return lines_.call(node, "backup", std::move(body), timeout_ms); }

  runtime& rt_;
  peer_rpc& lines_;
  const member_book& book_;
  const backup_folder folder_;
};

}  // namespace waggle
