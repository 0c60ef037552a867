#include "net/rest/file_routes.hpp"

#include <algorithm>
#include <charconv>
#include <map>

#include "actors/data/collection_reader.hpp"
#include "actors/documents/embedding_jobs.hpp"
#include "actors/operations/text_chunks.hpp"
#include "actors/versions/open_steps.hpp"
#include "base/limits.hpp"
#include "base/names.hpp"
#include "net/http/error_body.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/document_puts.hpp"
#include "net/rest/form_reader.hpp"
#include "net/rest/uploaded_file.hpp"

namespace waggle::rest {
namespace {

struct stored_file {
  std::string id;
  documents::put_outcome outcome;
  std::vector<std::string> warnings;
};

ops::reply<extracted_file> extract_file(file_context& c, const uploaded_file& file, file_format format) {
  if (!c.extractor.has_extractor())
    co_return file_refusal(file.id, "no_extractor",
                           "This node has no extractor for PDF, Office and HTML files; an operator runs "
                           "`waggle-extract --listen`, and adds it to embedding.providers_file with type \"extract\"",
                           ec::unsupported_provider);
  const embedder::caller who{c.scope.who().tenant(), c.scope.deadline_ms(), c.scope.traceparent()};
  const auto decode = co_await c.extractor.extract(file.bytes, format.media_type, who);
  if (!decode && decode.error().code == ec::deadline_exceeded)
    co_return file_refusal(file.id, "timeout",
                           "The extractor did not read the file within the request's deadline; retry, split the file, "
                           "or load it with `wagglectl import`",
                           ec::deadline_exceeded);
  if (!decode) co_return decode.error();
  auto decoding = c.db.compute(c.scope, [&decode] { return (*decode)(); });
  co_return co_await std::move(decoding);
}

/// `README.md` becomes `README.1a2b3c4d.md`.
std::string id_with_hash(std::string id, const std::string& hash) {
  constexpr std::size_t digits = 8;
  return id.insert(id.rfind('.'), "." + hash.substr(0, digits));
}

/// Without `metadata`, an upload replaces only the members that come from the file.
void keep_stored_metadata(const uploaded_file& file, const std::string& title, documents::document_input& input) {
  if (!file.metadata.empty()) return;
  input.metadata_patch.clear();
  json_writer w(input.metadata_patch);
  w.begin_object().member("file_path", file.id).key("title");
  (title.empty() ? w.null() : w.value(title)).end_object();
}

/// Puts the one document of `inputs` under an id of its own, because the name of its file is taken.
ops::reply<std::vector<documents::put_outcome>> put_beside(file_context& c, const std::string& collection,
                                                           uploaded_file file, const std::string& title,
                                                           std::vector<documents::document_input>& inputs) {
  auto& input = inputs.front();
  input.id = file.id = id_with_hash(file.id, input.info.hash);
  if (auto valid = check_document_id(input.id, "filename"); !valid) co_return valid.error();
  auto metadata = file_metadata(file, title, c.config.limits.payload_bytes_max);
  if (!metadata) co_return metadata.error();
  input.info.metadata = std::move(*metadata);
  keep_stored_metadata(file, title, input);
  co_return co_await documents::put_documents(c, collection, inputs);
}

enum class if_taken : std::uint8_t { replace, refuse, keep_both };

/// The caller has opened the collection, so a request that may not write to it costs the extractor nothing.
ops::reply<stored_file> store_file(file_context& c, const std::string& collection, const uploaded_file& file,
                                   file_format format, if_taken choice) {
  const std::size_t payload_bytes_max = c.config.limits.payload_bytes_max;
  auto reading = c.db.take_in(c.scope, [&]() -> result<extracted_file> {
    if (const auto valid = file_metadata(file, "", payload_bytes_max); !valid) return valid.error();
    return format.needs_extractor() ? extracted_file() : read_text_file(file.bytes, format.kind);
  });
  auto content = co_await std::move(reading);
  if (content && format.needs_extractor()) content = co_await extract_file(c, file, format);
  if (!content) co_return content.error();
  auto converting =
      c.db.take_in(c.scope, [&] { return document_of_file(file, format.kind, *content, payload_bytes_max); });
  auto input = co_await std::move(converting);
  if (!input) co_return input.error();
  std::vector<documents::document_input> inputs;
  input->replaces = choice == if_taken::replace;
  keep_stored_metadata(file, content->title, *input);
  inputs.push_back(std::move(*input));
  auto done = co_await documents::put_documents(c, collection, inputs);
  if (choice == if_taken::keep_both && done && done->front().error && done->front().error->code == ec::conflict)
    done = co_await put_beside(c, collection, file, content->title, inputs);
  if (!done) co_return done.error();
  if (done->front().error) co_return *done->front().error;
  if (done->front().chunks_to_embed > 0) c.embedding.wake(c.scope.who().tenant());
  stored_file stored{inputs.front().id, done->front(), std::move(content->warnings)};
  co_return stored;
}

result<std::map<std::string_view, form_part>> read_parts(const http_request& http,
                                                         std::initializer_list<std::string_view> names) {
  auto form = form_reader::open(http.header("Content-Type").value_or(""), http.body);
  if (!form) return form.error();
  std::map<std::string_view, form_part> parts;
  while (!form->at_end()) {
    const auto part = form->next();
    if (!part) return part.error();
    if (std::ranges::count(names, part->name) == 0) {
      std::string known;
      for (const auto name : names) known.append(known.empty() ? "" : ", ").append(name);
      return failure::validation(part->name.size() <= 64 && is_utf8(part->name) ? part->name : "body",
                                 "is not supported; the parts are " + known);
    }
    if (!parts.emplace(part->name, *part).second) return failure::validation(part->name, "is given twice");
  }
  return parts;
}

/// The body is the file, or a form, which has room for more metadata than a URL.
result<uploaded_file> read_file_request(const http_request& http, const std::string& id) {
  uploaded_file file{id, std::string(http.parameter("source").value_or("")), http.body,
                     http.parameter("metadata").value_or("")};
  if (const auto valid = check_document_id(file.id); !valid) return valid.error();
  if (file.source.size() > document_source_bytes_max || !is_utf8(file.source))
    return failure::validation("source", "must have at most 4096 bytes of UTF-8");
  if (!http.header("Content-Type").value_or("").starts_with("multipart/form-data")) return file;
  auto parts = read_parts(http, {"file", "metadata"});
  if (!parts) return parts.error();
  if (!parts->contains("file")) return failure::validation("file", "is required in a form");
  file.bytes = parts->at("file").content;
  if (!parts->contains("metadata")) return file;
  if (!file.metadata.empty()) return failure::validation("metadata", "is both in the query and in the form");
  file.metadata = parts->at("metadata").content;
  return file;
}

answer put_file(file_context& c) {
  const auto& collection = c.scope.path_value(0);
  const auto& http = c.http();
  auto reading = c.db.take_in(c.scope, [&] { return read_file_request(http, c.scope.path_value(1)); });
  const auto asked = co_await std::move(reading);
  if (!asked) co_return asked.error();
  const auto& file = *asked;
  if (const auto reader = co_await c.db.open(c.scope, collection, false); !reader) co_return reader.error();
  const auto format = format_of_file(file.id, false);
  if (!format) co_return format.error();
  const auto choice = http.parameter("replace") == "false" ? if_taken::refuse : if_taken::replace;
  const auto stored = co_await store_file(c, collection, file, *format, choice);
  if (!stored) co_return stored.error();
  std::string out;
  json_writer w(out);
  write_put(w.begin_object(), file.id, stored->outcome);
  if (!stored->warnings.empty()) w.member("warnings", stored->warnings);
  w.end_object();
  co_return json_response(std::move(out));
}

struct upload_form {
  uploaded_file file;
  std::string collection;
  std::optional<std::size_t> chunk_size;
};

result<upload_form> read_upload_form(const http_request& http) {
  auto read = read_parts(http, {"file", "collection_name", "metadata", "chunk_size", "chunk_overlap"});
  if (!read) return read.error();
  auto& parts = *read;
  const auto file = parts["file"];
  if (file.filename.empty() || !is_utf8(file.filename))
    return failure::validation("file", "is required, with a filename in UTF-8");
  upload_form form{{std::string(file.filename), "", file.content, parts["metadata"].content},
                   std::string(parts["collection_name"].content),
                   std::nullopt};
  if (const auto valid = check_document_id(form.file.id, "filename"); !valid) return valid.error();
  if (form.collection.empty() || !is_utf8(form.collection))
    return failure::validation("collection_name", "is required");
  if (const auto overlap = parts["chunk_overlap"].content; !overlap.empty() && overlap != "0")
    return failure::validation("chunk_overlap", "must be 0, because the chunks of a document do not overlap");
  if (const auto size = parts["chunk_size"].content; !size.empty()) {
    const auto parsed = std::from_chars(size.begin(), size.end(), form.chunk_size.emplace());
    if (parsed.ec != std::errc() || parsed.ptr != size.end())
      return failure::validation("chunk_size", "must be a positive integer");
  }
  return form;
}

/// A document's chunks are cut for its collection's model, so `chunk_size` can only be a bound that they keep.
ops::reply<void> check_upload_target(file_context& c, const upload_form& form) {
  const auto reader = co_await c.db.open(c.scope, form.collection, false);
  if (!reader) co_return reader.error();
  const auto stated = c.db.providers().chunk_size((*reader)->record().config.embedding_provider);
  const std::size_t bytes = stated != 0 ? stated : ops::text_options().chunk_size;
  if (form.chunk_size.value_or(bytes) >= bytes) co_return result<void>();
  co_return failure::validation("chunk_size", "must be at least " + std::to_string(bytes) +
                                                  ", the size of this collection's chunks; leave it out");
}

/// Vectorizer's clients tell two refusals by an `error_type` that no `ec` has.
result<http_response> upload_refusal(const failure& why, const http_request& http) {
  const auto reason = detail_of(why, "reason");
  if (reason != unknown_ending && reason != not_text) return why;
  auto response = error_response(why, http.correlation_id);
  const auto usual = error_type_of(why.code);
  response.body.replace(response.body.find(usual), usual.size(), reason);
  return response;
}

/// Vectorizer answers when the file can be searched. False if it is still pending near the deadline.
ops::reply<bool> await_upload(file_context& c, const std::string& collection, const std::string& id) {
  const auto found = co_await documents::get_document(c, collection, id, limits::ask_deadline_ms_max);
  if (!found) co_return found.error();
  if (found->status == documents::document_status::failed) co_return file_refusal(id, "not_embedded", found->error);
  co_await documents::await_searchable(c.scope.who().tenant());
  co_return found->status == documents::document_status::ready;
}

answer upload_file(file_context& c) {
  const stopwatch watch;
  auto reading = c.db.take_in(c.scope, [&c] { return read_upload_form(c.http()); });
  const auto form = co_await std::move(reading);
  if (!form) co_return form.error();
  if (const auto fits = co_await check_upload_target(c, *form); !fits) co_return fits.error();
  const auto format = format_of_file(form->file.id, true);
  if (!format) co_return upload_refusal(format.error(), c.http());
  auto stored = co_await store_file(c, form->collection, form->file, *format, if_taken::keep_both);
  if (!stored) co_return upload_refusal(stored.error(), c.http());
  result<bool> ready = true;
  if (stored->outcome.chunks_to_embed > 0) ready = co_await await_upload(c, form->collection, stored->id);
  if (!ready) co_return ready.error();
  if (!*ready) stored->warnings.emplace_back("The file is stored, and can be searched once the model has embedded it");
  const auto chunks = stored->outcome.chunks;
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("filename", stored->id);
  w.member("collection_name", form->collection).member("chunks_created", chunks);
  w.member("vectors_created", *ready ? chunks : std::size_t{0}).member("file_size", form->file.bytes.size());
  w.member("language", format->language).member("processing_time_ms", watch.ms());
  // Vectorizer's Python SDK, which uses this prefix, raises on a member that it does not know.
  const bool has_room = c.http().raw_path.find("/vectorizer/") == std::string::npos;
  if (has_room && !stored->warnings.empty()) w.member("warnings", stored->warnings);
  w.end_object();
  co_return json_response(std::move(out));
}

answer files_config(file_context& c) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("max_file_size", c.body_bytes_max).member("max_file_size_mb", c.body_bytes_max >> 20U);
  w.key("allowed_extensions").begin_array();
  for (const auto& format : file_formats())
    if (!format.needs_extractor() || c.extractor.has_extractor()) w.value(format.ending);
  w.end_array().member("reject_binary", true).member("default_chunk_size", ops::text_options().chunk_size);
  w.member("default_chunk_overlap", 0).end_object();
  co_return json_response(std::move(out));
}

}  // namespace

// clang-format off
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): the rows are consteval, so nothing runs at start.
constinit const route_group<file_context> file_routes = {
    {"PUT", "/collections/{name}/files/{id}", needs::write, "insert_text", put_file, "Put a text, Markdown, PDF, Office or HTML file as a document", ""},
    {"POST", "/files/upload", needs::write, "upload_file", upload_file, "Put a file as a document, and wait until it is embedded", ""},
    {"GET", "/files/config", needs::read, "files_config", files_config, "Show the formats and the size limit of uploads", ""},
};
// clang-format on

}  // namespace waggle::rest
