// The state machine's part in a tenant's history: it begins and ends by the log, and so does what is forgotten of it.
#include "storage/apply/annex.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/shard_history.hpp"

namespace waggle {

result<void> state_machine::runner::begin_history() {
  if (is_annex(entry_.owner)) return begin_shard_history();
  auto found = load_history(tx_.overlay, entry_.owner);
  if (!found) return found.error();
  past_ = *found;
  if (past_.window_ms != 0) tx_.history.begin(entry_.owner, tenant_->now.position + 1);
  return {};
}

void state_machine::runner::keep_collection(collection_id id) {
  if (auto kept = tx_.history.keep_collection(id); !kept) kept_ = kept;
}

result<void> state_machine::runner::keep_changes() {
  if (!kept_ || tx_.history.empty()) return kept_;
  const auto stored_before = tenant_->now.bytes + out_.bytes_freed - out_.bytes_added;
  tx_.history.count_freed(out_.bytes_freed, stored_before, past_);
  tx_.history.finish(entry_.time_ms, past_);
  save_history(tx_.overlay, entry_.owner, past_);
  return {};
}

void state_machine::runner::drop_history() {
  tx_.history.begin(entry_.owner, 0);
  if (past_ != kept_history{}) save_history(tx_.overlay, entry_.owner, past_ = {});
  tx_.overlay.erase(kv_family::meta, history_keys::mirror(entry_.owner));  // it is left where the tenant's own database was lost
}

result<void> state_machine::runner::set_history(const history_policy& policy) {
  if (past_.window_ms == 0 && policy.window_ms != 0) {
    const auto ready = policy.extended ? shards_keep_history(tx_.overlay, entry_.owner) : result<bool>(true);
    if (!ready) return ready.error();
    if (!*ready) return refuse(ec::not_ready, "A shard of a distributed collection keeps no history yet");
    past_.last_ms = std::max(past_.last_ms, entry_.time_ms);
    past_.since = tenant_->now.position;
    past_.since_ms = past_.last_ms;
  }
  past_.extended = past_.extended || policy.extended;
  past_.window_ms = policy.window_ms;
  if (auto forgotten = forget_history(tx_.overlay, entry_.owner, entry_.time_ms, policy.bytes_max, past_); !forgotten) return forgotten;
  save_history(tx_.overlay, entry_.owner, past_);
  return {};
}

}  // namespace waggle
