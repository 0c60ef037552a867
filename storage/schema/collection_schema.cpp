#include "storage/schema/collection_schema.hpp"

#include "storage/schema/notes_document.hpp"
#include "storage/schema/on_disk_setting.hpp"
#include "storage/schema/schema_memory.hpp"
#include "storage/text/analysis_settings.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/field_analyzer.hpp"

namespace waggle {
namespace {

std::string prefix_in(json_value stored) {
  const bool is_valid = stored.is_string() && stored.as_string().size() <= embedding_roles::prefix_bytes_max;
  return is_valid ? std::string(stored.as_string()) : std::string();
}

}  // namespace

collection_schema::collection_schema(std::string_view notes) {
  const notes_document stored(notes);
  native_.words = &word_tokens;
  if (const auto name = stored["vector"]; name.is_string()) native_.vector_name = name.as_string();
  vector_deleted_ = stored["vector_deleted"].is_bool();
  if (const auto model = stored["embedding_model"]; model.is_string()) embedding_model_ = model.as_string();
  const auto roles = stored["embedding_roles"];
  roles_ = {prefix_in(roles["query_prefix"]), prefix_in(roles["document_prefix"]), roles["members"].is_bool()};
  stages_documents_ = stored["documents"].is_bool();
  is_replacement_ = stored["replacement"].is_bool();
  const auto source = stored["vector_source"];
  for (const auto known : {vector_origin::word_hashes, vector_origin::client})
    if (source.is_string() && source.as_string() == name_of(known)) noted_source_ = known;

  json_value valid_analysis;
  if (const auto settings = stored["text_analysis"]; !settings.missing())
    if (auto read = read_text_analysis(settings)) {
      analysis_ = std::move(*read);
      valid_analysis = settings;
    }
  analysis_settings_ = complete_text_analysis(valid_analysis);

  auto indexes = read_payload_indexes(stored["indexes"], native_.words, &make_field_analyzer);
  declared_.reserve(indexes.size());
  for (const auto& index : indexes) declared_.push_back({index->key, index->tokens});
  qdrant_ = {native_.words, native_.vector_name, filter_dialect::qdrant, &make_field_analyzer,
             index_set(std::move(indexes))};
  on_disk_ = asks_for_disk(stored["params"]);
  strict_ = strict_limits::read(stored["params"]);
}

const filter_context& collection_schema::filters(filter_dialect dialect) const {
  return dialect == filter_dialect::qdrant ? qdrant_ : native_;
}

bool collection_schema::is_compact() const {
  constexpr std::size_t bytes_max = 1U << 20U;
  return schema_bytes(*this) <= bytes_max;
}

}  // namespace waggle
