#include "net/rest/point_writes.hpp"

#include <algorithm>

#include "actors/operations/write.hpp"
#include "actors/operations/write_support.hpp"
#include "net/rest/data_request.hpp"

namespace waggle::rest {
namespace {

write_settings settings_for(handler_context& c) {
  const bool creates = c.http().parameter("create") != "false";
  return {c.config.limits.batch_items_max, c.config.limits.payload_bytes_max, {}, creates};
}

/// A model ignores what is beyond its input limit, so its provider may ask for smaller chunks.
bool needs_provider_chunking(const handler_context& c, write_form form, const json_members& body) {
  const auto& providers = c.db.providers();
  const auto sets_size = [&providers](const embedder::listed& one) { return providers.chunk_size(one.name) != 0; };
  return brings_texts(form, body) && std::ranges::any_of(providers.list(0), sets_size);
}

/// A failure to find the provider shows later, in the write.
ops::reply<ops::write_request> decode_write(handler_context& c, write_form form, const std::string& collection,
                                            json_members body) {
  auto settings = settings_for(c);
  if (needs_provider_chunking(c, form, body)) {
    const auto config = co_await ops::embedding_config(c, collection);
    if (const auto size = config ? c.db.providers().chunk_size(config->embedding_provider) : 0; size != 0) {
      settings.chunking.chunk_overlap = size * settings.chunking.chunk_overlap / settings.chunking.chunk_size;
      settings.chunking.chunk_size = size;
    }
  }
  auto reading = c.db.take_in(c.scope, [&] { return read_write(form, body, settings); });
  co_return co_await std::move(reading);
}

/// A key that may only insert vectors must not make the node embed.
result<void> authorize_texts(const handler_context& c, write_form form, const ops::write_request& request) {
  if (form != write_form::points || !request.has_texts()) return {};
  return c.checks.authorize(*c.who, 'W', "batch_insert_texts");
}

bool has_texts_or_fresh_ids(const ops::write_request& request) {
  const auto* change = std::get_if<ops::point_upsert>(&request.change);
  const auto is_plain = [](const ops::upsert_item& item) {
    const auto* p = std::get_if<point>(&item);
    return p != nullptr && !p->id.str().empty();
  };
  return change != nullptr && (change->has_contents || !std::ranges::all_of(change->items, is_plain));
}

}  // namespace

ops::reply<ops::write_result> write_points(handler_context& c, write_form form, const std::string& collection,
                                           json_members body) {
  auto request = co_await decode_write(c, form, collection, body);
  if (!request) co_return request.error();
  if (auto may = authorize_texts(c, form, *request); !may) co_return may.error();
  co_return co_await ops::run_write(c, collection, *request);
}

ops::reply<finished_write> write_body(handler_context& c, write_form form, const std::string* collection) {
  finished_write finished;
  std::optional<body_json> undecoded;
  // One job parses and decodes, and the parser's memory is free again before the write.
  auto reading = c.db.take_in(c.scope, [&]() -> result<ops::write_request> {
    auto body = body_json::parse(c);
    if (!body) return body.error();
    auto name = collection != nullptr ? result<std::string>(*collection) : collection_of(c, body->root());
    if (!name) return name.error();
    finished.collection = std::move(*name);
    finished.given_ids = ids_to_report(form, body->root());
    if (!needs_provider_chunking(c, form, body->root())) return read_write(form, body->root(), settings_for(c));
    undecoded = std::move(*body);
    return ops::write_request();
  });
  auto request = co_await std::move(reading);
  if (undecoded) request = co_await decode_write(c, form, finished.collection, undecoded->root());
  undecoded.reset();
  if (!request) co_return request.error();
  if (auto may = authorize_texts(c, form, *request); !may) co_return may.error();
  finished.had_texts_or_fresh_ids = has_texts_or_fresh_ids(*request);
  auto done = co_await ops::run_write(c, finished.collection, *request);
  if (!done) co_return done.error();
  finished.done = std::move(*done);
  co_return finished;
}

}  // namespace waggle::rest
