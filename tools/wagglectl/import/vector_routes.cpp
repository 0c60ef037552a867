#include "tools/wagglectl/import/vector_routes.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/path_survey.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
using path_list = std::vector<const path_profile*>;

/// So many numbers are rarely anything but a vector.
constexpr std::size_t long_enough = 16;

template <class Wanted>
path_list paths_where(const path_survey& survey, Wanted wanted) {
  path_list found;
  for (const auto& field : survey.paths())
    if (field.values > 0 && wanted(field)) found.push_back(&field);
  return found;
}

path_list members_of(const path_survey& survey, const path_profile& field) {
  return paths_where(survey, [&field](const path_profile& one) { return one.parent == &field; });
}

bool holds_only_vectors(const path_survey& survey, const path_profile& field) {
  if (field.objects == 0 || field.repeated) return false;
  const auto members = members_of(survey, field);
  return !members.empty() && std::ranges::all_of(members, [](const auto* one) { return one->shape().has_value(); });
}

bool is_container(const path_survey& survey, const path_profile& field) {
  const std::string name = lower_ascii(field.name);
  return (name == "vector" || name == "vectors" || name == "_vectors" || name == "embeddings") &&
         holds_only_vectors(survey, field);
}

bool is_evident_sparse(const path_profile& field) {
  if (field.shape() != vector_shape::sparse) return false;
  const std::string name = lower_ascii(field.name);
  if (field.sparsevecs > 0 || ends_like_a_vector(name)) return true;
  const auto has = [&name](std::string_view part) { return name.find(part) != std::string::npos; };
  return has("sparse") || has("splade") || name == "lexical_weights" || (has("bm25") && field.index_maps == 0);
}

/// Without an id or a text beside it, a matrix is rather one column of a whole table.
bool is_evident_multivector(const path_survey& survey, const path_profile& field) {
  if (field.shape() != vector_shape::multi || !field.fractional) return false;
  if (!names_a_vector(field.name) && lower_ascii(field.name).find("colbert") == std::string::npos) return false;
  return std::ranges::any_of(survey.paths(), [&field](const path_profile& other) {
    return other.parent == field.parent && other.scalars > 0 && names_a_role(other.name, {});
  });
}

/// field_roles judges the lists of numbers that are fields of the record itself.
bool is_evident_dense(const path_profile& field) {
  if (field.shape() != vector_shape::dense || field.dimension < 2) return false;
  if (field.parent == nullptr) return field.dense == 0 && ends_like_a_vector(field.name);
  if (!field.fractional) return ends_like_a_vector(field.name) && field.name.find('_') == std::string::npos;
  return names_a_vector(field.name) || ends_like_a_vector(field.parent->name);
}

/// Too much like a vector to embed the text without asking.
bool is_suspicious(const path_profile& field) {
  if (field.opaque > 0 &&
      (ends_like_a_vector(field.name) || (field.parent != nullptr && ends_like_a_vector(field.parent->name))))
    return true;
  const auto shape = field.shape();
  if (shape == vector_shape::sparse) return field.index_maps == 0 || is_evident_sparse(field);
  if (!shape || (field.parent == nullptr && field.dense > 0)) return false;
  const bool in_hit = field.parent != nullptr && field.parent->path == "_source" && shape == vector_shape::dense;
  if (field.dimension >= long_enough && names_a_vector(field.name)) return true;
  return is_evident_dense(field) || (field.fractional && field.dimension >= (in_hit ? 3 : long_enough));
}

result<void> refuse_vectors_in_payload(const path_survey& survey) {
  const auto found = paths_where(survey, is_suspicious);
  if (found.empty()) return {};
  const path_profile& field = *found.front();
  const std::string otherwise = ", or add --no-vector to keep it in the payload and embed the text";
  if (field.repeated)
    return failure(ec::validation_error, "A record has several vectors, in the list with " + in_quotes(field.path) +
                                             "; write one record for each, as `jq -c '.LIST[]'` does" + otherwise);
  if (!field.shape())
    return failure(ec::validation_error, in_quotes(field.path) + " looks like a vector in base64, but not of float32" +
                                             "; write it as a list of numbers" + otherwise);
  return failure(ec::validation_error, in_quotes(field.path) + " looks like a vector; add --vector-field " +
                                           field.path + " to import it as the vector" + otherwise);
}

vector_route route_of(const path_profile& field, std::string name) {
  const auto shape = field.shape().value_or(vector_shape::dense);
  return {field.path, {std::move(name), shape, shape == vector_shape::sparse ? 0 : field.dimension}};
}

void add_container(const path_survey& survey, const path_profile& container, const path_profile* as_default,
                   vector_routes& out) {
  out.container = container.path;
  const bool has_unnamed = survey.find(container.path + ".") != nullptr;
  for (const auto* member : members_of(survey, container)) {
    const bool is_default = member == as_default && member->shape() == vector_shape::dense && !has_unnamed;
    out.routes.push_back(route_of(*member, is_default ? "" : member->name));
  }
}

void add_single(const path_profile& field, vector_routes& out) {
  if (std::ranges::any_of(out.routes, [&field](const auto& route) { return route.path == field.path; })) return;
  const bool taken =
      std::ranges::any_of(out.routes, [&field](const auto& route) { return route.target.name == field.name; });
  const std::string& name = taken ? field.path : field.name;
  out.routes.push_back(route_of(field, field.shape().value_or(vector_shape::dense) == vector_shape::dense ? "" : name));
}

void add_given(const path_survey& survey, const path_profile& field, vector_routes& out) {
  if (holds_only_vectors(survey, field))
    add_container(survey, field, nullptr, out);
  else if (field.parent != nullptr && field.values > 0 && is_container(survey, *field.parent))
    add_container(survey, *field.parent, &field, out);
  else if (field.parent != nullptr || (field.shape() && field.shape() != vector_shape::dense) || field.filled_maps > 0)
    add_single(field, out);
}

result<void> add_evident(const path_survey& survey, vector_routes& out) {
  auto found = paths_where(survey, [&survey](const path_profile& one) { return is_container(survey, one); });
  if (found.empty())
    found = paths_where(survey, [](const path_profile& one) { return !one.repeated && is_evident_dense(one); });
  if (found.size() > 1) {
    std::vector<std::string> paths;
    paths.reserve(found.size());
    for (const auto* one : found) paths.push_back(one->path);
    return failure(ec::validation_error, "The source has several possible vectors: " + name_list(paths) +
                                             "; choose one, as with --vector-field " + paths.front());
  }
  for (const auto* one : found) {
    if (one->objects > 0 && holds_only_vectors(survey, *one))
      add_container(survey, *one, nullptr, out);
    else
      add_single(*one, out);
  }
  return {};
}

const named_vector_layout* declared_as(const reader_options& options, const std::string& name) {
  if (!options.collection_vectors) return nullptr;
  const auto found = std::ranges::find(*options.collection_vectors, name, &named_vector_layout::name);
  return found == options.collection_vectors->end() ? nullptr : &*found;
}

bool has_default(const std::vector<vector_route>& routes) {
  return std::ranges::any_of(
      routes, [](const auto& route) { return route.target.name.empty() && route.target.shape == vector_shape::dense; });
}

/// A name that the collection lacks still has a place if only one fits. A Qdrant client, for one, makes the only dense
/// vector the default one.
void adopt_undeclared(std::vector<vector_route>& routes, const reader_options& options) {
  const auto only = [&](vector_shape shape) {
    const auto fits = [shape](const vector_route& route) { return route.target.shape == shape; };
    const auto found = std::ranges::find_if(routes, fits);
    const bool is_open =
        std::ranges::count_if(routes, fits) == 1 && declared_as(options, found->target.name) == nullptr;
    return is_open ? &found->target : nullptr;
  };
  if (auto* dense = only(vector_shape::dense); dense != nullptr && options.dimension != 0) dense->name.clear();
  auto* sparse = only(vector_shape::sparse);
  if (sparse == nullptr) return;
  const auto& declared = *options.collection_vectors;
  if (std::ranges::count(declared, vector_shape::sparse, &named_vector_layout::shape) == 1)
    sparse->name = std::ranges::find(declared, vector_shape::sparse, &named_vector_layout::shape)->name;
  else if (has_default(routes))
    sparse->name.clear();
}

std::string described(const vector_route& route) {
  const auto& [name, shape, dimension] = route.target;
  if (name.empty()) return in_quotes(route.path) + (shape == vector_shape::sparse ? " (sparse)" : "");
  return in_quotes(route.path) + (name == route.path ? "" : " as " + in_quotes(name)) + " (named, " +
         std::string(vector_shape_name(shape)) + (dimension == 0 ? "" : ", dimension " + std::to_string(dimension)) +
         ")";
}
}  // namespace

bool needs_route(const path_survey& survey, const path_profile& field) {
  return field.parent == nullptr &&
         (is_container(survey, field) || is_evident_sparse(field) || is_evident_multivector(survey, field) ||
          (field.filled_maps > 0 && is_evident_dense(field)));
}

result<vector_routes> choose_routes(const path_survey& survey, const reader_options& options, bool has_plain_vector) {
  vector_routes out;
  const auto sparse =
      paths_where(survey, [](const path_profile& one) { return !one.repeated && is_evident_sparse(one); });
  if (!options.vector_field.empty()) {
    if (const auto* given = survey.find(options.vector_field)) add_given(survey, *given, out);
    has_plain_vector = out.routes.empty();
  } else if (!has_plain_vector) {
    if (auto added = add_evident(survey, out); !added) return added.error();
    for (const auto& field : survey.paths())
      if (!field.repeated && is_evident_multivector(survey, field)) add_single(field, out);
  }
  if (has_plain_vector) {
    // Every collection takes a point's own `sparse`, and readers of the payload keep finding the field there.
    for (const auto* field : sparse) {
      const bool declared = declared_as(options, field->name) != nullptr;
      if (declared || field == sparse.front())
        out.routes.push_back({field->path, {declared ? field->name : "", vector_shape::sparse}, true});
    }
    return out;
  }
  for (const auto* field : sparse) add_single(*field, out);
  if (out.routes.empty())
    if (auto safe = refuse_vectors_in_payload(survey); !safe) return safe.error();
  return out;
}

name_set names_of_vectors(const path_survey& survey) {
  name_set names;
  for (const auto& field : survey.paths())
    if (field.dense + field.matrices + field.sparse + field.opaque > 0) names.insert(field.name);
  return names;
}

result<void> refuse_unsampled_vectors(const json_value& payload, const name_set& sampled) {
  path_survey survey;
  for (const auto member : payload.as_object()) survey.see_member(member.key, json_value(member.value));
  for (const auto& field : survey.paths()) {
    const bool is_plain_vector =
        field.dense > 0 && field.dimension >= 2 &&
        (ends_like_a_vector(field.name) || (field.fractional && field.dimension >= long_enough));
    if (sampled.contains(field.name) || !((field.parent == nullptr && is_plain_vector) || is_suspicious(field)))
      continue;
    return failure(ec::validation_error,
                   in_quotes(field.path) +
                       " looks like a vector, which the first records lack; import such records "
                       "by themselves, or add --no-vector to keep it in the payload and embed the text");
  }
  return {};
}

result<void> settle_routes(std::vector<vector_route>& routes, const reader_options& options, source_layout& layout) {
  for (auto& route : routes) {
    auto& target = route.target;
    // Weaviate and Meilisearch call the vector so that has no name of its own.
    if (target.name == "default" && target.shape == vector_shape::dense && !has_default(routes) &&
        declared_as(options, target.name) == nullptr)
      target.name.clear();
  }
  if (options.collection_vectors) adopt_undeclared(routes, options);
  std::string named, unnamed;
  for (auto& route : routes) {
    auto& target = route.target;
    const bool is_default = target.name.empty() && target.shape == vector_shape::dense;
    (is_default ? unnamed : named).append(", ").append(described(route));
    if (target.name.empty() && target.shape != vector_shape::multi) continue;
    if (const auto* declared = declared_as(options, target.name)) {
      if (declared->shape == vector_shape::multi && target.shape == vector_shape::dense) target.shape = declared->shape;
      target.dimension = declared->dimension;
    } else if (options.collection_vectors) {
      return failure(ec::validation_error, "The collection has no vector for " + described(route) +
                                               "; import into a new collection with --create, or add --no-vector to "
                                               "keep it in the payload and embed the text");
    }
    layout.named_vectors.push_back(target);
  }
  // The summary puts the dimension of the default vector behind this.
  if (!routes.empty()) layout.vector = (named + unnamed).substr(2);
  return {};
}

}  // namespace waggle::ctl
