#include "storage/json/vector_request.hpp"

#include <cmath>

#include "base/limits.hpp"
#include "storage/json/decoder.hpp"
#include "storage/vector_codec.hpp"

namespace waggle::rest {
namespace {

std::string_view article_of(vector_kind kind) {
  if (kind == vector_kind::sparse) return "a sparse vector, {indices, values}";
  return kind == vector_kind::multi ? "a multivector, an array of arrays of numbers" : "an array of numbers";
}

result<named_vector> read_multivector(const json_value& json, std::string_view field) {
  named_vector v;
  v.layout.kind = vector_kind::multi;
  std::vector<float> one;
  for (const auto element : json.as_array()) {
    one.clear();
    if (auto read = read_floats(json_value(element), field, one); !read) return read.error();
    if (one.empty())
      return failure::validation(field, "all vectors must be non-empty", failure_reason::uneven_multivector);
    if (!v.values.empty() && one.size() != v.layout.dimension)
      return failure::validation(
          field, "all vectors must have the same dimension, found vector with dimension " + std::to_string(one.size()),
          failure_reason::uneven_multivector);
    if (v.values.size() + one.size() > limits::multivector_floats_max)
      return failure::validation(field, "has more than 1,048,576 numbers; send fewer vectors");
    v.layout.dimension = static_cast<std::uint32_t>(one.size());
    v.values.insert(v.values.end(), one.begin(), one.end());
  }
  return v;
}

void write_dense_value(json_writer& w, std::span<const float> values, bool unit_length) {
  std::vector<float> scaled;
  w.value(unit_length ? with_unit_length(values, scaled) : values);
}

}  // namespace

std::span<const float> with_unit_length(std::span<const float> values, std::vector<float>& scaled) {
  constexpr double near_enough = 1e-6;
  double squares = 0;
  for (const float v : values) squares += static_cast<double>(v) * v;
  if (squares == 0 || std::abs(squares - 1) <= near_enough) return values;
  const double length = std::sqrt(squares);
  scaled.resize(values.size());
  std::transform(values.begin(), values.end(), scaled.begin(),
                 [length](float v) { return static_cast<float>(v / length); });
  return scaled;
}

result<named_vector> read_vector_value(const json_value& json, std::string_view field) {
  if (json.missing()) return failure::validation(field, "is required");
  named_vector v;
  if (json.is_object()) {
    if (std::max(json["indices"].size(), json["values"].size()) > limits::sparse_entries_max)
      return failure::validation(field, "has more than " + std::to_string(limits::sparse_entries_max) + " entries");
    auto sparse = read_sparse(json, field);
    if (!sparse) return sparse.error();
    v.layout.kind = vector_kind::sparse;
    v.values = std::move(sparse->values);
    v.indices = std::move(sparse->indices);
    return v;
  }
  if (json.is_array() && json.as_array().begin() != json.as_array().end() &&
      json_value(*json.as_array().begin()).is_array())
    return read_multivector(json, field);
  if (auto read = read_floats(json, field, v.values); !read) return read.error();
  v.layout.dimension = static_cast<std::uint32_t>(v.values.size());
  return v;
}

result<std::vector<named_vector>> read_named_vectors(const json_value& object, std::string_view field,
                                                     std::vector<std::string>* erased) {
  std::vector<named_vector> all;
  if (object.missing()) return all;
  // One more, for the default vector, which Qdrant's clients name as well.
  if (!object.is_object() || object.size() > limits::named_vectors_max + 1)
    return failure::validation(field, "must be an object with at most 256 vectors, by name");
  std::size_t numbers = 0;
  for (const auto member : object.as_object()) {
    if (member.key.size() > limits::vector_name_bytes_max)
      return failure::validation(field, "has a name of more than 200 bytes");
    const json_value json(member.value);
    if (erased != nullptr && json.is_null()) {
      erased->emplace_back(member.key);
      continue;
    }
    const auto place = member.key.empty() ? std::string(field) : std::string(field).append(".").append(member.key);
    auto v = read_vector_value(json, place);
    if (!v) return v.error();
    if (v->layout.kind == vector_kind::dense && (v->values.empty() || v->values.size() > limits::dimension_max))
      return failure::validation(place, "dense vector must not be empty, nor have a dimension above 65536",
                                 failure_reason::empty_vector);
    numbers += v->values.size() + v->indices.size();
    if (numbers > limits::multivector_floats_max)
      return failure::validation(field, "has more than 1,048,576 numbers in all; send fewer");
    v->name = member.key;
    const auto before = all.size();
    put_by_name(all, std::move(*v));
    if (all.size() == before) return failure::validation(place, "is given twice");
  }
  return all;
}

result<void> check_range(datatype type, std::span<const float> values, std::string_view field) {
  const auto fits = [](float v) { return std::abs(v) <= vector_codec::float16_max; };
  if (type != datatype::float16 || std::all_of(values.begin(), values.end(), fits)) return {};
  return failure::validation(field, "has a number beyond 65504, the greatest float16; scale the vector down");
}

result<void> fit_vector(const vector_space& space, named_vector& v, std::string_view field) {
  const auto& layout = space.layout;
  if (v.layout.kind != layout.kind && (v.layout.kind != vector_kind::dense || layout.kind != vector_kind::multi))
    return failure::validation(field, "must be " + std::string(article_of(layout.kind)) +
                                          (space.name.empty() ? "" : " for vector `" + space.name + "`") +
                                          "; this is " + std::string(article_of(v.layout.kind)));
  if (v.layout.dimension != layout.dimension) {
    const auto expected = std::to_string(layout.dimension), actual = std::to_string(v.layout.dimension);
    const auto which = space.name.empty() ? std::string("Vector") : "Vector `" + space.name + "`";
    std::string details;
    json_writer w(details);
    w.begin_object().member("expected", layout.dimension).member("actual", v.layout.dimension);
    if (!space.name.empty()) w.member("vector", space.name);
    w.end_object();
    return failure(ec::dimension_mismatch, which + " has dimension " + actual + ", the collection has " + expected,
                   std::move(details));
  }
  v.name = space.name;
  v.layout = layout;
  if (layout.stored_as != datatype::float16 || space.name.empty())
    return check_range(layout.stored_as, v.values, field);
  return check_range(layout.stored_as, v.values, std::string(field) + "." + space.name);
}

result<void> fit_named_vectors(const vector_schema& schema, std::vector<named_vector>& named) {
  for (auto& v : named) {
    const auto* space = schema.find(v.name);
    if (space == nullptr) return unknown_vector("named_vectors", v.name, schema);
    if (auto fits = fit_vector(*space, v, "named_vectors"); !fits) return fits;
  }
  return {};
}

failure unknown_vector(std::string_view field, std::string_view asked, const std::vector<std::string_view>& known) {
  constexpr std::size_t shown_max = 10;
  const std::string shown(asked.size() <= limits::vector_name_bytes_max ? asked : "(too long)");
  auto reason = std::string(unknown_vector_words) + shown + "; the collection";
  if (known.size() == 1) {
    reason += known.front().empty() ? "'s vector has no name" : "'s vector is named `" + std::string(known[0]) + "`";
  } else {
    reason += known.empty() ? " has no named vectors" : " has";
    for (std::size_t i = 0; i < std::min(known.size(), shown_max); ++i)
      reason.append(i == 0 ? " `" : ", `").append(known[i]).append("`");
    if (known.size() > shown_max) reason += " and more";
  }
  if (asked.empty() && field == "using" && !known.empty()) reason += "; name one in `using`";
  if (field == "named_vectors") reason += "; a default vector goes in `vector`";
  auto why = failure::validation(field, reason, failure_reason::unknown_vector);
  why.subject = shown;
  return why;
}

failure unknown_vector(std::string_view field, std::string_view asked, const vector_schema& schema) {
  std::vector<std::string_view> known;
  known.reserve(schema.named.size());
  for (const auto& space : schema.named) known.emplace_back(space.name);
  return unknown_vector(field, asked, known);
}

void write_vector_value(json_writer& w, const vector_view& v, bool unit_length) {
  if (v.layout.kind == vector_kind::dense) return write_dense_value(w, v.values, unit_length);
  if (v.layout.kind == vector_kind::sparse) {
    w.begin_object().key("indices").begin_array();
    for (const auto index : v.indices) w.value(index);
    w.end_array().key("values").value(v.values).end_object();
    return;
  }
  w.begin_array();
  for (std::size_t at = 0; at < v.values.size(); at += v.layout.dimension)
    write_dense_value(w, v.values.subspan(at, v.layout.dimension), unit_length);
  w.end_array();
}

void write_named_vectors(json_writer& w, const point_vectors& vectors, const vector_schema* schema) {
  auto all = vectors.named();
  std::erase_if(all, [schema](const vector_view& v) {
    const auto* space = schema != nullptr ? schema->find(v.name) : nullptr;
    return schema != nullptr && (space == nullptr || space->layout != v.layout);
  });
  if (all.empty()) return;
  w.key("named_vectors").begin_object();
  for (const auto& v : all) write_vector_value(w.key(v.name), v);
  w.end_object();
}

}  // namespace waggle::rest
