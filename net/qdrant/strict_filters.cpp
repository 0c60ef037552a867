#include "net/qdrant/strict_filters.hpp"

#include <algorithm>

#include "storage/payload/filter_walk.hpp"

namespace waggle::qdrant {
namespace {

constexpr std::size_t strict_key_bytes_max = 1U << 20U;

std::string spelled(const payload_path& path) {
  std::string key;
  for (const auto& step : path.steps()) {
    if (step.kind != payload_path::step_kind::member) {
      key += step.kind == payload_path::step_kind::element ? '[' + std::to_string(step.index) + ']' : "[]";
      continue;
    }
    if (!key.empty()) key += '.';
    if (!step.name.empty() && step.name.find_first_of(".[]\"") == std::string::npos) {
      key += step.name;
      continue;
    }
    key += '"';
    for (const char c : step.name) key.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
    key += '"';
  }
  return key;
}

const char* types_that_serve(index_use use) {
  switch (use) {
    case index_use::keyword: return "keyword";
    case index_use::prefix: return "keyword with prefix";
    case index_use::uuid: return "keyword, uuid";
    case index_use::integer: return "integer";
    case index_use::boolean: return "bool";
    case index_use::number:
    case index_use::range: return "float, integer";
    case index_use::time: return "datetime";
    case index_use::text: return "text";
    case index_use::phrase: return "text with phrase_matching";
    case index_use::geo: return "geo";
    case index_use::grouping: return "bool, integer, keyword, uuid";
    default: return "bool, datetime, float, geo, integer, keyword, text, uuid";
  }
}

/// `match` with `value` or `any`, also after a uuid index has made tokens of them.
bool matches_listed_values(const value_condition& condition) {
  const auto* words = std::get_if<has_words>(&condition.test);
  if (words == nullptr) return std::holds_alternative<is_one_of>(condition.test);
  return condition.stated.use == index_use::uuid && words->how == has_words::mode::any;
}

}  // namespace

void index_needs::add(const filter& accept) {
  each_condition(accept, [this](const filter_condition& condition, const enclosing_paths& around) {
    if (nested_bytes_ > strict_key_bytes_max) return;
    ++conditions_;
    stated_test stated;
    if (const auto* value = std::get_if<value_condition>(&condition)) stated = value->stated;
    if (const auto* ids = std::get_if<id_condition>(&condition)) stated.listed = ids->listed;
    longest_list_ = std::max(longest_list_, stated.listed);
    const auto* key = condition_key(condition);
    if (key == nullptr || stated.use == index_use::nothing) return;
    if (around.empty()) return add(*key, stated.use);
    payload_path prefix;
    for (const auto* outer : around) prefix = prefix.followed_by(*outer);
    for (const auto& step : prefix.steps()) nested_bytes_ += step.name.size() + 1;
    add(prefix.followed_by(*key), stated.use);
  });
}

void index_needs::add(const payload_path& key, index_use use) {
  if (const auto& index = declared_.find(key); index && index->serves(use))
    uses_an_index_ = true;
  else if (!missing_)
    missing_ = "Index required but not found for \"" + spelled(key) + "\" of one of the following types: [" +
               types_that_serve(use) + "]";
}

result<void> index_needs::check_complete() const {
  if (nested_bytes_ <= strict_key_bytes_max) return {};
  return failure::validation("filter", "repeats more than 1 MiB of nested paths; use shorter keys or fewer conditions");
}

bool selects_tenants(const filter& accept, const index_set& declared) {
  return !accept.matches_all() && std::ranges::any_of(accept.clauses()->must, [&](const filter_condition& condition) {
    const auto* value = std::get_if<value_condition>(&condition);
    if (value == nullptr || !matches_listed_values(*value)) return false;
    const auto& index = declared.find(value->path);
    return index && index->is_tenant;
  });
}

}  // namespace waggle::qdrant
