#include "storage/payload/payload_index.hpp"

#include <algorithm>
#include <array>

#include "storage/payload/uuid.hpp"

namespace waggle {
namespace {

const std::vector<payload_path::step>& indexed_steps(const payload_index_ptr& index) { return index->path.steps(); }

void read_index_options(const json_value& schema, payload_index& index) {
  for (const auto& [name, option] :
       {std::pair{"lookup", &index.lookup}, std::pair{"range", &index.range}, std::pair{"prefix", &index.prefix},
        std::pair{"phrase_matching", &index.phrase_matching}, std::pair{"is_tenant", &index.is_tenant}})
    if (schema[name].is_bool()) *option = schema[name].as_bool();
}

}  // namespace

index_type index_type_of(const json_value& schema) {
  constexpr auto names =
      std::to_array<std::string_view>({"", "keyword", "integer", "float", "bool", "geo", "text", "datetime", "uuid"});
  const auto type = schema.is_object() ? schema["type"] : schema;
  const auto* found = std::ranges::find(names, type.is_string() ? type.as_string() : "");
  return found == names.end() ? index_type::none : static_cast<index_type>(found - names.begin());
}

bool payload_index::serves(index_use use) const {
  const bool keyword = type == index_type::keyword, integer = type == index_type::integer;
  switch (use) {
    case index_use::any:
    case index_use::nothing: return true;
    case index_use::keyword: return keyword;
    case index_use::prefix: return keyword && prefix;
    case index_use::uuid: return keyword || type == index_type::uuid;
    case index_use::integer: return integer && lookup;
    case index_use::boolean: return type == index_type::boolean;
    case index_use::number: return integer || type == index_type::floating;
    case index_use::range: return (integer && range) || type == index_type::floating;
    case index_use::time: return type == index_type::datetime;
    case index_use::text: return type == index_type::text;
    case index_use::phrase: return type == index_type::text && phrase_matching;
    case index_use::geo: return type == index_type::geo;
    case index_use::grouping:
      return serves(index_use::uuid) || serves(index_use::boolean) || serves(index_use::integer);
    case index_use::order: return serves(index_use::range) || serves(index_use::time);
  }
  return false;
}

std::vector<payload_index_ptr> read_payload_indexes(const json_value& schemas, const tokenizer& words,
                                                    analyzer_factory analyzers) {
  std::vector<payload_index_ptr> out;
  if (!schemas.is_object()) return out;
  for (const auto [key, value] : schemas.as_object()) {
    auto path = payload_path::parse(key, "field_name");
    if (!path) continue;
    const json_value schema(value);
    payload_index index{std::move(*path), std::string(key), schema.to_text(), index_type_of(schema)};
    read_index_options(schema, index);
    if (index.type == index_type::uuid) index.tokens = &uuid_tokens;
    if (index.type == index_type::text) index.tokens = words;
    if (index.type == index_type::text && analyzers != nullptr)
      if (const auto analyzer = analyzers(schema)) index.tokens = tokenizer(*analyzer);
    out.push_back(std::make_shared<const payload_index>(std::move(index)));
  }
  return out;
}

index_set::index_set(std::vector<payload_index_ptr> indexes) : sorted_(std::move(indexes)) {
  std::ranges::stable_sort(sorted_, {}, indexed_steps);
  const auto same_path = [](const auto& a, const auto& b) { return a->path == b->path; };
  sorted_.erase(std::unique(sorted_.begin(), sorted_.end(), same_path), sorted_.end());
}

void index_set::insert(const payload_index_ptr& index) {
  const auto at = std::ranges::lower_bound(sorted_, index->path.steps(), {}, indexed_steps);
  if (at == sorted_.end() || (*at)->path != index->path) sorted_.insert(at, index);
}

const payload_index_ptr& index_set::find(const payload_path& path) const {
  static const payload_index_ptr none;
  const auto at = std::ranges::lower_bound(sorted_, path.steps(), {}, indexed_steps);
  return at != sorted_.end() && (*at)->path == path ? *at : none;
}

}  // namespace waggle
