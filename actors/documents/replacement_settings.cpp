#include "actors/documents/replacement_settings.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/apply/settings_changes.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::documents {
namespace {

std::string replacement_name(const collection_record& source) {
  const auto name = source.config.name + "-reembedding";
  return collection_name::parse(name) ? name : "reembedding-" + to_string(source.id);
}

/// Without what describes the source's vectors.
result<ops::collection_notes> replacement_notes(const collection_record& source) {
  auto notes = ops::notes_of(source);
  if (!notes) return notes;
  notes->vector_deleted = false;
  notes->vector_source.clear();
  notes->is_replacement = true;
  return notes;
}

ops::reply<void> create_replacement(ops::context& c, const collection_record& source, const std::string& provider) {
  auto notes = replacement_notes(source);
  if (!notes) co_return notes.error();
  ops::wanted_collection wanted{source.config, std::move(*notes)};
  auto& config = wanted.config;
  config.name = replacement_name(source);
  config.embedding_provider = provider;
  const auto dimension = c.db.providers().dimension(provider, 0);
  config.dimension = dimension ? static_cast<std::uint32_t>(*dimension) : 0;
  if (config.vectors.default_stored_as == datatype::uint8) config.vectors.default_stored_as = datatype::float32;
  const auto made = co_await ops::create_collection(c, wanted);
  if (!made && made.error().code != ec::collection_already_exists) co_return made.error();
  co_return result<void>();
}

}  // namespace

ops::reply<ops::reader_ptr> open_replacement(ops::context& c, const collection_record& source,
                                             const std::string& provider, bool has_begun) {
  const auto name = replacement_name(source);
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader && reader.error().code == ec::collection_not_found) {
    if (has_begun) co_return failure(ec::conflict, "Cancelled, because collection '" + name + "' was deleted");
    if (const auto made = co_await create_replacement(c, source, provider); !made) co_return made.error();
    reader = co_await c.db.open(c.scope, name, false);
  }
  if (!reader) co_return reader;
  const auto& record = (*reader)->record();
  if (!record.schema()->is_replacement() || record.config.name != name)
    co_return failure(ec::conflict, "The name '" + name + "' is needed for the new vectors; rename what has it");
  if (record.config.embedding_provider != provider || !ops::check_embedding_model(c, record))
    co_return failure(ec::conflict,
                      "Collection '" + source.config.name + "' is partly embedded with another model, of '" +
                          record.config.embedding_provider + "'; finish that, or delete collection '" + name + "'");
  co_return reader;
}

result<std::vector<operation>> outdated_settings(const collection_record& replacement,
                                                 const collection_record& source) {
  auto notes = replacement_notes(source);
  if (!notes) return notes.error();
  const auto own = ops::notes_of(replacement);
  if (!own) return own.error();
  notes->embedding_model = own->embedding_model;
  notes->roles = own->roles;
  notes->vector_source = own->vector_source;
  notes->stages_documents = own->stages_documents;
  const auto text = notes->text();
  const auto own_text = own->text();
  if (!text) return text.error();
  collection_record wanted{source.owner, source.id, source.config};
  wanted.notes = own_text && *own_text == *text ? replacement.notes : *text;
  wanted.ttl_seconds = source.ttl_seconds;
  auto& vectors = wanted.config.vectors;
  vectors.default_stored_as = replacement.config.vectors.default_stored_as;
  vectors.default_optional = vectors.default_optional || replacement.config.vectors.default_optional;
  auto ops = settings_changes(replacement, wanted);
  std::ranges::move(surplus_vectors(replacement.config.vectors, vectors), std::back_inserter(ops));
  return ops;
}

}  // namespace waggle::documents
