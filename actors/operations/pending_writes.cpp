// The part of a write that concerns documents with a pending version. No search sees that version, so the rest of the
// write cannot select it, and publishing would undo what the write has done to the earlier one (ADR 0113).
#include <algorithm>
#include <set>

#include "actors/operations/document_rewrites.hpp"
#include "actors/operations/write_run.hpp"
#include "actors/versions/open_steps.hpp"
#include "actors/versions/version_edits.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::ops {
namespace {

using documents::stored_document;

/// How many chunks of one version a write selects.
struct selected_chunks {
  std::size_t selected = 0, all = 0;

  bool any() const { return selected > 0; }
  bool is_whole() const { return any() && selected == all; }
  bool is_part() const { return any() && selected < all; }
};

class pending_planner {
 public:
  pending_planner(write_run& run, const std::vector<std::string>& listed)
      : run_(run), listed_(listed.begin(), listed.end()) {
    if (const auto& matching = run.request.target.matching)
      accept_ = run.is_native() ? matching->for_vector(run.reader->schema()->vector_name()) : *matching;
  }

  result<std::vector<operation>> plan(const stored_document& stored) {
    // An edit that has lost a race may have changed one version, and with that what the filter finds.
    const bool is_repeated = run_.written_documents.contains(stored.id);
    if (is_repeated && !run_.request.is<point_deletion>() && documents::is_document(stored)) return plan_edit(stored);
    run_.written_documents.erase(stored.id);
    if (!documents::is_document(stored)) return std::vector<operation>();
    const auto waiting = documents::pending_points(stored);
    selected_chunks current{0, stored.current.size()}, pending{0, waiting.size()};
    for (const auto& chunk : stored.current) current.selected += selects(chunk.data, point_vectors(chunk.data)) ? 1 : 0;
    for (const auto& chunk : waiting) pending.selected += selects(chunk, point_vectors()) ? 1 : 0;
    return run_.request.is<point_deletion>() ? delete_selected(stored, waiting, current, pending)
                                             : edit_selected(stored, waiting, current, pending);
  }

 private:
  bool selects(const point& chunk, const point_vectors& vectors) const {
    const auto& id = chunk.id.str();
    if (accept_) return accept_->matches(id, chunk.payload, false, vectors);
    return listed_.contains(id) || listed_.contains(documents::document_of(id));
  }

  static bool has_failed(const stored_document& stored) { return stored.pending && !stored.pending->error.empty(); }

  static failure selects_a_part(const stored_document& stored) {
    return document_is_pending(stored.id, "a write must select all of its chunks or none");
  }

  void note(const stored_document& stored, std::span<const point> waiting, selected_chunks current) {
    auto& written = run_.written_documents[stored.id];
    written.visible_matches = current.selected;
    for (const auto& chunk : waiting) written.ids.push_back(chunk.id.str());
    if (!waiting.empty()) return;
    for (const auto& chunk : stored.current) written.ids.push_back(chunk.data.id.str());
  }

  /// A version that has been put has replaced the earlier one for all but searches, so it stays unless it is selected.
  result<std::vector<operation>> delete_selected(const stored_document& stored, std::span<const point> waiting,
                                                 selected_chunks current, selected_chunks pending) {
    std::vector<operation> ops;
    if (pending.is_part() && !has_failed(stored)) return selects_a_part(stored);
    if (pending.is_whole() || (has_failed(stored) && current.is_whole())) {
      note(stored, waiting, current);
      ops.emplace_back(documents::plan_deletion(stored));
    } else if (current.is_whole()) {
      note(stored, {}, current);
      ops.emplace_back(documents::plan_withdrawal(stored));
    } else if (pending.any()) {
      document_op failed{stored.id, stored.versions};
      for (const auto& chunk : stored.staged) failed.deleted.push_back(chunk.data.id.str());
      ops.emplace_back(std::move(failed));
    }
    return ops;
  }

  result<std::vector<operation>> edit_selected(const stored_document& stored, std::span<const point> waiting,
                                               selected_chunks current, selected_chunks pending) {
    // Listed ids are those of the earlier version, whose chunks the pending one may outnumber.
    const bool is_whole = pending.is_whole() || (current.is_whole() && (!accept_ || !pending.any()));
    if (is_whole) {
      note(stored, waiting, current);
      return plan_edit(stored);
    }
    if (stored.pending && !has_failed(stored) && (current.any() || pending.any())) return selects_a_part(stored);
    return std::vector<operation>();
  }

  result<std::vector<operation>> plan_edit(const stored_document& stored) const {
    const auto apply = [this](std::string_view payload) { return edited_payload(run_, payload); };
    return documents::plan_metadata_edit(
        stored, {apply, replaces_payloads(run_.request), run_.c.config.limits.payload_bytes_max});
  }

  write_run& run_;
  const std::set<std::string, std::less<>> listed_;
  std::optional<filter> accept_;
};

}  // namespace

reply<void> write_pending_documents(write_run& run) {
  auto& c = run.c;
  if (!run.reader->schema()->stages_documents()) co_return result<void>();
  // A retry must not reach the versions that were put since its first attempt.
  const auto is_retry = co_await c.db.has_outcome(c.scope);
  if (!is_retry) co_return is_retry.error();
  if (*is_retry) co_return result<void>();
  std::vector<std::string> listed;
  auto finding = c.db.read_disk(c.scope, [&]() -> result<std::vector<std::string>> {
    if (run.request.target.matching) return documents::unpublished_documents(*run.reader);
    auto stored = stored_target_ids(run);
    if (!stored) return stored;
    listed = std::move(*stored);
    return unpublished_among(*run.reader, listed);
  });
  auto ids = co_await std::move(finding);
  if (!ids) co_return ids.error();
  pending_planner planner(run, listed);
  const document_planner plan = [&](const stored_document& stored) {
    auto ops = planner.plan(stored);
    if (ops && run.request.dry_run) ops->clear();
    return ops;
  };
  const auto done = co_await rewrite_documents(c, run.name, std::move(*ids), plan);
  // What was published just before that read is for the rest of the write to find.
  co_await documents::await_searchable(run.reader->record().owner);
  co_return done;
}

void report_written_documents(write_run& run) {
  const auto& request = run.request;
  for (const auto& [document, written] : run.written_documents) {
    run.out.matched += written.ids.size();
    if (request.dry_run) {
      run.out.matched -= std::min<std::uint64_t>(run.out.matched, written.visible_matches);
      continue;
    }
    run.out.done += written.ids.size();
    if (!request.observer.report) continue;
    for (const auto& id : written.ids) request.observer.report(id, true);
  }
  run.out.scanned = std::max(run.out.scanned, run.out.matched);
}

}  // namespace waggle::ops
