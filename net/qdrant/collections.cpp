// Collections.
#include "actors/operations/default_provider.hpp"
#include "actors/operations/vector_declarations.hpp"
#include "net/qdrant/collection_config.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/qdrant/vector_params.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::qdrant {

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
  if (auto taken = take_options(c, request_kind::settings, body->root()); !taken) co_return taken.error();
  auto name = collection_name::parse(c.scope.bare_name(c.scope.path_value(0)));
  if (!name) co_return name.error();
  auto wanted = read_collection(body->root(), name->str(), c.config.collections);
  if (!wanted) co_return wanted.error();
  wanted->config.embedding_provider = ops::default_provider(c, wanted->config.dimension);
  auto made = co_await ops::create_collection(c, *wanted);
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
  const auto state = co_await ops::inspect_collection(c, **reader, *notes);
  if (!state) co_return state.error();
  co_return enveloped(c.http(), write_collection_info(*summary, *notes, *state, c.config.collections));
}

answer collection_exists(handler_context& c) {
  const auto reader = co_await c.db.open_catalog(c.scope, c.scope.path_value(0));
  if (!reader && reader.error().code != ec::collection_not_found) co_return reader.error();
  co_return enveloped(c.http(), reader ? R"({"exists":true})" : R"({"exists":false})");
}

answer change_collection(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto root = body->root();
  if (auto taken = take_options(c, request_kind::settings, root); !taken) co_return taken.error();
  const auto in = co_await ops::open(c, c.scope.path_value(0), false);
  if (!in) co_return in.error();
  const auto notes = notes_of(in->reader->record());
  if (!notes) co_return notes.error();
  const auto wanted = read_change(root, in->config(), *notes);
  if (!wanted) co_return wanted.error();
  if (const auto changed = co_await ops::change_collection(c, in->name, in->config(), *wanted); !changed) co_return changed.error();
  co_return enveloped(c.http(), "true");
}

answer create_vector(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::added_vector, body->root()); !taken) co_return taken.error();
  const auto in = co_await ops::open(c, c.scope.path_value(0), false);
  if (!in) co_return in.error();
  const auto notes = notes_of(in->reader->record());
  if (!notes) co_return notes.error();
  auto space = read_added_vector(c.scope.path_value(1), body->root(), as_inherited(in->config(), *notes, c.config.collections));
  if (!space) co_return space.error();
  const auto done = co_await ops::declare_vector(c, *in, std::move(*space));
  if (!done) co_return done.error();
  co_return written(c, body->root(), *done);
}

answer delete_vector(handler_context& c) {
  if (auto taken = take_options(c, request_kind::bare); !taken) co_return taken.error();
  const auto in = co_await ops::open(c, c.scope.path_value(0), false);
  if (!in) co_return in.error();
  const auto done = co_await ops::drop_vector(c, *in, c.scope.path_value(1));
  if (!done) co_return done.error();
  co_return written(c, {}, *done);
}

answer delete_collection(handler_context& c) {
  if (auto taken = take_options(c, request_kind::bare); !taken) co_return taken.error();
  const auto gone = co_await ops::delete_collection(c, c.scope.path_value(0));
  if (!gone && gone.error().code != ec::collection_not_found) co_return gone.error();
  co_return enveloped(c.http(), gone ? "true" : "false");
}

}  // namespace waggle::qdrant
