// Deleting and expiring the points and chunked texts that a request lists.
#include <algorithm>
#include <map>
#include <set>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/document_rewrites.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/write_run.hpp"
#include "actors/versions/version_edits.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::ops {
namespace {

/// What the listed ids stand for beside their own points.
struct deleted_parents {
  std::set<std::string> all;
  std::map<std::string, document_op> pending;  ///< the documents that have such a version
};

result<deleted_parents> find_deleted_parents(const collection_reader& reader, const std::vector<std::string>& ids) {
  const std::set<std::string> listed(ids.begin(), ids.end());
  auto candidates = unpublished_among(reader, ids);
  if (!candidates) return candidates.error();
  candidates->insert(candidates->end(), ids.begin(), ids.end());
  deleted_parents found;
  const auto visited = visit_parents(reader, *candidates, [&](const documents::stored_document& stored) {
    const auto is_listed = [&listed](const documents::stored_chunk& one) { return listed.contains(one.data.id.str()); };
    const bool is_named = listed.contains(stored.id);
    const bool loses_all = !stored.current.empty() && std::ranges::all_of(stored.current, is_listed);
    if ((is_named || loses_all) && documents::has_generated_chunks(stored)) found.all.insert(stored.id);
    if (is_named && stored.pending) found.pending.emplace(stored.id, documents::plan_deletion(stored));
  });
  if (!visited) return visited.error();
  return found;
}

/// One operation supplies a text's item, and an empty replacement, which has no items, removes whatever else there is
/// by then. So the outcome also fits a retry, which finds no chunks any more.
result<std::vector<operation>> plan_deletion(const write_run& run) {
  auto ids = stored_target_ids(run);
  if (!ids) return ids.error();
  const auto texts = run.reader ? texts_among(*run.reader, *ids) : chunks_by_text();
  if (!texts) return texts.error();
  auto parents = run.reader ? find_deleted_parents(*run.reader, *ids) : deleted_parents();
  if (!parents) return parents.error();
  std::vector<operation> ops;
  ops.emplace_back(delete_points_op{});
  for (auto& id : *ids) {
    if (auto document = parents->pending.extract(id)) {
      ops.emplace_back(std::move(document.mapped()));
      ops.emplace_back(delete_points_op{});
      continue;
    }
    if (const auto text = texts->find(id); text != texts->end()) {
      parents->all.insert(id);
      id = text->second.front();
    }
    std::get<delete_points_op>(ops.back()).ids.push_back(std::move(id));
  }
  for (const auto& id : parents->all) ops.emplace_back(replace_text_op{id, {}});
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
  auto done = co_await run.commit(std::move(*ops));
  if (!done) co_return done.error();
  // An embedding step has changed that document since it was read, and the empty replacement has deleted it.
  for (auto& item : done->items)
    if (item.code == ec::precondition_failed) item.code = ec::ok;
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
  auto finding = run.c.db.read_disk(run.c.scope, [&]() -> result<chunks_by_text> {
    if (auto ready = check_none_pending(*run.reader, ids, "its expiry cannot be set"); !ready) return ready.error();
    return texts_among(*run.reader, ids);
  });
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
