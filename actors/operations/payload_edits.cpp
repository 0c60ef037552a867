// Merging into, overwriting, pruning and clearing payloads. Each new payload is made from the stored one.
#include <set>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/derived_texts.hpp"
#include "actors/operations/marked_hashes.hpp"
#include "actors/operations/payload_parts.hpp"
#include "actors/operations/write_run.hpp"
#include "actors/versions/chunk_metadata.hpp"
#include "actors/versions/chunk_payloads.hpp"
#include "storage/text/text_fields.hpp"

namespace waggle::ops {
namespace {

/// The content of a chunked text is spread over its chunks, so an edit cannot change it. An overwrite may omit it.
result<void> check_content_kept(const write_run& run, const std::string& id) {
  const auto chunks = run.reader->chunks(id);
  if (!chunks) return chunks.error();
  if (chunks->empty()) return {};
  const auto& before = chunks->front().data.payload;
  const auto after = edited_payload(run, before);
  if (!after) return after.error();
  if (documents::is_document_chunk(id, before))
    return documents::check_members_kept(id, before, *after, replaces_payloads(run.request),
                                         content_in(join_chunks(id, *chunks).data.payload));
  const auto content = content_in(*after);
  if (content == content_in(before) || (content.empty() && run.request.is<payload_overwrite>())) return {};
  if (content == content_in(join_chunks(id, *chunks).data.payload)) return {};
  return failure::validation("content", "text '" + id + "' is stored in chunks; insert the text again or delete it");
}

struct edited_points {
  std::vector<std::string> ids;
  std::set<std::string> chunks;  ///< those that stand for a text; they keep the members that tie them to it
};

result<edited_points> find_edited_points(const write_run& run) {
  auto listed = stored_target_ids(run);
  if (!listed) return listed.error();
  std::erase_if(*listed,
                [&run](const std::string& id) { return run.written_documents.contains(documents::document_of(id)); });
  auto expanded = expand_texts(*run.reader, *listed);
  if (!expanded) return expanded.error();
  std::set<std::string> chunks(expanded->begin(), expanded->end());
  for (const auto& id : *listed) {
    if (chunks.erase(id) != 0) continue;
    if (auto kept = check_content_kept(run, id); !kept) return kept.error();
  }
  return edited_points{std::move(*expanded), std::move(chunks)};
}

/// `of_text`: the request names the chunk's text, for which `check_content_kept` has looked at the edit.
result<std::string> plan_payload(const write_run& run, const point& stored, bool of_text) {
  const auto& id = stored.id.str();
  const auto& record = run.reader->record();
  auto payload = edited_payload(run, stored.payload);
  if (!payload) return payload;
  if (may_have_marked_hashes(record) && is_marked(stored.payload))
    if (auto marked = set_mark(*payload, true); !marked) return marked.error();
  if (documents::is_document_chunk(id, stored.payload)) {
    if (!of_text)
      if (auto kept = documents::check_members_kept(id, stored.payload, *payload, replaces_payloads(run.request));
          !kept)
        return kept.error();
    return documents::with_metadata(stored.payload, *payload);
  }
  if (of_text) return with_chunk_members(stored.payload, *payload);
  if (stored.vector.empty()) {
    const auto text = has_joined_content(*payload) ? rejoined_content(record, stored.payload, *payload) : std::nullopt;
    return text ? with_joined_content(*payload, *text, run.c.config.limits.payload_bytes_max) : payload;
  }
  if (auto kept = check_text_kept(record, id, stored.payload, *payload); !kept) return kept.error();
  return payload;
}

}  // namespace

result<std::string> edited_payload(const write_run& run, std::string_view stored) {
  const auto& change = run.request.change;
  if (const auto* merge = std::get_if<payload_merge>(&change))
    return set_payload(stored, merge->key, merge->members, run.c.config.limits.payload_bytes_max);
  if (const auto* deletion = std::get_if<payload_key_deletion>(&change)) return erase_keys(stored, deletion->keys);
  if (const auto* overwrite = std::get_if<payload_overwrite>(&change)) return overwrite->payload;
  if (const auto* patch = std::get_if<payload_patch>(&change)) return merge_patch(stored, patch->patch);
  return std::string();
}

reply<void> edit_payloads(write_run& run) {
  const auto& matching = run.request.target.matching;
  // A point may have changed since the filter found it.
  const write_condition still_matches{false, true, matching.value_or(filter())};
  std::set<std::string> chunks;
  point_rewrite rewrite;
  rewrite.of_payloads = true;
  rewrite.plan = [&](std::size_t, const std::string& id, const point* stored) -> point_rewrite::planned {
    std::optional<update_point_op> op;
    if (stored == nullptr || !meets(still_matches, id, stored)) return op;
    auto payload = plan_payload(run, *stored, chunks.contains(id));
    if (!payload) return payload.error();
    op.emplace().payload = std::move(*payload);
    return op;
  };
  if (matching) co_return co_await rewrite_matches(run, rewrite);
  auto finding = run.c.db.read_disk(run.c.scope, [&run] { return find_edited_points(run); });
  auto found = co_await std::move(finding);
  if (!found) co_return found.error();
  chunks = std::move(found->chunks);
  // The points of a retry may have been deleted since its first attempt.
  const auto is_retry = co_await run.c.db.has_outcome(run.c.scope);
  if (!is_retry) co_return is_retry.error();
  rewrite.must_exist = !*is_retry;
  const auto done = co_await rewrite_points(run, std::move(found->ids), rewrite);
  const bool needs_outcome = *is_retry || (!run.written_documents.empty() && !run.c.scope.request_key().empty());
  if (!done || !needs_outcome || run.has_committed()) co_return done;
  co_return co_await mark_complete(run);
}

}  // namespace waggle::ops
