#include "tools/wagglectl/import/path_reader.hpp"

#include <algorithm>
#include <utility>

#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/path_survey.hpp"
#include "tools/wagglectl/import/payload_builder.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/vector_notations.hpp"

namespace waggle::ctl {
namespace {
bool lies_inside(std::string_view path, std::string_view outer) {
  return path.size() > outer.size() && path[outer.size()] == '.' && path.starts_with(outer);
}

bool is_no_vector(const json_value& value) {
  return value.missing() || (value.is_string() && marks_missing_value(value.as_string()));
}

/// Gives the dimension.
result<std::size_t> append_vector(std::string& out, vector_shape shape, const json_value& value) {
  if (shape == vector_shape::multi) return append_multivector(out, value);
  if (shape == vector_shape::sparse) {
    sparse_entries entries;
    if (auto read = read_sparse_entries(value, entries); !read) return read.error();
    append_sparse_entries(out, entries);
    return std::size_t{0};
  }
  std::vector<float> vector;
  if (auto read = read_dense_vector(value, vector); !read) return read.error();
  append_floats(out, vector);
  return vector.size();
}
}  // namespace

path_reader::path_reader(path_roles roles) : roles_(std::move(roles)) {
  if (roles_.nested_id) taken_.push_back(roles_.fields.id);
  if (roles_.nested_text) taken_.push_back(roles_.fields.text);
  if (!roles_.vectors.container.empty()) taken_.push_back(roles_.vectors.container);
  for (const auto& route : roles_.vectors.routes)
    if (!route.stays_in_payload) taken_.push_back(route.path);
}

json_value path_reader::opened(const json_value& value) {
  if (!value.is_string() || trimmed(value.as_string()).find_first_of("[{") != 0) return value;
  const auto parsed = parsers_[next_parser_].parse(value.as_string());
  if (!parsed) return value;
  next_parser_ = 1 - next_parser_;
  return *parsed;
}

json_value path_reader::find(json_value record, std::string_view path) {
  while (!record[path].present()) {
    // A name can have dots of its own.
    auto name = path;
    do {
      if (name.find('.') == name.npos) return {};
      name = name.substr(0, name.rfind('.'));
    } while (!record[name].present());
    path.remove_prefix(name.size() + 1);
    record = opened(record[name]);
    if (record.is_array() && record.size() == 1) record = json_value(*record.as_array().begin());
  }
  return record[path];
}

bool path_reader::takes(std::string_view field) const { return std::ranges::count(taken_, field) > 0; }

bool path_reader::empties(const path_survey& survey, std::string_view field) const {
  if (takes(field) || !reads(field)) return takes(field);
  const auto* outer = survey.find(field);
  return outer != nullptr && outer->objects > 0 && std::ranges::all_of(survey.paths(), [&](const path_profile& inner) {
           return inner.parent != outer || empties(survey, inner.path);
         });
}

bool path_reader::reads(std::string_view field) const {
  const auto is_in_field = [field](std::string_view path) { return path == field || lies_inside(path, field); };
  return is_in_field(roles_.copied_text) || std::ranges::any_of(taken_, is_in_field) ||
         std::ranges::any_of(roles_.vectors.routes, is_in_field, &vector_route::path);
}

std::optional<std::string> path_reader::rest_of(const std::string& path, const json_value& value) const {
  if (takes(path)) return std::nullopt;
  if (std::ranges::none_of(taken_, [&path](const auto& taken) { return lies_inside(taken, path); }))
    return value.to_text();
  if (value.is_array() && value.size() == 1) {
    const auto rest = rest_of(path, json_value(*value.as_array().begin()));
    return rest ? std::optional("[" + *rest + "]") : std::nullopt;
  }
  if (!value.is_object()) return value.to_text();
  std::string out;
  for (const auto member : value.as_object()) {
    const auto rest = rest_of(path + "." + std::string(member.key), json_value(member.value));
    if (!rest) continue;
    out += out.empty() ? '{' : ',';
    append_json_string(out, member.key);
    out.append(":").append(*rest);
  }
  return out.empty() ? std::nullopt : std::optional(out + "}");
}

void path_reader::add_to_payload(payload_builder& payload, std::string_view field, const json_value& value) const {
  if (const auto rest = rest_of(std::string(field), value)) payload.add(field, *rest);
}

void path_reader::add_members_to_payload(payload_builder& payload, std::string_view field,
                                         const json_value& object) const {
  if (taken_.empty()) {
    payload.add_members(object);
    return;
  }
  for (const auto member : object.as_object())
    if (const auto rest = rest_of(std::string(field).append(".").append(member.key), json_value(member.value)))
      payload.add(member.key, *rest);
}

result<void> path_reader::add_vector(const vector_route& route, const json_value& value, import_record& out) {
  const auto& [name, shape, dimension] = route.target;
  const auto refusal = [&route](const std::string& why) {
    return failure(ec::parse_error, "its vector " + in_quotes(route.path) + " " + why);
  };
  if (is_no_vector(value) || (shape != vector_shape::sparse && value.is_array() && value.size() == 0)) return {};
  if (name.empty() && shape == vector_shape::dense) {
    const auto read = read_dense_vector(value, out.vector);
    return read ? read : refusal(read.error().message);
  }
  std::string json;
  const auto found = append_vector(json, shape, value);
  if (!found) return refusal(found.error().message);
  if (*found != dimension)
    return refusal("has " + std::to_string(*found) + " components, expected " + std::to_string(dimension));
  if (name.empty() && shape == vector_shape::sparse) {
    sparse_ = std::move(json);
  } else {
    append_json_string(named_ += ',', name);
    named_.append(":").append(json);
  }
  return {};
}

result<void> path_reader::add_container(const json_value& container, import_record& out) {
  const auto& vectors = roles_.vectors;
  // Qdrant writes a plain list for a point that has only the vector without a name.
  if (!container.is_object()) return add_vector({vectors.container}, container, out);
  for (const auto member : container.as_object()) {
    const json_value value(member.value);
    const auto route =
        std::ranges::find(vectors.routes, vectors.container + "." + std::string(member.key), &vector_route::path);
    if (route != vectors.routes.end()) {
      if (auto added = add_vector(*route, value, out); !added) return added;
    } else if (member.key.empty()) {
      if (auto added = add_vector({vectors.container}, value, out); !added) return added;
    } else if (value.size() > 0 || value.is_string()) {
      // The sample lacks this name. The node knows whether the collection has it.
      append_json_string(named_ += ',', member.key);
      named_.append(":").append(value.to_text());
    }
  }
  return {};
}

result<void> path_reader::complete(const json_value& record, import_record& out, std::vector<std::string>& warnings) {
  named_.clear();
  sparse_.clear();
  const std::string& container = roles_.vectors.container;
  if (!container.empty())
    if (auto added = add_container(opened(find(record, container)), out); !added) return added;
  for (const auto& route : roles_.vectors.routes) {
    if (!container.empty() && lies_inside(route.path, container)) continue;
    auto added = add_vector(route, opened(find(record, route.path)), out);
    if (!added && !route.stays_in_payload) return added;
    if (!added) warnings.push_back(in_quotes(route.path) + " is not a valid sparse vector, so it is only payload");
  }
  const bool has_own_sparse = out.more.find(",\"sparse\":") != std::string::npos;
  if (!named_.empty() && !out.has_named_vectors) {
    out.more.append(",\"named_vectors\":{").append(named_, 1).append("}");
    out.has_named_vectors = true;
  }
  if (!sparse_.empty() && !has_own_sparse && out.has_vectors()) out.more.append(",\"sparse\":").append(sparse_);
  if (roles_.sampled_vectors && !out.has_vectors() && !out.payload.empty())
    if (const auto payload = payload_parser_.parse(out.payload))
      if (auto safe = refuse_unsampled_vectors(*payload, *roles_.sampled_vectors); !safe) return safe;
  if (roles_.copied_text.empty() || out.has_text) return {};
  const auto text = find(record, roles_.copied_text);
  if (text.is_string()) copy_to_content(roles_.copied_key, text.as_string(), out);
  return {};
}

}  // namespace waggle::ctl
