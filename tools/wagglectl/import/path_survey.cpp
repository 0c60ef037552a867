#include "tools/wagglectl/import/path_survey.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "tools/wagglectl/import/field_survey.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/vector_notations.hpp"

namespace waggle::ctl {
namespace {
bool says_sparse(const path_profile& field) { return lower_ascii(field.name).find("sparse") != std::string::npos; }
}  // namespace

std::optional<vector_shape> path_profile::shape() const {
  if (2 * sparse > values)
    return filled_maps == sparse && !says_sparse(*this) ? vector_shape::dense : vector_shape::sparse;
  if (2 * matrices > values && several_rows) return vector_shape::multi;
  if (2 * (dense + matrices) > values) return vector_shape::dense;
  return std::nullopt;
}

const path_profile* path_survey::find(std::string_view path) const {
  const auto known = index_.find(path);
  return known == index_.end() ? nullptr : &paths_[known->second];
}

path_profile* path_survey::at(const path_profile* parent, std::string_view name) {
  constexpr std::size_t paths_max = 20'000, path_bytes_max = 512;
  std::string path = parent == nullptr ? std::string(name) : parent->path + "." + std::string(name);
  if (const auto known = index_.find(path); known != index_.end()) return &paths_[known->second];
  if (paths_.size() == paths_max || path.size() > path_bytes_max) return nullptr;
  index_.emplace(path, paths_.size());
  return &paths_.emplace_back(path_profile{std::move(path), std::string(name), parent});
}

void path_survey::see_member(std::string_view name, const json_value& value) {
  if (auto* here = at(nullptr, name)) see(*here, value, 0);
}

void path_survey::see_cell(std::string_view column, std::string_view cell) {
  if (auto* here = at(nullptr, column)) see_text(*here, cell, 0);
}

void path_survey::count_numbers(path_profile& here, std::size_t& count) const {
  ++count;
  if (here.dimension == 0) here.dimension = numbers_.size();
  here.fractional = here.fractional || std::ranges::any_of(numbers_, [](float x) { return x != std::trunc(x); });
}

void path_survey::see(path_profile& here, const json_value& value, std::size_t depth) {
  if (value.is_string()) {
    see_text(here, value.as_string(), depth);
  } else if (value.is_number() || value.is_bool()) {
    ++here.values;
    ++here.scalars;
  } else if (value.size() > 0) {
    ++here.values;
    if (value.is_object())
      see_object(here, value, depth);
    else
      see_list(here, value, depth);
  }
}

void path_survey::see_text(path_profile& here, std::string_view text, std::size_t depth) {
  constexpr std::size_t opaque_bytes_min = 64;
  text = trimmed(text);
  if (marks_missing_value(text)) return;
  const bool bracketed = text.find_first_of("[({") == 0;
  if (text.starts_with('{') || text.starts_with('['))
    if (const auto parsed = parsers_[depth].parse(text)) {
      see(here, *parsed, depth);
      return;
    }
  ++here.values;
  if (looks_like_sparsevec(text)) {
    ++here.sparse;
    ++here.sparsevecs;
  } else if ((parse_vector_text(text, numbers_) && numbers_.size() >= (bracketed ? 1 : 3)) ||
             is_base64_vector(here.name, text, numbers_)) {
    count_numbers(here, here.dense);
  } else {
    ++here.scalars;
    ++here.texts;
    if (text.find(' ') != text.npos && std::ranges::any_of(text, [](unsigned char c) { return c >= 'a'; }))
      ++here.phrases;
    if (text.size() >= opaque_bytes_min && looks_like_base64(text)) ++here.opaque;
  }
}

void path_survey::see_object(path_profile& here, const json_value& object, std::size_t depth) {
  sparse_entries entries;
  if (object["indices"].is_array() && object["values"].is_array()) {
    ++here.sparse;
  } else if (read_sparse_entries(object, entries) && !entries.empty()) {
    ++here.sparse;
    ++here.index_maps;
    if (has_every_index(entries) && read_dense_vector(object, numbers_)) count_numbers(here, here.filled_maps);
  } else {
    ++here.objects;
    see_members(here, object, depth, false);
  }
}

void path_survey::see_list(path_profile& here, const json_value& list, std::size_t depth) {
  const json_value first(*list.as_array().begin());
  sparse_entries entries;
  if (first.is_object()) {
    see_members(here, first, depth, list.size() > 1);
  } else if (!first.is_array()) {
    if (read_floats(list, here.name, numbers_)) count_numbers(here, here.dense);
  } else if (says_sparse(here) && read_sparse_entries(list, entries)) {
    ++here.sparse;
  } else if (read_floats(first, here.name, numbers_) && numbers_.size() > 1) {
    count_numbers(here, here.matrices);
    here.several_rows = here.several_rows || list.size() > 1;
  }
}

void path_survey::see_members(const path_profile& here, const json_value& object, std::size_t depth, bool repeated) {
  if (depth + 1 == depth_max) return;
  for (const auto member : object.as_object()) {
    auto* inner = at(&here, member.key);
    if (inner == nullptr) continue;
    inner->repeated = inner->repeated || repeated || here.repeated;
    see(*inner, json_value(member.value), depth + 1);
  }
}

}  // namespace waggle::ctl
