// Merging into, overwriting, pruning and clearing payloads. Each new payload is made from the stored one.
#include <set>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/marked_hashes.hpp"
#include "actors/operations/payload_parts.hpp"
#include "actors/operations/write_run.hpp"

namespace waggle::ops {
namespace {

result<std::string> edited_payload(const write_run& run, std::string_view stored) {
  const auto& change = run.request.change;
  if (const auto* merge = std::get_if<payload_merge>(&change))
    return set_payload(stored, merge->key, merge->members, run.c.config.limits.payload_bytes_max);
  if (const auto* deletion = std::get_if<payload_key_deletion>(&change)) return erase_keys(stored, deletion->keys);
  if (const auto* overwrite = std::get_if<payload_overwrite>(&change)) return overwrite->payload;
  return std::string();
}

/// The content of a chunked text is spread over its chunks, so an edit cannot change it. An overwrite may omit it.
result<void> check_content_kept(const write_run& run, const std::string& id) {
  const auto chunks = run.reader->chunks(id);
  if (!chunks) return chunks.error();
  if (chunks->empty()) return {};
  const auto& before = chunks->front().data.payload;
  const auto after = edited_payload(run, before);
  if (!after) return after.error();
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
  const auto listed = stored_target_ids(run);
  if (!listed) return listed.error();
  auto expanded = expand_texts(*run.reader, *listed);
  if (!expanded) return expanded.error();
  std::set<std::string> chunks(expanded->begin(), expanded->end());
  for (const auto& id : *listed) {
    if (chunks.erase(id) != 0) continue;
    if (auto kept = check_content_kept(run, id); !kept) return kept.error();
  }
  return edited_points{std::move(*expanded), std::move(chunks)};
}

}  // namespace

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
    auto payload = edited_payload(run, stored->payload);
    if (!payload) return payload.error();
    if (may_have_marked_hashes(run.reader->record()) && is_marked(stored->payload))
      if (auto marked = set_mark(*payload, true); !marked) return marked.error();
    op.emplace().payload = chunks.contains(id) ? with_chunk_members(stored->payload, *payload) : std::move(*payload);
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
  if (!done || !*is_retry || run.has_committed()) co_return done;
  co_return co_await mark_complete(run);
}

}  // namespace waggle::ops
