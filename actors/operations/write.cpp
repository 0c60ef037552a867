#include "actors/operations/write.hpp"

#include "actors/operations/inference.hpp"
#include "actors/operations/text_filters.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_run.hpp"

namespace waggle::ops {
namespace {

/// What is refused before the collection is looked up.
result<void> check_write(const write_run& run) {
  const auto& request = run.request;
  const auto& matching = request.target.matching;
  if (matching ? run.is_native() && matching->matches_all() : request.is<payload_patch>())
    return failure::validation("filter", "must hold at least one condition");
  if (run.is_native() && (!request.condition.always() || !request.documents.empty()))
    return failure(ec::not_implemented, "A native write takes neither a condition nor documents");
  return {};
}

/// The points would keep the vectors of their old texts.
result<void> check_content_patch(const write_run& run) {
  const auto* change = std::get_if<payload_patch>(&run.request.change);
  if (change == nullptr || !change->patch["content"].is_string() || !has_model(run.reader->record())) return {};
  return failure::validation("content", "is what the collection's model has embedded; update each point's `text`");
}

/// An upsert may create the collection, and a retried delete is answered even when it is gone.
bool may_lack_collection(const write_run& run) {
  const auto& request = run.request;
  return run.is_native() && (request.is<point_upsert>() || (request.is<point_deletion>() && !request.target.matching));
}

void put_vector(write_change& change, std::size_t place, bool is_default, named_vector made) {
  if (auto* updates = std::get_if<point_updates>(&change)) {
    auto& update = updates->items[place];
    if (!is_default) return put_by_name(update.named, std::move(made));
    update.vector = std::move(made.values);
    return;
  }
  auto& p = std::get<point>(std::get<point_upsert>(change).items[place]);
  if (!is_default) return put_by_name(p.named, std::move(made));
  p.stored_as = made.layout.stored_as;
  p.vector = std::move(made.values);
}

reply<void> resolve_documents(write_run& run) {
  const auto in = co_await open(run.c, run.name, false);
  if (!in) co_return in.error();
  const vector_sink put = std::bind_front(put_vector, std::ref(run.request.change));
  auto sizes =
      co_await embed_documents(run.c, in->reader->record(), in->vectors, run.request.documents, run.embeddings, put);
  if (!sizes) co_return sizes.error();
  run.document_bytes = std::move(*sizes);
  co_return result<void>();
}

/// It reads points to decide what it writes, so a retry would decide otherwise. An empty entry after its others marks
/// the request as complete.
bool needs_completion_mark(const write_run& run) {
  const auto& request = run.request;
  if (run.c.scope.request_key().empty() || request.is<point_deletion>() || request.is<payload_patch>()) return false;
  return request.target.matching || !request.condition.always();
}

reply<void> write_selected(write_run& run) {
  if (const auto done = co_await write_pending_documents(run); !done) co_return done;
  if (!run.request.is<point_deletion>() && !run.request.is<payload_patch>()) co_return co_await edit_payloads(run);
  const auto done = co_await write_matches(run);
  if (done) report_written_documents(run);
  co_return done;
}

reply<void> run_change(write_run& run) {
  auto& request = run.request;
  if (auto* change = std::get_if<point_upsert>(&request.change)) return upsert(run, *change);
  if (auto* change = std::get_if<point_updates>(&request.change)) return update_listed(run, *change);
  if (const auto* change = std::get_if<vector_deletion>(&request.change)) return erase_vectors(run, *change);
  if (const auto* change = std::get_if<expiry_change>(&request.change)) return expire_listed(run, *change);
  return request.is<point_deletion>() && !request.target.matching ? delete_listed(run) : write_selected(run);
}

reply<void> run_change_once(write_run& run) {
  const bool marked = needs_completion_mark(run);
  if (marked) {
    const auto complete = co_await run.c.db.has_outcome(run.c.scope);
    if (!complete) co_return complete.error();
    if (*complete) co_return co_await mark_complete(run);  // which refuses another request with the same id
  }
  if (const auto done = co_await run_change(run); !done) co_return done;
  if (!marked) co_return result<void>();
  const bool has_written = run.has_committed();
  const auto done = co_await mark_complete(run);
  // A 429 or 507 would say that nothing was written.
  co_return has_written ? result<void>() : done;
}

/// In Qdrant's dialect, a plain upsert or a payload edit that finds nothing to write is operation 0.
bool has_operation_id(const write_run& run) {
  const auto& request = run.request;
  return run.has_committed() || run.is_native() || !request.condition.always() || request.is<point_deletion>() ||
         request.is<vector_deletion>();
}

std::vector<point*> leading_points(std::span<write_request> requests) {
  std::vector<point*> points;
  for (auto& request : requests) {
    auto* change = std::get_if<point_upsert>(&request.change);
    if (change == nullptr && !request.is<point_updates>()) break;
    if (change == nullptr || !request.condition.always()) continue;
    for (auto& item : change->items)
      if (auto* p = std::get_if<point>(&item)) points.push_back(p);
  }
  return points;
}

}  // namespace

reply<write_result> run_write(context& c, const std::string& collection, write_request& request, reader_ptr opened) {
  write_run run(c, collection, request, std::move(opened));
  if (auto fine = check_write(run); !fine) co_return fine.error();
  if (!run.reader && !may_lack_collection(run))
    if (const auto found = co_await run.reopen(); !found) co_return found.error();
  if (auto kept = check_content_patch(run); !kept) co_return kept.error();
  if (auto& matching = request.target.matching;
      matching && (request.is<point_deletion>() || request.is<payload_patch>()))
    if (const auto added = co_await add_chunk_ids(c, *run.reader, *matching); !added) co_return added.error();
  if (!request.documents.empty())
    if (const auto resolved = co_await resolve_documents(run); !resolved) co_return resolved.error();
  if (const auto done = co_await run_change_once(run); !done) co_return done.error();
  if (has_operation_id(run)) run.out.operation_id = operation_id(c);
  co_return std::move(run.out);
}

reply<void> check_room_for_writes(context& c, reader_ptr opened, std::span<write_request> requests) {
  if (!c.scope.limits().points && !c.scope.limits().bytes) co_return result<void>();
  const auto points = leading_points(requests);
  std::vector<point_id> spelled;
  spelled.reserve(points.size());
  for (const auto* p : points) spelled.push_back(p->id);
  if (const auto assigned = co_await assign_stored_ids(c, *opened, points); !assigned) co_return assigned.error();
  std::vector<const point*> coming(points.begin(), points.end());
  const auto room = co_await check_room_for(c, std::move(coming), std::move(opened));
  // Each write resolves the client's spellings against what is stored by its turn.
  for (std::size_t i = 0; i < points.size(); ++i) points[i]->id = std::move(spelled[i]);
  co_return room;
}

}  // namespace waggle::ops
