// Writes and embeddings: the native requests, with the responses that Vectorizer's SDKs accept.
#include <algorithm>

#include "net/http/error_body.hpp"
#include "net/rest/embedded_text.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/point_writes.hpp"
#include "net/rest/shapes.hpp"
#include "net/vectorizer/handlers.hpp"

namespace waggle::vectorizer {
namespace {

using rest::write_form;

void write_item_error(json_writer& w, const ops::batch_item& item) {
  if (item.code != ec::ok) w.member("error", item.error).member("error_type", error_type_of(item.code));
}

void write_item(json_writer& w, const ops::batch_item& item, write_form form) {
  const std::string_view status = item.code == ec::ok ? "ok" : "error";
  if (form == write_form::vectors) {
    write_item_error(w.member("status", status), item);
    if (!item.id.empty()) w.member("client_id", item.id);
    if (item.code == ec::ok) w.key("vector_ids").begin_array().value(item.id).end_array();
    return;
  }
  if (!item.id.empty()) w.member(form == write_form::texts ? "client_id" : "id", item.id);
  w.member("status", status);
  if (!item.point_ids.empty())
    w.member("vector_ids", item.point_ids)
        .member("vectors_created", item.point_ids.size())
        .member("chunked", item.chunked);
  write_item_error(w, item);
}

std::string sdk_batch(call_context& scope, const rest::finished_write& batch, write_form form, std::string_view verb) {
  const auto& items = batch.done.items;
  std::string text;
  json_writer w(text);
  w.begin_object().member("collection", batch.collection).member("count", items.size()).member(verb, batch.done.done);
  w.member("failed", std::ssize(items) - std::ranges::count(items, ec::ok, &ops::batch_item::code));
  rest::write_created(w, batch.done);
  w.key("results").begin_array();
  for (std::size_t i = 0; i < items.size(); ++i) {
    scope.saw_batch_item(items[i].code);
    write_item(w.begin_object().member("index", i), items[i], form);
    w.end_object();
  }
  w.end_array().end_object();
  return text;
}

answer run_batch(handler_context& c, write_form form, std::string_view verb) {
  const auto batch = co_await rest::write_body(c, form);
  if (!batch) co_return batch.error();
  auto text = sdk_batch(c.scope, *batch, form, verb);
  if (form == write_form::deletions) co_return rest::deletion_item_report(c, batch->done, std::move(text));
  co_return rest::item_report(c, std::move(text));
}

}  // namespace

answer insert_texts(handler_context& c) { return run_batch(c, write_form::texts, "inserted"); }
answer insert_vectors(handler_context& c) { return run_batch(c, write_form::vectors, "inserted"); }
answer batch_update(handler_context& c) { return run_batch(c, write_form::updates, "updated"); }
answer batch_delete(handler_context& c) { return run_batch(c, write_form::deletions, "deleted"); }

answer insert_text(handler_context& c) {
  const auto written = co_await rest::write_body(c, write_form::text);
  if (!written) co_return written.error();
  const auto& item = written->done.items.front();
  std::string text;
  json_writer w(text);
  w.begin_object().member("message", "Text inserted").member("vectors_created", item.point_ids.size());
  w.member("vector_ids", item.point_ids).member("collection", written->collection).member("chunked", item.chunked);
  if (!item.point_ids.empty()) w.member("vector_id", item.point_ids.front());  // Go reads only this
  rest::write_created(w, written->done);
  w.end_object();
  co_return rest::json_response(std::move(text));
}

answer embed_text(handler_context& c) {
  const auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  const auto made = co_await rest::embed_requested_text(c, body->root(), "bm25");
  if (!made) co_return made.error();
  std::string text;
  json_writer w(text);
  rest::write_embedded_text(w.begin_object(), *made);
  w.member("provider", made->model).end_object();  // Rust requires it
  co_return rest::json_response(std::move(text));
}

}  // namespace waggle::vectorizer
