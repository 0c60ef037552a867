// Deleting and expiring the points and chunked texts that a request lists.
#include <set>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/write_run.hpp"

namespace waggle::ops {
namespace {

/// One chunk supplies a text's item, and an empty replacement, which has no items, removes whatever else there is by
/// then. So the outcome also fits a retry, which finds no chunks any more.
result<std::vector<operation>> plan_deletion(const write_run& run) {
  auto ids = stored_target_ids(run);
  if (!ids) return ids.error();
  const auto texts = run.reader ? texts_among(*run.reader, *ids) : chunks_by_text();
  if (!texts) return texts.error();
  for (auto& id : *ids)
    if (const auto text = texts->find(id); text != texts->end()) id = text->second.front();
  std::vector<operation> ops;
  ops.emplace_back(delete_points_op{std::move(*ids), {}});
  for (const auto& text : *texts) ops.emplace_back(replace_text_op{text.first, {}});
  return ops;
}

result<void> list_target_items(write_run& run) {
  const auto& [ids, invalid, matching] = run.request.target;
  for (std::size_t place = 0, valid = 0; place < run.request.size(); ++place) {
    const auto why = invalid.find(place);
    if (why == invalid.end()) {
      run.accept(ids[valid++]);
      continue;
    }
    if (run.request.on_failure == failure_mode::atomic) return atomic_refusal(place, why->second.message);
    if (run.fails_whole()) return why->second;
    run.reject(why->second);
  }
  return {};
}

}  // namespace

result<std::vector<std::string>> stored_target_ids(const write_run& run) {
  if (run.is_native()) return run.request.target.ids;
  const auto stored = stored_ids(*run.reader, run.request.target.ids);
  if (!stored) return stored.error();
  std::vector<std::string> ids;
  std::set<std::string_view> seen;
  for (const auto& spellings : *stored)
    for (const auto& id : spellings)
      if (seen.insert(id).second) ids.push_back(id);
  return ids;
}

reply<void> delete_listed(write_run& run) {
  if (run.is_native())
    if (auto valid = list_target_items(run); !valid) co_return valid;
  if (const auto whole = co_await run.check_atomic(); !whole) co_return whole;
  // A retry gets its first outcome even when the collection is gone by now.
  if (!run.reader)
    if (const auto found = co_await run.reopen(); !found && found.error().code != ec::collection_not_found)
      co_return found;
  auto planning = run.c.db.read_disk(run.c.scope, [&run] { return plan_deletion(run); });
  auto ops = co_await std::move(planning);
  if (!ops) co_return ops.error();
  const auto done = co_await run.commit(std::move(*ops));
  if (!done) co_return done.error();
  if (run.is_native()) {
    if (auto settled = run.settle(*done); !settled) co_return settled;
  } else if (auto refused = first_refusal(*done)) {
    co_return *refused;
  }
  run.out.done = done->deleted;
  co_return result<void>();
}

reply<void> expire_listed(write_run& run, const expiry_change& change) {
  const auto& ids = run.request.target.ids;
  auto finding = run.c.db.read_disk(run.c.scope, [&] { return texts_among(*run.reader, ids); });
  const auto texts = co_await std::move(finding);
  if (!texts) co_return texts.error();
  std::vector<operation> ops;
  for (const auto& id : ids) {
    const auto text = texts->find(id);
    const auto stored = text == texts->end() ? std::span(&id, 1) : std::span(text->second);
    for (const auto& one : stored) ops.emplace_back(set_expiry_op{one, change.expires_ms});
    run.accept(id, stored.size());
  }
  const auto done = co_await run.commit(std::move(ops));
  if (!done) co_return done.error();
  co_return run.settle(*done);
}

}  // namespace waggle::ops
