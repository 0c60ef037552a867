// The field numbers are those of *_messages.cpp. A test holds these messages against the translation.
#include "net/grpc/protobuf_results.hpp"

#include <charconv>

#include "actors/operations/query_run.hpp"
#include "base/clock.hpp"
#include "base/work_limit.hpp"

namespace waggle::grpc {
namespace {

/// `write(message_writer&)` adds fields to `part`.
template <class Write>
std::string extended(std::string part, Write write) {
  {
    message_writer to(part);
    write(to);
  }
  return part;
}

/// A PointId.
void write_point_id(message_writer& to, const row_fields& row) {
  std::uint64_t number = 0;
  if (row.integer_id) std::from_chars(row.id.begin(), row.id.end(), number);
  to.nested(1, [&] { row.integer_id ? to.integer(1, number) : to.bytes(2, row.id); });
}

void write_json_value(message_writer& to, const json_value& value);

void write_json_map(message_writer& to, std::uint32_t number, const json_value& object) {
  for (const auto member : object.as_object())
    to.nested(number, [&] {
      to.bytes(1, member.key);
      to.nested(2, [&] { write_json_value(to, json_value(member.value)); });
    });
}

/// A Value.
void write_json_value(message_writer& to, const json_value& value) {
  if (value.is_string()) return to.bytes(4, value.as_string());
  if (std::int64_t integer = 0; value.get_int64(integer)) return to.integer(3, static_cast<std::uint64_t>(integer));
  if (value.is_number()) return to.real(2, value.as_double());
  if (value.is_bool()) return to.integer(5, value.as_bool() ? 1 : 0);
  if (value.is_object()) return to.nested(6, [&] { write_json_map(to, 1, value); });
  if (!value.is_array()) return to.integer(1, 0);
  to.nested(7, [&] {
    for (const auto element : value.as_array()) to.nested(1, [&] { write_json_value(to, json_value(element)); });
  });
}

void write_order_value(message_writer& to, std::string_view number) {
  std::int64_t integer = 0;
  const auto [end, error] = std::from_chars(number.begin(), number.end(), integer);
  if (error == std::errc() && end == number.end()) return to.integer(1, static_cast<std::uint64_t>(integer));
  double real = 0;
  std::from_chars(number.begin(), number.end(), real);
  to.real(2, real);
}

void write_group_id(message_writer& to, const json_value& value) {
  if (std::uint64_t natural = 0; value.get_uint64(natural)) return to.integer(1, natural);
  if (std::int64_t integer = 0; value.get_int64(integer)) return to.integer(2, static_cast<std::uint64_t>(integer));
  if (value.is_string()) to.bytes(3, value.as_string());
}

/// A FacetValue, unless it is a number that has none.
void write_facet_value(message_writer& to, const json_value& value) {
  if (value.is_string()) to.nested(1, [&] { to.bytes(1, value.as_string()); });
  if (value.is_bool()) to.nested(1, [&] { to.integer(3, value.as_bool() ? 1 : 0); });
  if (std::int64_t integer = 0; value.get_int64(integer))
    to.nested(1, [&] { to.integer(2, static_cast<std::uint64_t>(integer)); });
}

/// A VectorOutput.
void write_vector_output(message_writer& to, const vector_view& vector, vector_fields fields) {
  const auto kind = vector.layout.kind;
  const std::size_t dimension = vector.layout.dimension;
  std::vector<float> scaled;
  const auto row_at = [&](std::size_t at) {
    const auto row = vector.values.subspan(at, dimension);
    return qdrant::is_shown_normalized(vector) ? rest::with_unit_length(row, scaled) : row;
  };
  const auto write_indices = [&] {
    for (const auto index : vector.indices) to.varint(index);
  };
  const auto write_values = [&] {
    if (kind == vector_kind::sparse) return to.floats(1, vector.values);
    for (std::size_t at = 0; at < vector.values.size(); at += dimension) to.floats(1, row_at(at));
  };
  if (kind == vector_kind::dense) {
    to.nested(101, write_values);
  } else if (kind == vector_kind::sparse) {
    to.nested(102, [&] {
      write_values();
      to.nested(2, write_indices);
    });
  } else {
    to.nested(103, [&] {
      for (std::size_t at = 0; at < vector.values.size(); at += dimension)
        to.nested(1, [&] { to.floats(1, row_at(at)); });
    });
  }
  if (fields == vector_fields::current) return;
  write_values();
  if (kind == vector_kind::sparse) to.nested(2, [&] { to.nested(1, write_indices); });
  if (kind == vector_kind::multi) to.integer(3, vector.values.size() / dimension);
}

http_response with_time(const http_request& request, std::string part, std::uint32_t number) {
  const auto seconds = static_cast<double>(system_clock().steady_us() - request.arrived_steady_us) / 1e6;
  message_writer(part).real(number, seconds);
  return {.content_type = message_content_type, .body = std::move(part)};
}

}  // namespace

json_value protobuf_results::parse(std::string_view json) {
  const auto parsed = parser_.parse(json);
  if (parsed) return *parsed;
  outcome_ = too_deep_for_grpc();
  return {};
}

void protobuf_results::write_payload(message_writer& to, std::string_view payload) {
  if (const auto object = parse(payload); object.is_object()) write_json_map(to, 2, object);
}

/// A VectorsOutput.
void protobuf_results::write_vectors(message_writer& to, const row_fields& row, const point_form& form) const {
  const auto shown = qdrant::shown_vectors(row, form.vectors, form.show);
  const auto fields = vector_fields_for(request_.header("user-agent").value_or(""));
  const auto write_entries = [&] {
    for (const auto& one : shown)
      to.nested(1, [&] {
        to.bytes(1, one.name);
        to.nested(2, [&] { write_vector_output(to, one, fields); });
      });
  };
  if (shown.size() == 1 && shown.front().name.empty())
    to.nested(1, [&] { write_vector_output(to, shown.front(), fields); });
  else
    to.nested(2, write_entries);
}

/// What a ScoredPoint and a RetrievedPoint share.
void protobuf_results::write_point(message_writer& to, const row_fields& row, const point_form& form,
                                   const std::optional<std::string>& order_value, bool scored) {
  const auto begin = to.size();
  write_point_id(to, row);
  if (form.show.payload.is_unchanged() && !row.payload.empty())
    write_payload(to, row.payload);
  else if (form.show.payload.any())
    write_payload(to, ops::select_payload(row.payload, form.show.payload));
  if (form.show.vector) to.nested(scored ? 6 : 4, [&] { write_vectors(to, row, form); });
  if (order_value) to.nested(scored ? 8 : 6, [&] { write_order_value(to, *order_value); });
  // A payload of small numbers takes several times the bytes of its JSON, for which the read has reserved.
  point_bytes_ += to.size() - begin;
  if (point_bytes_ > request_memory::free_bytes && outcome_) outcome_ = request_.memory->reserve_answer(point_bytes_);
}

void protobuf_results::write_hits(message_writer& to, std::uint32_t number, const ops::scored_points& points,
                                  const point_form& form) {
  for (const auto& one : points) {
    work_limit::check();
    if (!outcome_) break;
    to.nested(number, [&] {
      write_point(to, one.row, form, one.order_value, true);
      to.real(3, one.score);
      to.integer(5, one.row.seq.value);
    });
  }
}

result<std::string> protobuf_results::hits(const ops::scored_points& points, const point_form& form) {
  std::string part;
  part.reserve(ops::expected_bytes(points, form.show));
  part = extended(std::move(part), [&](message_writer& to) { write_hits(to, 1, points, form); });
  if (!outcome_) return outcome_.error();
  return part;
}

std::string protobuf_results::batch(std::span<const std::string> lists_of_hits) {
  return extended({}, [&](message_writer& to) {
    for (const auto& one : lists_of_hits) to.bytes(1, one);
  });
}

result<std::string> protobuf_results::lookup(const row_fields& row, const point_form& form) {
  auto part = extended({}, [&](message_writer& to) { write_point(to, row, form, std::nullopt, false); });
  if (!outcome_) return outcome_.error();
  return part;
}

result<std::string> protobuf_results::groups(const std::vector<ops::point_group>& found, const point_form& form) {
  auto part = extended({}, [&](message_writer& to) {
    const auto write_group = [&](const ops::point_group& group) {
      to.nested(1, [&] { write_group_id(to, parse(group.id)); });
      write_hits(to, 2, group.hits, form);
      if (!group.lookup.empty()) to.bytes(3, group.lookup);
    };
    to.nested(1, [&] {
      for (const auto& group : found) to.nested(1, [&] { write_group(group); });
    });
  });
  if (!outcome_) return outcome_.error();
  return part;
}

result<std::size_t> protobuf_results::add_record(std::string& list, const row_fields& row, const point_form& form,
                                                 const std::optional<std::string>& order_value) {
  // A page that was too large is begun again.
  point_bytes_ = list.size();
  outcome_ = {};
  list = extended(std::move(list), [&](message_writer& to) {
    to.nested(form_.kind == qdrant::read_kind::page ? 2 : 1, [&] { write_point(to, row, form, order_value, false); });
  });
  if (!outcome_) return outcome_.error();
  return list.size();
}

std::string protobuf_results::page(std::string list, const row_fields* next) {
  if (next == nullptr) return list;
  return extended(std::move(list), [next](message_writer& to) { write_point_id(to, *next); });
}

std::string protobuf_results::count(std::size_t points) {
  return extended({}, [points](message_writer& to) { to.nested(1, [&] { to.integer(1, points); }); });
}

result<std::string> protobuf_results::facet(const std::vector<facet_count>& values) {
  return extended({}, [&](message_writer& to) {
    for (const auto& one : values)
      to.nested(1, [&] {
        write_facet_value(to, parse(one.value));
        to.integer(2, one.points);
      });
  });
}

http_response protobuf_results::respond(const http_request& request, std::string whole) {
  return with_time(request, std::move(whole), form_.kind == qdrant::read_kind::page ? 3 : 2);
}

http_response written_response(const http_request& request, std::span<const std::uint64_t> operation_ids) {
  const bool waits = request.parameter("wait") == "true";
  auto part = extended({}, [&](message_writer& to) {
    for (const auto id : operation_ids)
      to.nested(1, [&] {
        to.integer(1, id);
        to.integer(2, waits ? 2 : 1);
      });
  });
  return with_time(request, std::move(part), 2);
}

}  // namespace waggle::grpc
