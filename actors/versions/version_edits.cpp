#include "actors/versions/version_edits.hpp"

#include <algorithm>
#include <utility>

#include "actors/versions/chunk_metadata.hpp"
#include "actors/versions/version_plans.hpp"
#include "storage/chunk_stage.hpp"

namespace waggle::documents {
namespace {

bool is_published(const stored_document& stored) {
  if (stored.current.empty()) return false;
  const auto& first = stored.current.front().data;
  return is_document_chunk(first.id.str(), first.payload);
}

/// Apply supplies the placeholder. A chunk whose vector is damaged waits for the model again.
point restaged(point chunk) {
  if (chunk.expires_ms == chunk_stage::embedded && chunk.vector.empty()) chunk.expires_ms = chunk_stage::waiting;
  if (chunk.expires_ms != chunk_stage::embedded) chunk.vector.clear();
  return chunk;
}

/// The first chunk speaks for all, as it does when a document is read as a point.
result<void> check_edit(const stored_document& stored, const metadata_edit& edit) {
  const auto& first = (is_published(stored) ? stored.current : stored.staged).front().data.payload;
  const auto edited = edit.apply(first);
  if (!edited) return edited.error();
  std::string text;
  for (const auto& chunk : stored.current) text += chunk.content;
  return check_members_kept(stored.id, first, *edited, edit.replaces, text);
}

result<std::string> edited_chunk(const stored_chunk& chunk, const metadata_edit& edit) {
  const auto edited = edit.apply(chunk.data.payload);
  if (!edited) return edited.error();
  auto payload = with_metadata(chunk.data.payload, *edited);
  if (payload.size() > edit.payload_bytes_max)
    return failure(ec::payload_too_large, "A chunk of document '" + std::string(document_of(chunk.data.id.str())) +
                                              "' with its metadata would be larger than limits.max_payload_kb");
  return payload;
}

}  // namespace

bool is_document(const stored_document& stored) { return stored.pending || is_published(stored); }

bool has_generated_chunks(const stored_document& stored) {
  return !stored.staged.empty() || std::ranges::any_of(stored.current, [&stored](const stored_chunk& one) {
    return one.data.id.str() != stored.id && is_generated_chunk(one.data.id.str(), one.data.payload);
  });
}

std::vector<point> pending_points(const stored_document& stored) {
  std::vector<point> points;
  const auto chunks = pending_chunks(stored);
  if (chunks.empty()) {  // only its staged chunks are left
    for (const auto& chunk : stored.staged) points.push_back(chunk.data);
    return points;
  }
  const auto& info = stored.pending.value().info;
  auto ids = chunk_ids(stored.id, info.numbering, identities_of(chunks));
  for (auto& payload : payloads_of(stored.id, info, chunks))
    points.push_back(point_of(std::move(ids[points.size()]), std::move(payload), nullptr, 0));
  return points;
}

result<std::vector<operation>> plan_metadata_edit(const stored_document& stored, const metadata_edit& edit) {
  if (auto valid = check_edit(stored, edit); !valid) return valid.error();
  std::vector<operation> ops;
  auto current = stored.current;
  for (auto& chunk : current) {
    auto payload = edited_chunk(chunk, edit);
    if (!payload) return payload.error();
    if (*payload == chunk.data.payload) continue;
    chunk.data.payload = *payload;
    ops.emplace_back(update_point_op{chunk.data.id.str(), std::nullopt, std::move(*payload), chunk.version.value});
  }
  auto manifest = stored.pending;
  if (manifest && !is_overtaken(stored)) manifest->replaces = digest_of_other_points(current);
  document_op staged{stored.id, stored.versions};
  for (const auto& chunk : stored.staged) {
    const auto payload = edited_chunk(chunk, edit);
    if (!payload) return payload.error();
    const bool is_head = manifest && chunk.data.id.str() == head_id(stored.id);
    auto wanted = chunk.data;
    wanted.payload = staged_payload(*payload, chunk.body, is_head ? &*manifest : nullptr);
    if (wanted.payload != chunk.data.payload) staged.chunks.push_back(restaged(std::move(wanted)));
  }
  // First, because the others change the versions to which it is bound.
  if (!staged.chunks.empty()) ops.emplace(ops.begin(), std::move(staged));
  return ops;
}

document_op plan_deletion(const stored_document& stored) { return {stored.id, stored.versions, {}, stored.point_ids}; }

document_op plan_withdrawal(const stored_document& stored) {
  const auto chunks = pending_chunks(stored);
  if (!stored.pending || chunks.empty() || is_overtaken(stored)) return plan_deletion(stored);
  auto manifest = *stored.pending;
  const auto payloads = payloads_of(stored.id, manifest.info, chunks);
  document_op op{stored.id, stored.versions};
  for (const auto& run : std::exchange(manifest.kept, {}))
    for (auto i = run.index; i < run.index + run.count; ++i)
      op.chunks.push_back(restaged(point_of(staged_id(stored.id, i), staged_payload(payloads[i], 0, nullptr),
                                            chunks[i].vector, chunk_stage::embedded)));
  manifest.replaces.clear();
  for (const auto& chunk : stored.staged)
    if (const auto& id = chunk.data.id.str(); id == head_id(stored.id))
      op.chunks.push_back(
          point_of(id, staged_payload(chunk.data.payload, chunk.body, &manifest), nullptr, chunk.data.expires_ms));
  for (const auto& chunk : stored.current) op.deleted.push_back(chunk.data.id.str());
  return op;
}

}  // namespace waggle::documents
