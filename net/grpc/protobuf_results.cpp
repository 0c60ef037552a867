// The field numbers are those of *_messages.cpp. A test holds these messages, and the sizes, against the translation.
#include "net/grpc/protobuf_results.hpp"

#include <charconv>
#include <cmath>

#include "actors/operations/query_run.hpp"
#include "base/clock.hpp"
#include "base/float_text.hpp"
#include "base/work_limit.hpp"
#include "net/grpc/json_sink.hpp"

namespace waggle::grpc {
namespace {

// ---- a part: protobuf fields, followed by their size as JSON

std::string_view fields_in(std::string_view part) { return part.substr(0, part.size() - sizeof(std::size_t)); }

std::size_t json_bytes_of(std::string_view part) {
  std::size_t bytes = 0;
  if (!part.empty()) std::memcpy(&bytes, part.data() + fields_in(part).size(), sizeof bytes);
  return bytes;
}

/// `write(message_writer&)` returns how much the JSON grows. `part` may be empty.
template <class Write>
std::string extended(std::string part, Write write) {
  auto bytes = json_bytes_of(part);
  part.resize(fields_in(part).size());
  {
    message_writer to(part);
    bytes += write(to);
  }
  part.append(reinterpret_cast<const char*>(&bytes), sizeof bytes);
  return part;
}

// ---- sizes as JSON

consteval std::size_t bytes_in(std::string_view json) { return json.size(); }

/// Brackets and commas.
std::size_t list_bytes(std::size_t elements) { return std::max<std::size_t>(elements, 1) + 1; }

template <class Number>
std::size_t digits_of(Number value) {
  std::array<char, 32> text;
  return static_cast<std::size_t>(std::to_chars(text.begin(), text.end(), value).ptr - text.begin());
}

std::size_t digits_of(float value) {
  std::array<char, float_text_max> text;
  return std::isfinite(value) ? static_cast<std::size_t>(write_float(text.data(), value) - text.data())
                              : bytes_in("null");
}

// ---- messages

/// A PointId.
std::size_t write_point_id(message_writer& to, const row_fields& row) {
  std::uint64_t number = 0;
  if (row.integer_id) std::from_chars(row.id.begin(), row.id.end(), number);
  to.nested(1, [&] { row.integer_id ? to.integer(1, number) : to.bytes(2, row.id); });
  return row.integer_id ? row.id.size() : json_string_bytes(row.id);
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

http_response with_time(const http_request& request, std::string part, std::uint32_t number, std::size_t& json_bytes) {
  const auto seconds = static_cast<double>(system_clock().steady_us() - request.arrived_steady_us) / 1e6;
  json_bytes = json_bytes_of(part) + bytes_in(R"({"result":,"status":"ok","time":})") + digits_of(seconds);
  part.resize(fields_in(part).size());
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

std::size_t protobuf_results::write_payload(message_writer& to, std::string_view payload) {
  if (const auto object = parse(payload); object.is_object()) write_json_map(to, 2, object);
  return bytes_in(R"(,"payload":)") + payload.size();
}

/// A VectorsOutput.
std::size_t protobuf_results::write_vectors(message_writer& to, const row_fields& row, const point_form& form) {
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
  scratch_.clear();
  json_writer measured(scratch_);
  qdrant::write_vectors(measured, shown);
  return bytes_in(R"(,"vector":)") + scratch_.size();
}

/// What a ScoredPoint and a RetrievedPoint share.
std::size_t protobuf_results::write_point(message_writer& to, const row_fields& row, const point_form& form,
                                          const std::optional<std::string>& order_value, bool scored) {
  const auto begin = to.size();
  auto bytes = bytes_in(R"({"id":})") + write_point_id(to, row);
  if (form.show.payload.is_unchanged() && !row.payload.empty())
    bytes += write_payload(to, row.payload);
  else if (form.show.payload.any())
    bytes += write_payload(to, ops::select_payload(row.payload, form.show.payload));
  if (form.show.vector) to.nested(scored ? 6 : 4, [&] { bytes += write_vectors(to, row, form); });
  if (order_value) {
    to.nested(scored ? 8 : 6, [&] { write_order_value(to, *order_value); });
    bytes += bytes_in(R"(,"order_value":)") + order_value->size();
  }
  // A payload of small numbers takes several times the bytes of its JSON, for which the read has reserved.
  point_bytes_ += to.size() - begin;
  if (point_bytes_ > request_memory::free_bytes && outcome_) outcome_ = request_.memory->reserve_answer(point_bytes_);
  return bytes;
}

std::size_t protobuf_results::write_hits(message_writer& to, std::uint32_t number, const ops::scored_points& points,
                                         const point_form& form) {
  auto bytes = list_bytes(points.size());
  for (const auto& one : points) {
    work_limit::check();
    if (!outcome_) break;
    to.nested(number, [&] {
      bytes += write_point(to, one.row, form, one.order_value, true);
      to.real(3, one.score);
      to.integer(5, one.row.seq.value);
    });
    bytes += bytes_in(R"(,"version":,"score":)") + digits_of(one.row.seq.value) + digits_of(one.score);
  }
  return bytes;
}

result<std::string> protobuf_results::hits(const ops::scored_points& points, const point_form& form) {
  std::string part;
  part.reserve(ops::expected_bytes(points, form.show));
  const auto around = form_.query == qdrant::query_form::query ? bytes_in(R"({"points":})") : 0;
  part = extended(std::move(part), [&](message_writer& to) { return around + write_hits(to, 1, points, form); });
  if (!outcome_) return outcome_.error();
  return part;
}

std::string protobuf_results::batch(std::span<const std::string> lists_of_hits) {
  return extended({}, [&](message_writer& to) {
    auto bytes = list_bytes(lists_of_hits.size());
    for (const auto& one : lists_of_hits) {
      to.bytes(1, fields_in(one));
      bytes += json_bytes_of(one);
    }
    return bytes;
  });
}

result<std::string> protobuf_results::lookup(const row_fields& row, const point_form& form) {
  auto part = extended({}, [&](message_writer& to) { return write_point(to, row, form, std::nullopt, false); });
  if (!outcome_) return outcome_.error();
  return part;
}

result<std::string> protobuf_results::groups(const std::vector<ops::point_group>& found, const point_form& form) {
  auto part = extended({}, [&](message_writer& to) {
    auto bytes = bytes_in(R"({"groups":})") + list_bytes(found.size());
    const auto write_group = [&](const ops::point_group& group) {
      to.nested(1, [&] { write_group_id(to, parse(group.id)); });
      bytes += bytes_in(R"({"id":,"hits":})") + group.id.size() + write_hits(to, 2, group.hits, form);
      if (group.lookup.empty()) return;
      to.bytes(3, fields_in(group.lookup));
      bytes += bytes_in(R"(,"lookup":)") + json_bytes_of(group.lookup);
    };
    to.nested(1, [&] {
      for (const auto& group : found) to.nested(1, [&] { write_group(group); });
    });
    return bytes;
  });
  if (!outcome_) return outcome_.error();
  return part;
}

result<std::size_t> protobuf_results::add_record(std::string& list, const row_fields& row, const point_form& form,
                                                 const std::optional<std::string>& order_value) {
  // A page that was too large is begun again.
  point_bytes_ = list.size();
  outcome_ = {};
  std::size_t bytes = list.empty() ? 0 : 1;
  list = extended(std::move(list), [&](message_writer& to) {
    to.nested(form_.kind == qdrant::read_kind::page ? 2 : 1,
              [&] { bytes += write_point(to, row, form, order_value, false); });
    return bytes;
  });
  if (!outcome_) return outcome_.error();
  return json_bytes_of(list);
}

std::string protobuf_results::records(std::string list) {
  return extended(std::move(list), [](message_writer&) { return bytes_in("[]"); });
}

std::string protobuf_results::page(std::string list, const row_fields* next) {
  return extended(std::move(list), [next](message_writer& to) {
    return bytes_in(R"({"points":[],"next_page_offset":})") +
           (next != nullptr ? write_point_id(to, *next) : bytes_in("null"));
  });
}

std::string protobuf_results::count(std::size_t points) {
  return extended({}, [points](message_writer& to) {
    to.nested(1, [&] { to.integer(1, points); });
    return bytes_in(R"({"count":})") + digits_of(points);
  });
}

result<std::string> protobuf_results::facet(const std::vector<facet_count>& values) {
  return extended({}, [&](message_writer& to) {
    auto bytes = bytes_in(R"({"hits":})") + list_bytes(values.size());
    for (const auto& one : values) {
      to.nested(1, [&] {
        write_facet_value(to, parse(one.value));
        to.integer(2, one.points);
      });
      bytes += bytes_in(R"({"value":,"count":})") + one.value.size() + digits_of(one.points);
    }
    return bytes;
  });
}

http_response protobuf_results::respond(const http_request& request, std::string whole) {
  return with_time(request, std::move(whole), form_.kind == qdrant::read_kind::page ? 3 : 2, json_bytes_);
}

http_response written_response(const http_request& request, std::span<const std::uint64_t> operation_ids, bool batch,
                               std::size_t& json_bytes) {
  const bool waits = request.parameter("wait") == "true";
  const std::string_view status = waits ? "completed" : "acknowledged";
  auto part = extended({}, [&](message_writer& to) {
    auto bytes = batch ? list_bytes(operation_ids.size()) : 0;
    for (const auto id : operation_ids) {
      to.nested(1, [&] {
        to.integer(1, id);
        to.integer(2, waits ? 2 : 1);
      });
      bytes += bytes_in(R"({"operation_id":,"status":""})") + digits_of(id) + status.size();
    }
    return bytes;
  });
  return with_time(request, std::move(part), 2, json_bytes);
}

}  // namespace waggle::grpc
