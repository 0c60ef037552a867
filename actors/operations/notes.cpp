// The notes of a collection: their stored form, and changes to them.
#include "actors/data/collection_reader.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/text_out.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/payload/payload.hpp"
#include "storage/schema/notes_document.hpp"
#include "storage/text/analysis_settings.hpp"

namespace waggle::ops {
namespace {

void write_members(json_writer& w, std::string_view name, const std::map<std::string, std::string>& members) {
  if (members.empty()) return;
  w.key(name).begin_object();
  for (const auto& [key, json] : members) w.member_raw(key, json);
  w.end_object();
}
void read_members(const json_value& object, std::map<std::string, std::string>& members) {
  if (!object.is_object()) return;
  for (const auto member : object.as_object()) members[std::string(member.key)] = json_value(member.value).to_text();
}

}  // namespace

result<std::string> collection_notes::text() const {
  if (vector.empty() && !vector_deleted && params.empty() && metadata.empty() && indexes.empty() && text_analysis.empty() && embedding_model.empty() &&
      roles == embedding_roles() && !stages_documents && vector_source.empty() && !is_replacement)
    return std::string();
  std::string out;
  json_writer w(out);
  w.begin_object();
  if (!vector.empty()) w.member("vector", vector);
  if (vector_deleted) w.member("vector_deleted", true);
  write_members(w, "params", params);
  if (!metadata.empty()) w.member_raw("metadata", metadata);
  write_members(w, "indexes", indexes);
  if (!text_analysis.empty()) w.member_raw("text_analysis", text_analysis);
  if (!embedding_model.empty()) w.member("embedding_model", embedding_model);
  if (roles != embedding_roles()) {
    w.key("embedding_roles").begin_object().member("query_prefix", roles.query_prefix).member("document_prefix", roles.document_prefix);
    if (roles.has_members) w.member("members", true);
    w.end_object();
  }
  if (stages_documents) w.member("documents", true);
  if (!vector_source.empty()) w.member("vector_source", vector_source);
  if (is_replacement) w.member("replacement", true);
  w.end_object();
  // They lie deeper here than they came.
  json_parser parser;
  if (!parser.parse(out)) return failure(ec::validation_error, "The collection's metadata or settings are nested too deeply");
  return out;
}

result<collection_notes> notes_of(const collection_record& record) {
  collection_notes notes;
  if (record.notes.empty()) return notes;
  const notes_document stored(record.notes);
  if (const auto sound = stored.check(); !sound) return sound.error();
  if (const auto name = stored["vector"]; name.is_string()) notes.vector = name.as_string();
  if (const auto metadata = stored["metadata"]; metadata.is_object()) notes.metadata = metadata.to_text();
  notes.vector_deleted = stored["vector_deleted"].is_bool();
  read_members(stored["params"], notes.params);
  read_members(stored["indexes"], notes.indexes);
  if (const auto analysis = stored["text_analysis"]; analysis.is_object()) notes.text_analysis = analysis.to_text();
  if (const auto model = stored["embedding_model"]; model.is_string()) notes.embedding_model = model.as_string();
  notes.roles = record.schema()->roles();
  notes.stages_documents = record.schema()->stages_documents();
  if (const auto source = stored["vector_source"]; source.is_string()) notes.vector_source = source.as_string();
  notes.is_replacement = record.schema()->is_replacement();
  return notes;
}

std::string embedding_model_of(const collection_record& record) {
  if (record.config.embedding_provider == "bm25") return {};
  return record.schema()->embedding_model();
}

void add_creation_notes(const context& c, const collection_config& config, collection_notes& notes) {
  if (notes.text_analysis.empty()) notes.text_analysis = "{}";
  notes.embedding_model = c.db.providers().model(config.embedding_provider);
  notes.roles = c.db.providers().roles(config.embedding_provider);
}

reply<bool> change_text_analysis(context& c, const std::string& name, const collection_reader& reader, json_value settings) {
  const auto wanted = read_text_analysis(settings);
  if (!wanted) co_return wanted.error();
  const auto before = reader.schema();
  auto changing = change_notes(c, name, [settings](collection_notes& notes) {
    notes.text_analysis = settings.to_text();
    return result<void>();
  });
  if (const auto done = co_await std::move(changing); !done) co_return done.error();
  co_return !wanted->indexes_like(before->analysis());
}

reply<std::uint64_t> change_notes(context& c, const std::string& name, std::function<result<void>(collection_notes&)> change) {
  conflict_backoff retries(c.scope);
  for (int tries = 0;; ++tries) {
    auto reader = co_await c.db.open(c.scope, name, false);
    if (!reader) co_return reader.error();
    const auto& record = (*reader)->record();
    auto notes = notes_of(record);
    if (!notes) co_return notes.error();
    if (auto changed = change(*notes); !changed) co_return changed.error();
    const auto text = notes->text();
    if (!text) co_return text.error();
    auto command = command_of(c, set_notes_op{*text, record.notes}, step_of(tries));
    auto done = co_await c.db.write(c.scope, name, std::move(command));
    if (done) co_return operation_id(c);
    if (done.error().code != ec::conflict) co_return done.error();
    if (const auto waited = co_await retries.wait(); !waited) co_return waited.error();
  }
}

reply<void> add_note(context& c, const collection_reader& reader, std::string_view member, std::string_view json) {
  auto notes = reader.record().notes;
  const auto& name = reader.record().config.name;
  for (conflict_backoff retries(c.scope); notes_document(notes)[member].missing();) {
    auto command = std::make_shared<write_command>();
    command->ops.emplace_back(set_notes_op{notes_document(notes).with(member, json), notes});
    command->planned_for = reader.record().id;
    auto writing = c.db.write(c.scope, name, std::move(command));
    const auto done = co_await std::move(writing);
    if (done) break;
    if (done.error().code != ec::conflict) co_return done.error();
    if (const auto waited = co_await retries.wait(); !waited) co_return waited;
    const auto opened = co_await c.db.open(c.scope, name, false);
    if (!opened) co_return opened.error();
    notes = (*opened)->record().notes;
  }
  co_return result<void>();
}

result<void> collection_change::merge_into(collection_notes& notes) const {
  const auto merge = [](std::string& noted, const json_value& patch) -> result<void> {
    auto merged = patch.is_object() ? merge_patch(noted.starts_with('{') ? noted : "", patch) : result<std::string>(patch.to_text());
    if (!merged) return merged.error();
    noted = std::move(*merged);
    return {};
  };
  for (const auto& [name, patch] : params) {
    if (name.ends_with("quantization_config")) notes.params.erase(name);  // one kind replaces another
    if (auto merged = merge(notes.params[name], patch); !merged) return merged;
  }
  return metadata.missing() ? result<void>() : merge(notes.metadata, metadata);
}

}  // namespace waggle::ops
