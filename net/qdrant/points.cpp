#include "net/qdrant/points.hpp"

#include <algorithm>
#include <cmath>

#include "base/limits.hpp"
#include "net/qdrant/documents.hpp"
#include "net/qdrant/read_request.hpp"
#include "storage/json/point_request.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::qdrant {
namespace {

result<void> check_no_inference(const json_value& json, std::string_view field) {
  if (!asks_inference(json)) return {};
  return unsupported(field, "inference with a model is not supported in this place; send an array of numbers");
}

using document_list = std::vector<point_document>;

result<void> add_document(const json_value& json, std::size_t number, std::string_view name, std::string_view field, document_list* documents) {
  if (documents == nullptr) return check_no_inference(json, field);
  auto read = read_document(json, field);
  if (!read) return read.error();
  documents->push_back({number, std::string(name), std::move(*read)});
  return {};
}

bool is_by_name(const json_value& json) { return json.is_object() && !(json["indices"].present() && json["values"].present()); }

/// Qdrant refuses a malformed vector with 422, and its own place for it.
failure in_qdrant_words(failure why, std::size_t number) {
  const auto place = "points[" + std::to_string(number) + "].vector";
  switch (why.reason) {
    case failure_reason::repeated_sparse_index: return unprocessable(place + ".?.indices", "Validation error: must be unique [{}]");
    case failure_reason::uneven_sparse_vector: return unprocessable(place + ".?.values", "Validation error: must be the same length as indices [{}]");
    case failure_reason::uneven_multivector: return unprocessable(place + ".?.data", detail_of(why, "reason"));
    case failure_reason::empty_vector: return unprocessable(place, "dense vector must not be empty");
    default: return why;
  }
}

/// Qdrant's own sentences stay as they are.
failure at_point(failure why, std::size_t number, std::size_t points) {
  if (why.reason == failure_reason::unprocessable) return why;
  return rest::about_point(std::move(why), number, points);
}

/// An object by name, in which some vectors are documents.
result<void> add_mixed(const json_value& given, std::size_t number, const vector_catalog& vectors, point& into, document_list* documents) {
  std::vector<std::string_view> names;
  for (const auto member : given.as_object()) {
    const json_value value(member.value);
    if (const auto known = vectors.require(member.key, "vector"); !known) return known.error();
    if (std::ranges::count(names, member.key) != 0) return failure::validation("vector", "names a vector twice");
    names.push_back(member.key);
    if (asks_inference(value)) {
      if (auto added = add_document(value, number, member.key, "vector", documents); !added) return added;
      continue;
    }
    auto v = rest::read_vector_value(value, "vector");
    if (!v) return in_qdrant_words(v.error(), number);
    v->name = member.key;
    if (auto added = add_vector(std::move(*v), "vector", vectors, into); !added) return added;
  }
  return {};
}

/// One column of `batch.vectors`.
result<void> add_column(const json_value& column, std::string_view name, const vector_catalog& vectors, std::vector<point>& points, document_list* documents) {
  if (!column.is_array() || column.size() != points.size()) return failure::validation("batch.vectors", "must be an array, as long as ids");
  std::size_t number = 0;
  for (const auto element : column.as_array()) {
    if (asks_inference(json_value(element))) {
      if (auto added = add_document(json_value(element), number, name, "batch.vectors", documents); !added) return at_point(added.error(), number, points.size());
      ++number;
      continue;
    }
    auto v = read_vector(json_value(element), "batch.vectors");
    if (!v) return at_point(in_qdrant_words(v.error(), number), number, points.size());
    if (!name.empty()) v->name = name;
    if (auto added = add_vector(std::move(*v), "batch.vectors", vectors, points[number]); !added) return at_point(added.error(), number, points.size());
    ++number;
  }
  return {};
}

result<point> read_one(const json_value& json, std::size_t number, const vector_catalog& vectors, std::size_t payload_bytes_max, document_list* documents) {
  rest::decoder d(json);
  point p;
  auto id = d.id({"id"});
  if (!id && !d.failed()) d.refuse("id", "is required");
  p.payload = d.payload({"payload"}, payload_bytes_max);
  if (d.failed()) return d.fault();
  p.id = std::move(*id);
  if (auto read = read_point_vectors(json, number, vectors, p, documents); !read) return read.error();
  return p;
}

/// Columns as rows.
result<std::vector<point>> read_batch(const json_value& batch, const vector_catalog& vectors, std::size_t payload_bytes_max, document_list* documents) {
  rest::decoder d(batch);
  const auto ids = d.array({"ids"});
  const auto payloads = d.member({"payloads"});
  if (payloads.present() && (!payloads.is_array() || payloads.size() != ids.size())) d.refuse("batch.payloads", "must be an array, as long as ids");
  if (d.failed()) return d.fault();
  if (auto checked = check_members(batch, request_kind::point_columns); !checked) return checked.error();
  std::vector<point> points;
  for (const auto element : ids.as_array()) {
    auto id = rest::read_id(json_value(element), "batch.ids");
    if (!id) return id.error();
    points.emplace_back().id = std::move(*id);
  }
  if (const auto given = batch["vectors"]; !given.is_object()) {
    if (auto added = add_column(given, "", vectors, points, documents); !added) return added.error();
  } else {
    for (const auto member : given.as_object())
      if (auto added = add_column(json_value(member.value), member.key, vectors, points, documents); !added) return added.error();
  }
  if (!payloads.present()) return points;
  std::size_t i = 0;
  for (const auto element : payloads.as_array()) {
    auto text = compact_payload(json_value(element), payload_bytes_max);
    if (!text) return text.error();
    points[i++].payload = std::move(*text);
  }
  return points;
}

}  // namespace

result<void> add_vector(named_vector v, std::string_view field, const vector_catalog& vectors, point& into) {
  const auto target = vectors.require(v.name, field);
  if (!target) return target.error();
  if ((*target)->space.layout.kind == vector_kind::multi && v.values.empty()) return unprocessable(field, "multivector must not be empty");
  if (auto fits = rest::fit_vector((*target)->space, v, field); !fits) return fits;
  if (!(*target)->is_default) {
    put_by_name(into.named, std::move(v));
    return {};
  }
  into.stored_as = v.layout.stored_as;
  into.vector = std::move(v.values);
  return {};
}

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

selection read_selection(rest::decoder& fields, const vector_catalog& vectors, bool with_payload) {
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
      else if (const auto known = select_vector(s, asked.as_string(), vectors); !known)
        fields.refuse(known.error());
      if (fields.failed()) break;
    }
  } else if (vector.present()) {
    fields.refuse("with_vector", "must be true, false or a list of names");
  }
  return s;
}

result<named_vector> read_vector(const json_value& json, std::string_view field) {
  if (auto plain = check_no_inference(json, field); !plain) return plain.error();
  if (!is_by_name(json)) return rest::read_vector_value(json, field);
  if (json.size() != 1) return failure::validation(field, "must be one vector");
  const auto only = *json.as_object().begin();
  if (auto plain = check_no_inference(json_value(only.value), field); !plain) return plain.error();
  auto v = rest::read_vector_value(json_value(only.value), field);
  if (v) v->name = only.key;
  return v;
}

result<void> read_point_vectors(const json_value& json, std::size_t number, const vector_catalog& vectors, point& into, document_list* documents) {
  if (auto checked = check_members(json, request_kind::point); !checked) return checked;
  const auto given = json["vector"];
  if (asks_inference(given)) return add_document(given, number, "", "vector", documents);
  if (!is_by_name(given)) {
    auto v = read_vector(given, "vector");
    if (!v) return in_qdrant_words(v.error(), number);
    return add_vector(std::move(*v), "vector", vectors, into);
  }
  for (const auto member : given.as_object())
    if (asks_inference(json_value(member.value))) return add_mixed(given, number, vectors, into, documents);
  auto all = rest::read_named_vectors(given, "vector");
  if (!all) return in_qdrant_words(all.error(), number);
  for (auto& v : *all)
    if (auto added = add_vector(std::move(v), "vector", vectors, into); !added) return added;
  return {};
}

result<std::vector<point>> read_points(json_value root, const vector_catalog& vectors, std::size_t payload_bytes_max, document_list* documents) {
  if (!root["batch"].missing() && root["points"].size() > 0) return failure::validation("points", "cannot be combined with `batch`; send one of them");
  rest::decoder d(root);
  if (const auto batch = d.object({"batch"}); batch.present()) return read_batch(batch, vectors, payload_bytes_max, documents);
  const auto list = d.array({"points"});
  if (d.failed()) return d.fault();
  std::vector<point> points;
  points.reserve(list.size());
  for (const auto element : list.as_array()) {
    auto p = read_one(json_value(element), points.size(), vectors, payload_bytes_max, documents);
    if (!p) return at_point(p.error(), points.size(), list.size());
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

void write_parts(json_writer& w, const row_fields& row, const vector_catalog& vectors, const selection& show) {
  if (show.payload.is_unchanged() && !row.payload.empty())
    w.member_raw("payload", row.payload);
  else if (show.payload.any())
    w.member_raw("payload", select_payload(row.payload, show.payload));
  if (show.vector) write_vectors(w.key("vector"), shown_vectors(row, vectors, show));
}

std::vector<vector_view> shown_vectors(const row_fields& row, const vector_catalog& vectors, const selection& show) {
  std::vector<vector_view> shown;
  for (const auto& target : vectors.all())
    if (!show.vector_names || std::ranges::count(*show.vector_names, target.space.name) != 0)
      if (const auto stored = target.of(row)) shown.push_back(*stored);
  return shown;
}

void write_vectors(json_writer& w, std::span<const vector_view> shown) {
  const auto write = [&w](const vector_view& v) { rest::write_vector_value(w, v, is_shown_normalized(v)); };
  if (shown.size() == 1 && shown.front().name.empty()) return write(shown.front());
  w.begin_object();
  for (const auto& v : shown) {
    w.key(v.name);
    write(v);
  }
  w.end_object();
}

std::size_t read_limit(rest::decoder& d) {
  std::uint64_t limit = limits::search_limit_default;
  if (const auto asked = d.member({"limit"}); asked.present() && (!asked.get_uint64(limit) || limit == 0))
    d.refuse("limit", "must be a positive integer");
  return limit_to_run(limit);
}

}  // namespace waggle::qdrant
