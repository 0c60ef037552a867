#include "net/rest/document_routes.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "actors/data/collection_reader.hpp"
#include "actors/documents/documents.hpp"
#include "actors/documents/embedding_jobs.hpp"
#include "actors/documents/reembedding.hpp"
#include "actors/versions/open_steps.hpp"
#include "base/crypto.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/document_puts.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/point_pages.hpp"

namespace waggle::rest {
namespace {

using documents::document_input;
constexpr std::array<std::string_view, 3> status_names = {"ready", "pending", "failed"};

std::string_view name_of(documents::document_status status) { return status_names[static_cast<std::size_t>(status)]; }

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

void write_summary(json_writer& w, const documents::document_summary& one) {
  w.member("id", one.id).member("status", name_of(one.status)).member("searchable", one.searchable);
  w.member("hash", one.info.hash).member("chunks", one.chunks);
  if (!one.info.source.empty()) w.member("source", one.info.source);
  if (!one.error.empty()) w.member("error", one.error);
}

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

answer list_documents(document_context& c) {
  constexpr std::uint64_t page_default = 100, page_max = 1000;
  const auto& http = c.http();
  const auto limit = query_number(http, "limit", page_default, 1);
  if (!limit) co_return limit.error();
  const auto after = base64url_decode(http.parameter("cursor").value_or(""));
  if (!after) co_return failure::validation("cursor", "is not a `next_cursor` of this route");
  const auto source = http.parameter("source"), status = http.parameter("status");
  if (status && std::ranges::count(status_names, *status) == 0)
    co_return failure::validation("status", "must be ready, pending or failed");
  page_request asked;
  if (const auto text = http.parameter("filter"))
    if (const auto read = asked.read_filter(*text); !read) co_return read.error();
  const bool with_metadata = http.parameter("with_metadata") == "true";
  const auto is_left_out = [&](const documents::document_summary& one) {
    work_limit::check();
    return (source && one.info.source != *source) || (status && name_of(one.status) != *status) ||
           (asked.accept && !asked.accept->matches(one.id, one.info.metadata, false));
  };
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("documents").begin_array();
  // A page that a filter has emptied is passed over, while there is time.
  auto next = *after;
  std::size_t shown = 0;
  const auto enough_ms = c.scope.deadline_ms() * 3 / 4;
  do {
    const auto page = co_await documents::list_documents(c, **reader, next, std::min(*limit, page_max));
    if (!page) co_return page.error();
    auto selecting = c.db.compute(c.scope, [&]() -> result<std::vector<const documents::document_summary*>> {
      std::vector<const documents::document_summary*> selected;
      for (const auto& one : page->documents)
        if (!is_left_out(one)) selected.push_back(&one);
      return selected;
    });
    const auto selected = co_await std::move(selecting);
    if (!selected) co_return selected.error();
    for (const auto* one : *selected) {
      write_summary(w.begin_object(), *one);
      if (with_metadata) w.member_raw("metadata", one->info.metadata.empty() ? "{}" : one->info.metadata);
      w.end_object();
      if (const auto room = c.scope.reserve_answer(out.size()); !room) co_return room.error();
    }
    shown += selected->size();
    next = page->next;
  } while (shown == 0 && !next.empty() && c.scope.deadline_ms() > enough_ms);
  w.end_array();
  if (!next.empty()) w.member("next_cursor", base64url_encode(next));
  w.end_object();
  co_return json_response(std::move(out));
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
