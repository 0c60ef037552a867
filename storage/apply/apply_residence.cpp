// The steps of a tenant's move, as one of its two groups takes them. No data of the tenant are copied: all groups of a node share the store.
#include "storage/apply/group_keys.hpp"
#include "storage/apply/transaction.hpp"

namespace waggle {

const put_record_op* state_machine::step_of(const log_entry& entry) {
  if (!entry.owner.is_nil() || entry.parts.size() != 1 || entry.parts.front().ops.size() != 1) return nullptr;
  const auto* put = std::get_if<put_record_op>(&entry.parts.front().ops.front());
  return put && put->space == residence_space ? put : nullptr;
}

result<write_outcome> state_machine::take_step(transaction& tx, log_index index, const put_record_op& step) {
  using stage = residence::stage;
  tenant_id tenant;
  auto next = decode_residence(step.value);
  if (!next || !parse_uuid(step.key, tenant.bytes) || tenant.is_nil()) return refused_entry(ec::bad_request, "The step of a move can't be read");
  const auto before = residences_.find(tenant);
  if (before && !next->is_later_than(*before)) return write_outcome();
  // Another group may write them from now on, or has.
  accounts_.clear();
  collections_.clear();
  journal_.forget_all();
  // Whenever it leaves or comes no other group writes the account: it is the same on every replica.
  const bool was_here = before ? before->now == stage::here : next->now != stage::gone && next->now != stage::expected;
  const bool leaves = was_here && next->now != stage::here, comes = !was_here && next->now == stage::here;
  if (leaves || comes) {
    const auto account = tx.tenant(tenant);
    if (!account) return account.error();
    const auto& held = (*account)->now;
    tx.totals.collections = comes ? tx.totals.collections + held.collections : tx.totals.collections - held.collections;
    tx.totals.points = comes ? tx.totals.points + held.points : tx.totals.points - held.points;
  }
  // What only confirms how things are costs no log its beginning.
  const bool confirms = !next->is_open() && (!before || before->now == next->now);
  next->index = confirms ? before.value_or(residence{}).index : index.value;
  if (!tx.residences_before) tx.residences_before = residences_;
  residences_.moved[tenant] = *next;
  tx.overlay.put(kv_family::meta, group_keys::residence(group_, tenant), encode_residence(*next));
  tx.records.push_back({step.space, step.key, step.value, index.value});
  return write_outcome();
}

}  // namespace waggle
