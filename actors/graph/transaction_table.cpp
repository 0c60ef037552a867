#include "actors/graph/transaction_table.hpp"

namespace waggle {

result<void> transaction_table::open(const std::string& id) {
  constexpr std::size_t transactions_max = 256;
  const std::lock_guard guard(lock_);
  if (by_id_.size() == transactions_max)
    return failure(ec::concurrency_limit, "The tenant has 256 open transactions; commit or roll back some");
  by_id_[id];
  return {};
}

result<transaction_ptr> transaction_table::take(const std::string& id, const std::string& key_id, std::int64_t now_us) {
  const std::lock_guard guard(lock_);
  const auto found = by_id_.find(id);
  if (found == by_id_.end()) return failure(ec::transaction_not_found);
  if (!found->second) return failure(ec::conflict, "Another request is using the transaction; send one at a time");
  if (found->second->key_id != key_id || now_us >= found->second->ends_us) return failure(ec::transaction_not_found);
  return std::move(found->second);
}

void transaction_table::put_back(transaction_ptr transaction) {
  const std::lock_guard guard(lock_);
  auto& place = by_id_[transaction->id];
  place = std::move(transaction);
}

void transaction_table::close(const std::string& id) {
  const std::lock_guard guard(lock_);
  by_id_.erase(id);
}

void transaction_table::expire(const std::function<bool(const open_transaction&)>& is_due) {
  std::vector<transaction_ptr> ended;  // freed outside the lock
  const std::lock_guard guard(lock_);
  for (auto it = by_id_.begin(); it != by_id_.end();) {
    if (it->second && is_due(*it->second)) {
      ended.push_back(std::move(it->second));
      it = by_id_.erase(it);
    } else {
      ++it;
    }
  }
}

boost::asio::awaitable<void> transaction_table::end_revoked() {
  std::vector<std::pair<std::string, revocation_check>> checks;
  {
    const std::lock_guard guard(lock_);
    for (const auto& [id, one] : by_id_)
      if (one && one->is_revoked) checks.emplace_back(id, one->is_revoked);
  }
  for (const auto& check : checks) {
    const bool revoked = co_await check.second();
    if (revoked) expire([&check](const open_transaction& one) { return one.id == check.first; });
  }
}

bool transaction_table::empty() const {
  const std::lock_guard guard(lock_);
  return by_id_.empty();
}

}  // namespace waggle
