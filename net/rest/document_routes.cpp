#include "net/rest/document_routes.hpp"

#include <algorithm>
#include <set>

#include "actors/data/collection_reader.hpp"
#include "actors/documents/documents.hpp"
#include "actors/documents/embedding_jobs.hpp"
#include "actors/documents/reembedding.hpp"
#include "actors/versions/open_steps.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/document_listing.hpp"
#include "net/rest/document_puts.hpp"
#include "net/rest/item_report.hpp"

namespace waggle::rest {
namespace {

using documents::document_input;

std::vector<std::string> read_page_labels(decoder& d) {
  std::vector<std::string> labels;
  if (d.member({"page_labels"}).missing()) return labels;
  const auto list = d.array({"page_labels"});
  if (!list.is_array()) return labels;
  for (const auto element : list.as_array()) {
    const json_value label(element);
    if (!label.is_string() || label.as_string().size() > documents::page_label_bytes_max)
      d.refuse("page_labels", "must be strings of at most 64 bytes");
    if (d.failed()) break;
    labels.emplace_back(label.as_string());
  }
  return labels;
}

/// `path_id`: of a PUT.
document_input read_document_input(json_members json, const std::string* path_id, std::size_t payload_bytes_max) {
  constexpr std::size_t hash_bytes_max = 128;
  decoder d(json, "documents", R"({"id": "...", "text": "..."})");
  document_input input;
  if (const auto id = d.id({"id"})) input.id = id->str();
  if (path_id != nullptr && !input.id.empty() && input.id != *path_id) d.refuse("id", "differs from the path's");
  if (path_id != nullptr) input.id = *path_id;
  if (input.id.empty()) d.refuse("id", "is required");
  if (auto valid = check_document_id(input.id); !valid) d.refuse(valid.error());
  input.text = d.text({"text"});
  if (input.text.size() > documents::text_bytes_max)
    d.refuse(failure(ec::payload_too_large, "A document has at most 16 MiB of text; split it"));
  input.info = {d.optional_text({"hash"}).value_or(""), d.optional_text({"source"}).value_or(""),
                d.payload({"metadata"}, payload_bytes_max)};
  const auto patch = d.object({"metadata_patch"});
  const bool has_patch = patch.is_object();
  if (d.member({"metadata"}).missing())
    input.metadata_patch = has_patch ? patch.to_text() : "{}";
  else if (has_patch)
    d.refuse("metadata_patch", "cannot be combined with `metadata`; send one of them");
  if (!d.member({"initial_metadata"}).missing()) {
    if (input.metadata_patch.empty()) d.refuse("initial_metadata", "cannot be combined with `metadata`");
    input.initial_metadata = d.payload({"initial_metadata"}, payload_bytes_max);
  }
  input.page_labels = read_page_labels(d);
  if (input.info.hash.size() > hash_bytes_max) d.refuse("hash", "must have at most 128 bytes");
  if (input.info.source.size() > document_source_bytes_max) d.refuse("source", "must have at most 4096 bytes");
  const auto syntax = d.optional_text({"syntax"}).value_or("markdown");
  if (syntax != "markdown" && syntax != "plain") d.refuse("syntax", "must be markdown or plain");
  if (syntax == "plain") input.syntax = text_syntax::plain;
  if (d.failed()) input.invalid = d.fault();
  return input;
}

result<std::vector<document_input>> read_document_inputs(handler_context& c, const std::string* path_id) {
  const auto body = body_json::parse(c);
  if (!body) return body.error();
  const auto payload_bytes_max = c.config.limits.payload_bytes_max;
  std::vector<document_input> inputs;
  if (path_id != nullptr) {
    inputs.push_back(read_document_input(body->root(), path_id, payload_bytes_max));
    if (inputs.front().invalid) return *inputs.front().invalid;
    inputs.front().replaces = c.http().parameter("replace") != "false";
    return inputs;
  }
  decoder d(body->root());
  const auto list = d.array({"documents"});
  if (d.failed()) return d.fault();
  if (auto fits = batch_fits(c, list, "documents"); !fits) return fits.error();
  std::set<std::string> ids;
  for (const auto element : list.as_array()) {
    const auto& input = inputs.emplace_back(read_document_input(json_value(element), nullptr, payload_bytes_max));
    if (!input.invalid && !ids.insert(input.id).second)
      return failure::validation("documents", "has the id '" + input.id + "' twice");
  }
  return inputs;
}

answer put_all(document_context& c, const std::string* path_id) {
  auto reading = c.db.take_in(c.scope, [&c, path_id] { return read_document_inputs(c, path_id); });
  auto inputs = co_await std::move(reading);
  if (!inputs) co_return inputs.error();
  const auto done = co_await documents::put_documents(c, c.scope.path_value(0), *inputs);
  if (!done) co_return done.error();
  if (std::ranges::any_of(*done, [](const auto& one) { return one.chunks_to_embed > 0; }))
    c.embedding.wake(c.scope.who().tenant());
  std::string out;
  json_writer w(out);
  if (path_id != nullptr) {
    if (done->front().error) co_return *done->front().error;
    write_put(w.begin_object(), *path_id, done->front());
    w.end_object();
    co_return json_response(std::move(out));
  }
  w.begin_object().key("documents").begin_array();
  for (std::size_t i = 0; i < done->size(); ++i) {
    const auto& one = (*done)[i];
    c.scope.saw_batch_item(one.error ? one.error->code : ec::ok);
    write_put(w.begin_object(), (*inputs)[i].id, one);
    w.end_object();
  }
  w.end_array().end_object();
  co_return item_report(c, std::move(out));
}

answer put_documents(document_context& c) { return put_all(c, nullptr); }
answer put_document(document_context& c) { return put_all(c, &c.scope.path_value(1)); }

result<int> read_wait_ms(const http_request& http) {
  const auto asked = query_number(http, "wait_ms", 0);
  if (!asked) return asked.error();
  return static_cast<int>(std::min<std::uint64_t>(*asked, limits::ask_deadline_ms_max));
}

answer show_document(document_context& c, const std::string& id, int wait_ms, bool wants_text) {
  const auto found = co_await documents::get_document(c, c.scope.path_value(0), id, wait_ms);
  if (!found) co_return found.error();
  co_await documents::await_searchable(c.scope.who().tenant());
  const bool with_text = found->text && wants_text;
  if (const auto room = c.scope.reserve_answer(with_text ? 2 * found->text->size() : 0); !room) co_return room.error();
  std::string out;
  json_writer w(out);
  write_summary(w.begin_object(), *found);
  w.member("chunks_to_embed", found->chunks_to_embed).member_raw("metadata", found->info.metadata);
  if (with_text) w.member("text", *found->text);
  w.end_object();
  co_return json_response(std::move(out));
}

answer get_document(document_context& c) {
  const auto& id = c.scope.path_value(1);
  const auto wait_ms = read_wait_ms(c.http());
  if (!wait_ms) co_return wait_ms.error();
  if (auto valid = check_document_id(id); !valid) co_return valid.error();
  const bool with_text = c.http().parameter("with_text") != "false";
  co_return co_await show_document(c, id, *wait_ms, with_text);
}

answer patch_document(document_context& c) {
  const auto& id = c.scope.path_value(1);
  if (auto valid = check_document_id(id); !valid) co_return valid.error();
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto patch = d.object({"metadata"});
  if (!patch.present()) d.refuse("metadata", "is required");
  if (d.failed()) co_return d.fault();
  if (const auto done = co_await documents::patch_metadata(c, c.scope.path_value(0), id, patch); !done)
    co_return done.error();
  co_return co_await show_document(c, id, 0, false);
}

answer delete_document(document_context& c) {
  const auto& id = c.scope.path_value(1);
  if (auto valid = check_document_id(id); !valid) co_return valid.error();
  if (const auto done = co_await documents::delete_document(c, c.scope.path_value(0), id); !done)
    co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("id", id).member("deleted", true).end_object();
  co_return json_response(std::move(out));
}

answer get_backlog(document_context& c) {
  const auto wait_ms = read_wait_ms(c.http());
  if (!wait_ms) co_return wait_ms.error();
  const auto until_chunks = query_number(c.http(), "until_chunks", 0);
  if (!until_chunks) co_return until_chunks.error();
  const auto& name = c.scope.path_value(0);
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  const auto waiting = co_await documents::await_backlog(c, name, *until_chunks, *wait_ms);
  if (!waiting) co_return waiting.error();
  const auto& record = (*reader)->record();
  co_await documents::await_searchable(record.owner);
  if (waiting->chunks > 0) c.embedding.wake(record.owner);
  std::string out;
  json_writer w(out);
  w.begin_object().member("documents", waiting->documents).member("chunks", waiting->chunks);
  w.member("failed", waiting->failed).member("chunks_max", c.config.limits.backlog_chunks_max);
  if (const auto why = c.embedding.stall_of(record.owner, record.id); waiting->chunks > 0 && !why.empty())
    w.member("stalled", why);
  w.end_object();
  co_return json_response(std::move(out));
}

answer reembed_collection(document_context& c) {
  const auto body = body_json::parse(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto provider = d.text({"embedding_provider"});
  const auto cursor = d.optional_text({"cursor"}).value_or("");
  if (d.failed()) co_return d.fault();
  const auto& name = c.scope.path_value(0);
  const auto progress = co_await documents::reembed(c, c.embedding, name, provider, cursor);
  if (!progress) co_return progress.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("collection", name).member("state", progress->is_complete ? "completed" : "running");
  w.member("total", progress->total).member("copied", progress->copied);
  w.member("chunks_to_embed", progress->chunks_to_embed);
  if (!progress->is_complete) w.member("replacement", progress->replacement).member("cursor", progress->cursor);
  if (!progress->stalled.empty()) w.member("stalled", progress->stalled);
  w.end_object();
  co_return json_response(std::move(out));
}

}  // namespace

// clang-format off
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): the rows are consteval, so nothing runs at start.
constinit const route_group<document_context> document_routes = {
    {"POST", "/collections/{name}/documents", needs::write, "batch_insert_texts", put_documents, "Put documents, which are embedded in the background",
     R"({"documents":[{"id":"bees.md","text":"# Bees\n\nWorkers fan the hive to cool it.","metadata":{"kind":"a"}}]})"},
    {"GET", "/collections/{name}/documents", needs::read, "list_vectors", list_documents, "Page through the documents", ""},
    {"PUT", "/collections/{name}/documents/{id}", needs::write, "insert_text", put_document, "Put one document",
     R"({"text":"Scouts dance to show the way."})"},
    {"GET", "/collections/{name}/documents/{id}", needs::read, "get_vector", get_document, "Get a document and its status, or wait until it is embedded", ""},
    {"PATCH", "/collections/{name}/documents/{id}", needs::write, "update_vector", patch_document, "Change a document's metadata at once, also in a pending version",
     R"({"metadata":{"kind":"b"}})"},
    {"DELETE", "/collections/{name}/documents/{id}", needs::erase, "delete_vector", delete_document, "Delete a document", ""},
    {"GET", "/collections/{name}/backlog", needs::read, "get_collection_info", get_backlog, "Show what waits for the model, or wait until nothing does", ""},
    {"POST", "/collections/{name}/reembed", needs::manage, "reindex_collection", reembed_collection, "Change a collection's embedding model; repeat it until it is completed",
     R"({"embedding_provider":"none"})"},
};
// clang-format on

}  // namespace waggle::rest
