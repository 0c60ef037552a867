// Collections.
#include <algorithm>

#include "net/qdrant/collection_config.hpp"
#include "net/qdrant/envelope.hpp"
#include "actors/operations/shard_questions.hpp"
#include "actors/operations/growth.hpp"
#include "actors/operations/write_support.hpp"

namespace waggle::qdrant {
namespace {

/// Counts what nobody has counted yet.
collection_state look_at(shard_view::views views, const collection_notes& notes) {
  std::vector<std::string> keys;
  for (const auto& [key, schema] : notes.indexes) keys.push_back(key);
  const auto files = shard_view::files(views);
  return {files.rows_in_graphs, files.runs, count_keys(views, keys)};
}

}  // namespace

answer list_collections(handler_context& c) {
  auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("collections").begin_array();
  for (const auto& one : *list) w.begin_object().member("name", one.record.config.name).end_object();
  w.end_array().end_object();
  co_return enveloped(c.http(), out);
}

answer create_collection(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::write, body->root()); !taken) co_return taken.error();
  auto name = collection_name::parse(c.scope.bare_name(c.scope.path_value(0)));
  if (!name) co_return name.error();
  auto wanted = read_collection(body->root(), name->str(), c.config.collections);
  if (!wanted) co_return wanted.error();
  if (auto fits = c.db.providers().check(wanted->config.embedding_provider, wanted->config.dimension); !fits) co_return fits.error();
  auto notes = wanted->notes.text();
  if (!notes) co_return notes.error();
  if (!notes->empty())
    if (auto may = rest::all_know_newest_operations(c); !may) co_return may.error();
  auto made = co_await rest::make_collection(c, std::move(wanted->config), {}, std::move(*notes));
  if (!made) co_return made.error();
  co_return enveloped(c.http(), "true");
}

answer show_collection(handler_context& c) {
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  auto notes = notes_of((*reader)->record());
  if (!notes) co_return notes.error();
  auto reading = c.db.summarize(c.scope, *reader);
  auto summary = co_await std::move(reading);
  if (!summary) co_return summary.error();
  auto counting = c.db.compute(c.scope, [&]() -> result<collection_state> {
    const auto views = (*reader)->views();
    return look_at(views, *notes);
  });
  const auto state = co_await std::move(counting);
  if (!state) co_return state.error();
  co_return enveloped(c.http(), write_collection_info(*summary, *notes, *state));
}

answer collection_exists(handler_context& c) {
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader && reader.error().code != ec::collection_not_found) co_return reader.error();
  co_return enveloped(c.http(), reader ? R"({"exists":true})" : R"({"exists":false})");
}

answer change_collection(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto root = body->root();
  if (auto taken = take_options(c, request_kind::write, root); !taken) co_return taken.error();
  const auto in = co_await open(c, false);
  if (!in) co_return in.error();
  const auto wanted = read_change(root, in->config(), in->vector);
  if (!wanted) co_return wanted.error();
  if (wanted->graph != in->config().hnsw) {
    if (auto may = rest::all_know_newest_operations(c); !may) co_return may.error();
    auto command = rest::command_of(c, set_index_op{wanted->graph});
    if (!command->request_key.empty()) command->request_key += "\ngraph";
    const auto changed = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(command));
    if (!changed) co_return changed.error();
  }
  if (wanted->quantization != in->config().quantization) {
    constexpr std::uint32_t known_since = 6;  // peer_wire::speaks
    if (auto may = rest::all_know_newest_operations(c, known_since); !may) co_return may.error();
    auto command = rest::command_of(c, set_encoding_op{wanted->quantization});
    if (!command->request_key.empty()) command->request_key += "\nencoding";
    const auto changed = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(command));
    if (!changed) co_return changed.error();
  }
  if (const auto factor = wanted->replication_factor) {
    update_collection_op op;
    op.replication_factor = static_cast<std::uint32_t>(*factor);
    auto command = rest::command_of(c, std::move(op));
    if (!command->request_key.empty()) command->request_key += "\nfactor";
    auto changed = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(command));
    if (!changed) co_return changed.error();
  }
  std::function<result<void>(collection_notes&)> change = [&](collection_notes& notes) { return wanted->merge_into(notes); };
  if (!wanted->params.empty() || !wanted->metadata.missing())
    if (const auto changed = co_await change_notes(c, std::move(change)); !changed) co_return changed.error();
  co_return enveloped(c.http(), "true");
}

answer delete_collection(handler_context& c) {
  // The route takes no body, but one with a filter or a dry run must not cost the whole collection.
  const auto body = co_await rest::read_body(c, true);
  const auto options = body && body->root().is_object() ? body->root() : json_value();
  if (auto taken = take_options(c, request_kind::write, options); !taken) co_return taken.error();
  auto wanted = rest::command_of(c, delete_collection_op{});
  const auto gone = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(wanted));
  if (!gone && gone.error().code != ec::collection_not_found) co_return gone.error();
  co_return enveloped(c.http(), gone ? "true" : "false");
}

}  // namespace waggle::qdrant
