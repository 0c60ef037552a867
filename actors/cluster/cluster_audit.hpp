#pragma once
// What was done, on whichever node: each one records what it has answered. Owned by the node; coroutines on its contexts.
#include <boost/asio/awaitable.hpp>

#include "actors/protocol/groups.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/runtime.hpp"
#include "storage/audit/audit_pages.hpp"

namespace waggle {

class audit_log;

class cluster_audit {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  /// `lines`: null when this node is alone. `directory`: of its own records.
  cluster_audit(runtime& rt, const group_set& groups, peer_rpc* lines, audit_log& log, std::string directory)
      : rt_(rt), groups_(groups), lines_(lines), log_(log), directory_(std::move(directory)) {}

  struct answer {
    merged_audit found;
    std::size_t silent = 0;  ///< nodes whose records are missing, because they do not answer
  };
  /// `until_us`: steady time; whatever was found by then.
  reply<answer> read(audit_query query, audit_places from, std::size_t most, std::int64_t until_us);
  /// What another node asks for.
  reply<std::string> tell(std::string question);

 private:
  reply<audit_page> read_here(audit_question question, std::int64_t until_us);
  reply<audit_page> ask(std::uint64_t node, const audit_question& question, std::int64_t until_us);

  runtime& rt_;
  const group_set& groups_;
  peer_rpc* const lines_;
  audit_log& log_;
  const std::string directory_;
};

}  // namespace waggle
