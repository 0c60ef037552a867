// The part of filter_reader that reads the conditions whose meaning differs on Qdrant's routes (ADR 0055).
#include <algorithm>
#include <utility>

#include "base/text_out.hpp"
#include "storage/payload/filter_reader.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {

const filter_context::field* filter_reader::index_of(const payload_path& path) const {
  if (context_.fields.empty()) return nullptr;
  auto steps = nested_in_;
  steps.insert(steps.end(), path.steps().begin(), path.steps().end());
  const auto found =
      std::ranges::find_if(context_.fields, [&](const auto& field) { return field.path.steps() == steps; });
  return found == context_.fields.end() ? nullptr : &*found;
}

void filter_reader::use_dialect(const filter_context::field* index) {
  uses_dialect_ = true;
  if (index && std::ranges::count(used_indexes_, index) == 0) used_indexes_.push_back(index);
}

std::string filter_reader::dialect_notes() const {
  std::string out;
  if (!uses_dialect_) return out;
  json_writer w(out);
  w.begin_object().key("indexes").begin_object();
  for (const auto* index : used_indexes_) w.member_raw(index->key, index->schema);
  w.end_object().end_object();
  return out;
}

result<predicate> filter_reader::read_text(const json_value& json, has_words::mode how, const payload_path& path) {
  if (!context_.is_qdrant()) return read_words(json, how, context_.words);
  const auto* index = index_of(path);
  use_dialect(index);
  if (!index || index->type != "text") return read_substrings(json, how);
  auto test = read_words(json, how, index->tokens);
  // Qdrant indexes all strings of a point as one document, but tests them one by one under `nested`.
  if (test) std::get<has_words>(*test).across_values = how == has_words::mode::every && nested_in_.empty();
  return test;
}

result<predicate> filter_reader::read_substrings(const json_value& json, has_words::mode how) {
  if (!json.is_string()) return refuse("must be a string");
  if (how != has_words::mode::any) {
    if (auto few = count_text(json.as_string()); !few) return few.error();
    return predicate(has_substring{{std::string(json.as_string())}});
  }
  json_parser parser;
  auto splitter = context_.analyzers(parser.parse(R"({"tokenizer":"whitespace","lowercase":false})").value());
  if (!splitter) return splitter.error();
  auto parts = read_words(json, how, tokenizer(std::move(*splitter)));
  if (!parts) return parts.error();
  return predicate(has_substring{std::move(std::get<has_words>(*parts).words)});
}

std::optional<has_words> filter_reader::read_uuids(const json_value& json, has_words::mode how,
                                                   const payload_path& path) {
  const auto* index = index_of(path);
  if (!index || index->type != "uuid") return std::nullopt;
  has_words test{how, index->tokens};
  const bool has_other_values = any_element(json, [&](const json_value& value) {
    auto uuid = value.is_string() ? canonical_uuid(value.as_string()) : std::nullopt;
    if (!uuid) return true;
    test.words.push_back(std::move(*uuid));
    return false;
  });
  if (has_other_values || test.words.empty()) return std::nullopt;
  std::ranges::sort(test.words);
  test.words.erase(std::unique(test.words.begin(), test.words.end()), test.words.end());
  use_dialect(index);
  return test;
}

void filter_reader::canonicalize_ids(id_condition& condition) {
  if (!context_.is_qdrant()) return;
  for (auto& id : condition.ids) {
    auto uuid = canonical_uuid(id);
    if (!uuid) continue;
    id = std::move(*uuid);
    condition.any_uuid_spelling = true;
    use_dialect(nullptr);
  }
}

filter_condition filter_reader::make_emptiness(std::string_view name, payload_path path,
                                               std::optional<bool> beside_key) {
  // An index makes both spellings mean what they mean on the native routes. Qdrant uses none under `nested`.
  bool unindexed = false;
  if (context_.is_qdrant()) {
    const auto* index = nested_in_.empty() ? index_of(path) : nullptr;
    use_dialect(index);
    unindexed = index == nullptr;
  }
  const bool wanted = beside_key.value_or(true), per_value = unindexed && beside_key.has_value();
  if (name == "is_empty") return empty_condition{std::move(path), wanted, per_value};
  return null_condition{std::move(path), wanted, per_value, !unindexed || per_value};
}

}  // namespace waggle
