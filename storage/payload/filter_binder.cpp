#include "storage/payload/filter_binder.hpp"

#include <algorithm>
#include <tuple>

#include "base/limits.hpp"
#include "storage/payload/filter_text.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {
namespace {

void sort_unique(std::vector<std::string>& texts) {
  std::ranges::sort(texts);
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
}

result<predicate> words_of(std::string_view text, has_words::mode how, const tokenizer& tokens,
                           std::string_view field) {
  // A phrase must lose the same stopwords as the documents.
  const auto kind = how == has_words::mode::phrase ? text_analyzer::input::document : text_analyzer::input::query;
  has_words out{how, tokens, tokens(text, kind)};
  if (out.words.size() > limits::filter_words_max)
    return failure::validation(field, "has more than " + std::to_string(limits::filter_words_max) + " words");
  if (how != has_words::mode::phrase) sort_unique(out.words);
  return predicate(std::move(out));
}

/// A filter made of empty filters asks nothing, however deep they sit: a caller that refuses "all" must see through
/// them.
bool always_holds(const filter_clauses& clauses) {
  const auto always = [](const filter_condition& condition) {
    if (const auto* count = std::get_if<count_condition>(&condition))
      return !count->range.gt && !count->range.lt && !count->range.lte && count->range.gte.value_or(0) == 0;
    const auto* group = std::get_if<group_condition>(&condition);
    return group != nullptr && always_holds(*group->clauses);
  };
  return std::ranges::all_of(clauses.must, always) && clauses.must_not.empty() &&
         (clauses.should.empty() || std::ranges::any_of(clauses.should, always)) &&
         clauses.min_count <= static_cast<std::uint64_t>(std::ranges::count_if(clauses.min_should, always));
}

}  // namespace

index_use use_of_match(const value_set& values) {
  if (values.texts().empty()) return index_use::nothing;
  for (const std::string_view json : values.texts()) {
    if (json == "true" || json == "false") return index_use::boolean;
    if (json.front() != '"') return index_use::integer;
    if (!canonical_uuid(json.substr(1, json.size() - 2))) return index_use::keyword;
  }
  return index_use::uuid;
}

filter_binder::filter_binder(const filter_context& context) : context_(context) {
  out_.context.words = context.words;
  out_.context.vector_name = context.vector_name;
}

result<void> filter_binder::count(const filter_size& more) {
  auto& size = out_.size;
  size = {std::max(size.depth, more.depth), size.conditions + more.conditions, size.values + more.values,
          size.text_bytes + more.text_bytes, size.polygon_points + more.polygon_points};
  using bounded = std::tuple<std::size_t, std::size_t, const char*>;
  for (const auto& [now, most, what] :
       {bounded{size.depth, limits::filter_depth_max, " levels"},
        bounded{size.conditions, limits::filter_conditions_max, " conditions"},
        bounded{size.values, limits::filter_values_max, " values in lists"},
        bounded{size.text_bytes, limits::filter_text_bytes_max, " bytes of keys and texts"},
        bounded{size.polygon_points, limits::filter_polygon_points_max, " polygon points"}})
    if (now > most) return failure::validation("filter", "has more than " + std::to_string(most) + what);
  return {};
}

void filter_binder::enter_nested(const payload_path& elements) {
  nested_in_.push_back(nested_in_.empty() ? elements : nested_in_.back().followed_by(elements));
}

const payload_index_ptr& filter_binder::index_of(const payload_path& path) const {
  if (nested_in_.empty() || context_.indexes.all().empty()) return context_.indexes.find(path);
  return context_.indexes.find(nested_in_.back().followed_by(path));
}

void filter_binder::depend_on(const payload_index_ptr& index) {
  out_.context.dialect = context_.dialect;
  out_.context.analyzers = context_.analyzers;
  if (index) out_.context.indexes.insert(index);
}

bool filter_binder::reads_as(const payload_path& path, index_use use, index_type type) {
  // Under `nested`, Qdrant tests the payload itself.
  if (!nested_in_.empty() || context_.type_for(path, use) != type) return false;
  depend_on(index_of(path));
  return true;
}

std::optional<has_words> filter_binder::match_uuids(const payload_path& path, const value_set& values, bool except) {
  const auto& index = index_of(path);
  if (!index || index->type != index_type::uuid) return std::nullopt;
  const bool applies = values.texts().empty() ? except && reads_as(path, index_use::uuid, index_type::uuid)
                                              : use_of_match(values) == index_use::uuid;
  if (!applies) return std::nullopt;
  has_words test{except ? has_words::mode::except : has_words::mode::any, index->tokens};
  for (const auto& text : values.strings()) test.words.push_back(*canonical_uuid(text));
  sort_unique(test.words);
  depend_on(index);
  return test;
}

predicate filter_binder::match(const payload_path& path, value_set values, bool except) {
  if (auto uuids = match_uuids(path, values, except)) return std::move(*uuids);
  values.seal();
  // An index decides for values of its own type only.
  auto only = index_type::none;
  const auto listed = values.texts().size();
  if (context_.dialect == filter_dialect::native) {
    values.add_whole_floats();
  } else if (values.integer_count() != 0) {
    depend_on(nullptr);  // Peers and caches must not take this for the native condition.
    if (reads_as(path, index_use::integer, index_type::integer)) {
      if (values.integer_count() == listed) only = index_type::integer;
      values.add_whole_floats();
    }
  } else if (except && values.strings().size() == listed && reads_as(path, index_use::keyword, index_type::keyword)) {
    only = index_type::keyword;
  }
  if (except) return is_none_of{std::move(values), only};
  return is_one_of{std::move(values)};
}

result<predicate> filter_binder::text(const payload_path& path, std::string_view text, has_words::mode how,
                                      std::string_view field) {
  if (auto few = count({.text_bytes = text.size()}); !few) return few.error();
  if (context_.dialect == filter_dialect::native) return words_of(text, how, context_.words, field);
  const auto& index = index_of(path);
  depend_on(index);
  if (!index || index->type != index_type::text) return substrings(text, how, field);
  auto test = words_of(text, how, index->tokens, field);
  // Qdrant indexes all strings of a point as one document, but tests them one by one under `nested`.
  if (test) std::get<has_words>(*test).across_values = how == has_words::mode::every && nested_in_.empty();
  return test;
}

result<predicate> filter_binder::substrings(std::string_view text, has_words::mode how, std::string_view field) const {
  if (how != has_words::mode::any) return predicate(has_substring{{std::string(text)}});
  json_parser parser;
  auto splitter = context_.analyzers(parser.parse(R"({"tokenizer":"whitespace","lowercase":false})").value());
  if (!splitter) return splitter.error();
  auto parts = words_of(text, how, tokenizer(std::move(*splitter)), field);
  if (!parts) return parts.error();
  return predicate(has_substring{std::move(std::get<has_words>(*parts).words)});
}

predicate filter_binder::range(const payload_path& path, const bounds<long double>& within) {
  return in_number_range{within, reads_as(path, index_use::range, index_type::integer)};
}

filter_condition filter_binder::ids(std::vector<std::string> listed) {
  id_condition out;
  out.listed = listed.size();
  out.ids = std::move(listed);
  if (context_.dialect != filter_dialect::native)
    for (auto& id : out.ids)
      if (auto uuid = canonical_uuid(id)) {
        id = std::move(*uuid);
        out.any_uuid_spelling = true;
      }
  if (out.any_uuid_spelling) depend_on(nullptr);
  sort_unique(out.ids);
  return out;
}

filter_condition filter_binder::has_vector(std::string_view name) {
  out_.names_vectors = true;
  return vector_condition{std::string(name), name == context_.vector_name};
}

filter_condition filter_binder::emptiness(std::string_view name, payload_path path, std::optional<bool> beside_key) {
  const bool wanted = beside_key.value_or(true);
  if (name == "is_empty") return empty_condition{std::move(path), wanted};
  return null_condition{std::move(path), wanted};
}

result<filter_condition> filter_binder::include(const filter& part, std::size_t depth) {
  const auto whole = part.bound_ ? part.bound_ : std::make_shared<const bound_filter>();
  auto size = whole->size;
  size.depth = depth + std::max<std::size_t>(size.depth, 1);
  if (auto few = count(size); !few) return few.error();
  const auto& needed = whole->context;
  if (needed.dialect != filter_dialect::native) {
    out_.context.dialect = needed.dialect;
    out_.context.analyzers = needed.analyzers;
  }
  for (const auto& index : needed.indexes.all()) out_.context.indexes.insert(index);
  if (!out_.context.words) out_.context.words = needed.words;
  if (whole->names_vectors) out_.context.vector_name = needed.vector_name;
  out_.names_vectors |= whole->names_vectors;
  return filter_condition(group_condition{{whole, &whole->clauses}});
}

filter filter_binder::finish(filter_clauses clauses, std::string_view json) {
  filter done;
  if (always_holds(clauses)) return done;
  clauses.text = filter_text_prefix(out_.context);
  out_.json_at = clauses.text.size();
  clauses.text += json;
  out_.clauses = std::move(clauses);
  done.bound_ = std::make_shared<const bound_filter>(std::move(out_));
  return done;
}

}  // namespace waggle
