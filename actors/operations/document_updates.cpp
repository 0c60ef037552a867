// The native updates of points that name a document or one of its chunks.
#include <algorithm>
#include <map>
#include <set>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/document_rewrites.hpp"
#include "actors/operations/write_run.hpp"
#include "actors/versions/chunk_metadata.hpp"
#include "actors/versions/version_edits.hpp"

namespace waggle::ops {
namespace {

using places_by_id = std::map<std::string, std::vector<std::size_t>>;

/// Named vectors belong to a chunk, also if it has the document's id.
bool concerns_document(const point_update& update) {
  return !update.invalid && (update.payload || update.text || update.vector);
}

/// A document that was read as a point may be sent back with its vector.
bool keeps_vectors(const documents::stored_document& stored, const point_update& update) {
  if (!update.named.empty() || !update.erased.empty() || !update.sparse.empty()) return false;
  if (!update.vector) return true;
  std::vector<point_record> chunks;
  chunks.reserve(stored.current.size());
  for (const auto& chunk : stored.current) chunks.push_back({chunk.version, chunk.data});
  return !chunks.empty() && *update.vector == join_chunks(stored.id, chunks).data.vector;
}

/// `may_be_written`: an earlier attempt may have given the chunks their new payloads, and so new versions.
result<std::vector<operation>> plan_document_update(const write_run& run, const documents::stored_document& stored,
                                                    const point_update& update, bool may_be_written) {
  if (!documents::is_document(stored)) return run.missing_point(stored.id);
  if (update.text || !keeps_vectors(stored, update))
    return failure::validation(
        "id",
        "'" + stored.id + "' is a document; change more than its metadata with PUT /collections/{name}/documents/{id}");
  const auto apply = [&update](std::string_view payload) -> result<std::string> {
    return update.payload.value_or(std::string(payload));
  };
  auto ops = documents::plan_metadata_edit(stored, {apply, true, run.c.config.limits.payload_bytes_max});
  if (!ops || !update.if_version) return ops;
  std::uint64_t version = 0;
  for (const auto& chunk : stored.current) version = std::max(version, chunk.version.value);
  const bool is_written = may_be_written && std::ranges::none_of(*ops, holds_one_of<update_point_op>);
  if (version != *update.if_version && !is_written) return failure(ec::precondition_failed);
  return ops;
}

/// New metadata leaves a chunk the members that tie it to its document.
result<void> keep_chunk_members(const collection_reader& reader, point_update& update) {
  const auto keep = [&](const std::string& id, std::optional<point_record>& found) -> result<bool> {
    if (!found || !documents::is_document_chunk(id, found->data.payload)) return true;
    if (auto ready = check_none_pending(reader, {&id, 1}, "a single chunk cannot be updated"); !ready)
      update.invalid = ready.error();
    if (!update.payload) return true;
    const auto content = content_in(*update.payload);
    if (!content.empty() && content != content_in(found->data.payload) && !update.text) update.text = content;
    update.payload = documents::with_metadata(found->data.payload, *update.payload);
    return true;
  };
  return reader.get_each({&update.id, 1}, keep, false);
}

result<places_by_id> find_documents(const collection_reader& reader, point_updates& change) {
  places_by_id named, found;
  std::vector<std::string> ids;
  for (std::size_t place = 0; place < change.items.size(); ++place) {
    auto& update = change.items[place];
    if (!concerns_document(update)) continue;
    if (update.id.find('#') != std::string::npos) {
      if (auto kept = keep_chunk_members(reader, update); !kept) return kept.error();
      continue;
    }
    named[update.id].push_back(place);
    ids.push_back(update.id);
  }
  const auto visited = visit_parents(reader, ids, [&](const documents::stored_document& stored) {
    if (documents::is_document(stored)) found.insert(named.extract(stored.id));
  });
  if (!visited) return visited.error();
  return found;
}

}  // namespace

reply<std::map<std::size_t, std::size_t>> update_documents(write_run& run, point_updates& change) {
  auto& c = run.c;
  std::map<std::size_t, std::size_t> chunks;
  auto finding = c.db.read_disk(c.scope, [&] { return find_documents(*run.reader, change); });
  const auto found = co_await std::move(finding);
  if (!found) co_return found.error();
  if (found->empty()) co_return chunks;
  const auto is_retry = co_await c.db.has_outcome(c.scope);
  if (!is_retry) co_return is_retry.error();
  std::set<std::string> planned;
  const document_planner plan = [&](const documents::stored_document& stored) -> result<std::vector<operation>> {
    const bool may_be_written = !planned.insert(stored.id).second || *is_retry;
    std::vector<operation> last;
    for (const auto place : found->at(stored.id)) {
      auto& update = change.items[place];
      if (update.invalid) continue;
      auto ops = plan_document_update(run, stored, update, may_be_written);
      if (!ops) update.invalid = ops.error();
      if (ops && !*is_retry) last = std::move(*ops);
      chunks[place] = stored.pending ? stored.pending->chunks : stored.current.size();
    }
    return last;
  };
  std::vector<std::string> ids;
  for (const auto& entry : *found) ids.push_back(entry.first);
  if (const auto done = co_await rewrite_documents(c, run.name, std::move(ids), plan); !done) co_return done.error();
  for (const auto& entry : chunks) {
    auto& update = change.items[entry.first];
    update.text.reset();
    update.payload.reset();
  }
  co_return chunks;
}

}  // namespace waggle::ops
