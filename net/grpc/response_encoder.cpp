#include "net/grpc/response_encoder.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <string_view>

#include "base/datetime.hpp"
#include "net/grpc/protobuf.hpp"

namespace waggle::grpc {
namespace {

json_value member_at(json_value json, std::string_view path) {
  for (auto dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.')) {
    json = json[path.substr(0, dot)];
    path.remove_prefix(dot + 1);
  }
  return json[path];
}

/// The number of its values if it has none like this.
std::size_t enum_number(const enumeration& choices, const json_value& json) {
  if (!json.is_string()) return choices.values.size();
  const auto found =
      std::ranges::find_if(choices.values, [&](const auto& one) { return one.json == json.as_string(); });
  return static_cast<std::size_t>(found - choices.values.begin());
}

/// The JSON has the shortest text of a float. Of all floats, only this one's is rounded wrongly by way of a double.
float float_of(const json_value& json) {
  constexpr double exception = 7.038531e-26;
  const double value = json.as_double();
  return std::abs(value) == exception ? std::copysign(7.038531e-26F, static_cast<float>(value))
                                      : static_cast<float>(value);
}

bool fits_field(const field& f, const json_value& json);

bool fits_message(const message& type, const json_value& json) {
  if (type.custom == custom_form::timestamp) return json.is_string() && parse_instant(json.as_string());
  if (type.custom != custom_form::none && json.is_string()) return true;
  if (type.fields.empty() && !type.when_empty.empty()) return json.to_text() == type.when_empty;
  if (type.bare)
    return std::ranges::any_of(type.fields,
                               [&](const field& f) { return f.place == placement::value && fits_field(f, json); });
  return json.is_object() &&
         std::ranges::all_of(type.fields, [&](const field& f) { return !f.required || fits_field(f, json[f.member]); });
}

bool fits_element(const field& f, const json_value& json) {
  std::uint64_t natural = 0;
  std::int64_t integer = 0;
  switch (f.type) {
    case scalar::boolean: return json.is_bool();
    case scalar::int32:
    case scalar::int64: return json.get_int64(integer);
    case scalar::uint32: return json.get_uint64(natural) && natural <= std::numeric_limits<std::uint32_t>::max();
    case scalar::uint64: return json.get_uint64(natural);
    case scalar::float32:
    case scalar::float64: return json.is_number();
    case scalar::text: return json.is_string();
    case scalar::enumeration: return enum_number(*f.choices, json) < f.choices->values.size();
    case scalar::null: return json.is_null();
    case scalar::message: return fits_message(*f.nested, json);
  }
  return false;
}

/// A list is judged by its first element.
bool fits_field(const field& f, const json_value& json) {
  if (f.count == cardinality::map) return json.is_object();
  if (f.count != cardinality::repeated) return fits_element(f, json);
  if (!json.is_array()) return false;
  const auto list = json.as_array();
  return list.begin() == list.end() || fits_element(f, json_value(*list.begin()));
}

/// Of any integer type, as its varint.
std::uint64_t integer_bits(const json_value& json) {
  std::uint64_t natural = 0;
  std::int64_t integer = 0;
  return json.get_int64(integer) ? static_cast<std::uint64_t>(integer) : json.get_uint64(natural) ? natural : 0;
}

void write_text(wire_writer& to, std::uint32_t number, std::string_view text) {
  to.add_string(number, text.begin(), text.size());
}

class response_encoder {
 public:
  response_encoder(const std::string& out, vector_fields fields) : out_(out), fields_(fields) {}

  void write_message(wire_writer& to, const message& type, const json_value& json) {
    if (type.custom != custom_form::none && json.is_string()) return write_custom(to, type.custom, json.as_string());
    if (fields_ == vector_fields::also_deprecated && type.name == "VectorOutput") write_flat_vector(to, type, json);
    for (const auto& f : type.fields) {
      if (type.tagged) {
        if (json["type"].is_string() && json["type"].as_string() == f.member) return write_one(to, f, json);
      } else if (f.place == placement::value) {
        if (fits_field(f, json)) return write_field(to, f, json);
      } else if (f.place == placement::member) {
        if (const auto member = member_at(json, f.member); f.always || (!member.missing() && fits_field(f, member)))
          write_field(to, f, member);
      }
    }
  }

 private:
  void write_flat_vector(wire_writer& to, const message& type, const json_value& json) {
    const auto &data = type.fields[0], &indices = type.fields[1], &rows = type.fields[2];
    if (json.is_object()) {
      write_field(to, data, json["values"]);
      write_field(to, indices, json["indices"]);
    } else if (fits_field(data, json)) {
      write_field(to, data, json);
    } else {
      for (const auto row : json.as_array()) write_field(to, data, json_value(row));
      to.add_uint64(rows.number, json.size());
    }
  }

  /// The messages for which JSON has a string.
  static void write_custom(wire_writer& to, custom_form form, std::string_view text) {
    if (form == custom_form::stopwords) {
      write_text(to, 1, text);  // one language
    } else if (form == custom_form::optimizer_status) {
      to.add_bool(1, text == "ok");
    } else if (const auto at = parse_instant(text)) {
      to.add_int64(1, at->unix_seconds);
      to.add_int64(2, at->nanoseconds);
    }
  }

  void write_field(wire_writer& to, const field& f, const json_value& json) {
    if (f.count == cardinality::map) return write_map(to, f, json);
    if (f.count != cardinality::repeated) return write_one(to, f, json);
    const auto list = json.as_array();
    if (f.type == scalar::float32) {
      packed_float_writer packed(to, f.number);
      for (const auto element : list) packed.add_element(float_of(json_value(element)));
    } else if (f.type == scalar::uint32 || f.type == scalar::uint64) {
      packed_varint_writer packed(to, f.number);
      for (const auto element : list) packed.add_element(integer_bits(json_value(element)));
    } else {
      for (const auto element : list) write_one(to, f, json_value(element));
    }
  }

  /// The values of every map are messages.
  void write_map(wire_writer& to, const field& f, const json_value& json) {
    for (const auto member : json.as_object()) {
      wire_writer entry(to, f.number);
      write_text(entry, 1, member.key);
      write_nested(entry, 2, *f.nested, json_value(member.value));
    }
  }

  void write_nested(wire_writer& to, std::uint32_t number, const message& type, const json_value& json) {
    const auto before = out_.size();
    {
      wire_writer nested(to, number);
      write_message(nested, type, json);
    }
    // The writer takes an empty message back, but one that is there means something else than none.
    if (out_.size() == before) to.add_message(number, "", 0);
  }

  void write_one(wire_writer& to, const field& f, const json_value& json) {
    switch (f.type) {
      case scalar::boolean: return to.add_bool(f.number, json.as_bool());
      case scalar::int32:
      case scalar::int64:
      case scalar::uint32:
      case scalar::uint64:
      case scalar::null: return to.add_uint64(f.number, integer_bits(json));
      case scalar::float32: return to.add_float(f.number, float_of(json));
      case scalar::float64: return to.add_double(f.number, json.as_double());
      case scalar::text: return write_text(to, f.number, json.as_string());
      case scalar::enumeration: return to.add_uint64(f.number, enum_number(*f.choices, json));
      case scalar::message: return write_nested(to, f.number, *f.nested, json);
    }
  }

  const std::string& out_;
  vector_fields fields_;
};

}  // namespace

vector_fields vector_fields_for(std::string_view user_agent) {
  constexpr std::string_view before_minor = "-client/1.";
  constexpr unsigned current_since = 16;
  // Clients before 1.13 leave the header to their gRPC library.
  unsigned minor = user_agent.starts_with("grpc-") ? 0 : current_since;
  if (const auto at = user_agent.find(before_minor); at != std::string_view::npos)
    std::from_chars(user_agent.begin() + at + before_minor.size(), user_agent.end(), minor);
  return minor < current_since ? vector_fields::also_deprecated : vector_fields::current;
}

failure too_deep_for_grpc() {
  return failure(ec::not_implemented, "The response holds a payload that is nested too deeply for gRPC; use REST");
}

std::string encode_response(const message& type, const json_value& json, vector_fields fields) {
  std::string out;
  wire_writer writer(out);
  response_encoder(out, fields).write_message(writer, type, json);
  return out;
}

}  // namespace waggle::grpc
