#include "net/qdrant/points.hpp"

#include <algorithm>
#include <cmath>

#include "net/qdrant/members.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::qdrant {
namespace {

/// Of unit length; what is of that length already stays as it was written.
void append_unit(std::string& out, std::span<const float> vector) {
  constexpr double near_enough = 1e-6;
  double squares = 0;
  for (const float v : vector) squares += static_cast<double>(v) * v;
  if (squares == 0 || std::abs(squares - 1) <= near_enough) return append_floats(out, vector);
  const double length = std::sqrt(squares);
  std::vector<float> unit(vector.size());
  std::transform(vector.begin(), vector.end(), unit.begin(), [length](float v) { return static_cast<float>(v / length); });
  append_floats(out, unit);
}

/// Refuses the kinds of vector that Qdrant has besides an array of numbers.
result<void> check_dense(const json_value& json, std::string_view field) {
  if (json.is_array() && json.size() > 0 && json_value(*json.as_array().begin()).is_array())
    return unsupported(field, "multivectors are not supported; send one array of numbers");
  if (json["indices"].present() && json["values"].present())
    return unsupported(field, "sparse vectors (indices, values) are not supported; send an array of numbers");
  if (json["model"].is_string())
    return unsupported(field, "inference from a text, image or object with a model is not supported; send an array of numbers");
  return {};
}

result<point> read_one(const json_value& json, const vector_name& name, std::size_t payload_bytes_max) {
  rest::decoder d(json);
  point p;
  auto id = d.id({"id"});
  if (!id && !d.failed()) d.refuse("id", "is required");
  p.payload = d.payload({"payload"}, payload_bytes_max);
  if (d.failed()) return d.fault();
  p.id = std::move(*id);
  auto vector = read_point_vector(json, name);
  if (!vector) return vector.error();
  p.vector = std::move(*vector);
  return p;
}

/// Columns as rows.
result<std::vector<point>> read_batch(const json_value& batch, const vector_name& name, std::size_t payload_bytes_max) {
  rest::decoder d(batch);
  const auto ids = d.array({"ids"});
  const auto payloads = d.member({"payloads"});
  if (payloads.present() && (!payloads.is_array() || payloads.size() != ids.size())) d.refuse("batch.payloads", "must be an array, as long as ids");
  if (d.failed()) return d.fault();
  if (auto checked = check_members(batch, request_kind::point_columns); !checked) return checked.error();
  const auto given = batch["vectors"];
  if (given.is_array() && given.size() > 0 && !name.empty()) return unknown_vector("batch.vectors", "", name);
  if (given.is_object())
    for (const auto member : given.as_object())
      if (member.key != name) return unknown_vector("batch.vectors", member.key, name);
  const auto vectors = given.is_object() ? given[name] : given;
  if (!vectors.is_array() || vectors.size() != ids.size()) return failure::validation("batch.vectors", "must be an array, as long as ids");
  std::vector<point> points;
  for (const auto element : ids.as_array()) {
    auto id = rest::read_id(json_value(element), "batch.ids");
    if (!id) return id.error();
    points.emplace_back().id = std::move(*id);
  }
  std::size_t i = 0;
  for (const auto element : vectors.as_array()) {
    auto vector = read_vector(json_value(element), name, "batch.vectors");
    if (!vector) return vector.error();
    points[i++].vector = std::move(*vector);
  }
  if (!payloads.present()) return points;
  i = 0;
  for (const auto element : payloads.as_array()) {
    auto text = compact_payload(json_value(element), payload_bytes_max);
    if (!text) return text.error();
    points[i++].payload = std::move(*text);
  }
  return points;
}

}  // namespace

payload_selection read_payload_selection(rest::decoder& fields, bool otherwise) {
  payload_selection s;
  const auto asked = fields.member({"with_payload"});
  const auto take = [&](const json_value& list) {
    auto keys = read_keys(list, "with_payload");
    if (!keys) fields.refuse(keys.error());
    return keys ? std::move(*keys) : std::vector<payload_path>();
  };
  if (!asked.present())
    s.whole = otherwise;
  else if (asked.is_bool())
    s.whole = asked.as_bool();
  else if (asked.is_array())
    s.only = take(asked);
  else if (!asked["include"].missing() && asked["exclude"].size() > 0)
    fields.refuse("with_payload", "has both include and exclude; send one of them");
  else if (!asked["include"].missing())
    s.only = take(asked["include"]);
  else if (asked["exclude"].present())
    s.whole = true, s.without = take(asked["exclude"]);
  else
    fields.refuse("with_payload", "must be true, false, a list of keys, or an object with include or exclude");
  return s;
}

selection read_selection(rest::decoder& fields, const vector_name& name, bool with_payload) {
  selection s;
  s.payload = read_payload_selection(fields, with_payload);
  const auto vector = fields.member({"with_vector", "with_vectors"});
  if (vector.is_bool()) {
    s.vector = vector.as_bool();
  } else if (vector.is_array()) {
    s.vector = true;
    s.vector_names.emplace();
    for (const auto element : vector.as_array()) {
      const json_value asked(element);
      if (!asked.is_string())
        fields.refuse("with_vector", "must be true, false or a list of names");
      else if (asked.as_string() != name)
        fields.refuse(unknown_vector("with_vector", asked.as_string(), name));
      if (fields.failed()) break;
      s.vector_names->assign(1, name);
    }
  } else if (vector.present()) {
    fields.refuse("with_vector", "must be true, false or a list of names");
  }
  return s;
}

result<std::vector<float>> read_vector(const json_value& json, const vector_name& name, std::string_view field) {
  if (auto dense = check_dense(json, field); !dense) return dense.error();
  std::vector<float> vector;
  if (!json.is_object()) {
    if (!json.present()) return failure::validation(field, "is required");
    if (auto read = read_floats(json, field, vector); !read) return read.error();
    return vector;
  }
  for (const auto member : json.as_object()) {
    if (member.key != name) return unknown_vector(field, member.key, name);
    if (auto dense = check_dense(json_value(member.value), field); !dense) return dense.error();
    if (auto read = read_floats(json_value(member.value), field, vector); !read) return read.error();
  }
  if (vector.empty()) return failure::validation(field, "is empty; a point without a vector is not supported");
  return vector;
}

result<std::vector<float>> read_point_vector(const json_value& point, const vector_name& name) {
  if (auto checked = check_members(point, request_kind::point); !checked) return checked.error();
  const auto vector = point["vector"];
  if (vector.is_array() && !name.empty()) return unknown_vector("vector", "", name);
  return read_vector(vector, name, "vector");
}

result<std::vector<point>> read_points(json_value root, const vector_name& name, std::size_t payload_bytes_max) {
  if (!root["batch"].missing() && root["points"].size() > 0) return failure::validation("points", "cannot be combined with `batch`; send one of them");
  rest::decoder d(root);
  if (const auto batch = d.object({"batch"}); batch.present()) return read_batch(batch, name, payload_bytes_max);
  const auto list = d.array({"points"});
  if (d.failed()) return d.fault();
  std::vector<point> points;
  points.reserve(list.size());
  for (const auto element : list.as_array()) {
    auto p = read_one(json_value(element), name, payload_bytes_max);
    if (!p) return p.error();
    points.push_back(std::move(*p));
  }
  return points;
}

void write_id(json_writer& w, std::string_view id, bool integer) {
  if (integer)
    w.raw(id);
  else
    w.value(id);
}

void write_parts(json_writer& w, const row_fields& row, metric measure, const vector_name& name, const selection& show) {
  if (show.payload.any()) w.member_raw("payload", select_payload(row.payload, show.payload));
  if (!show.vector) return;
  std::string text;
  const auto& names = show.vector_names;
  const bool wanted = !names || std::find(names->begin(), names->end(), name) != names->end();
  if (wanted) measure == metric::cosine ? append_unit(text, row.vector) : append_floats(text, row.vector);
  w.key("vector");
  if (name.empty() && wanted) {
    w.raw(text);
    return;
  }
  w.begin_object();
  if (wanted) w.member_raw(name, text);
  w.end_object();
}

row_fields row_of(const point& p, seq_no seq) {
  row_fields row;
  row.seq = seq;
  row.id = p.id.str();
  row.integer_id = p.id.integer();
  row.payload = p.payload;
  row.vector = p.vector;
  return row;
}

}  // namespace waggle::qdrant
