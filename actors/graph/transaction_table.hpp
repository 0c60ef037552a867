#pragma once
// One tenant's open explicit transactions. A request takes one out, and puts it back if it goes on. Any thread.
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/graph/pending_memory.hpp"
#include "actors/graph/uncommitted_work.hpp"
#include "graph_query/access_needs.hpp"

namespace waggle {

/// Whether a request's credential has been revoked since. Keep the function until it has answered.
using revocation_check = std::function<boost::asio::awaitable<bool>()>;

namespace ops {
struct past_statement;
}  // namespace ops

struct open_transaction {
  open_transaction(memory_budget& budget, std::atomic<std::uint64_t>& of_tenant) : memory(budget, of_tenant) {}

  std::string id;
  std::string key_id;           ///< of whoever began it; no other key finds it
  revocation_check is_revoked;  ///< of its last request; may be null
  bool read_only = false;
  std::int64_t began_ns = 0;  ///< since 1970
  /// On the steady clock.
  std::int64_t began_us = 0, ends_us = INT64_MAX, used_us = 0, idle_us_max = 0;

  /// Until the commit, its changes are unsorted, and an id may be repeated.
  uncommitted_work work;
  graph_query::access_needs access;
  pending_memory memory;

  /// All of its statements, or none once they are too many to be run again.
  std::vector<std::shared_ptr<const ops::past_statement>> statements;
  std::uint64_t statement_count = 0, statement_bytes = 0, statement_steps = 0;

  /// For a repetition of its last request.
  std::string last_request_key, last_response;
};
using transaction_ptr = std::unique_ptr<open_transaction>;

class transaction_table {
 public:
  /// Enters the id as taken out. CONCURRENCY_LIMIT if there are too many.
  result<void> open(const std::string& id);
  /// TRANSACTION_NOT_FOUND; CONFLICT while another request has it.
  result<transaction_ptr> take(const std::string& id, const std::string& key_id, std::int64_t now_us);
  void put_back(transaction_ptr transaction);
  /// Of one that is taken out, and was not put back.
  void close(const std::string& id);

  /// Rolls back those that no request has, and for which `is_due` holds.
  void expire(const std::function<bool(const open_transaction&)>& is_due);
  /// Rolls back those whose credential has been revoked.
  boost::asio::awaitable<void> end_revoked();
  bool empty() const;

 private:
  mutable std::mutex lock_;
  std::map<std::string, transaction_ptr> by_id_;  ///< null while taken out
};

}  // namespace waggle
