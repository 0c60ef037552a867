#include "storage/graph/property_codec.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>
#include <limits>

#include "base/crypto.hpp"
#include "base/names.hpp"
#include "graph_query/error.hpp"
#include "graph_query/temporal/iso8601.hpp"

namespace waggle {
namespace {

namespace gq = graph_query;
static_assert(std::endian::native == std::endian::little, "packed floats are copied as they are in memory");

constexpr std::size_t packed_floats_min = 8;
constexpr std::array<std::pair<std::string_view, gq::value_type>, 5> temporal_tags{{
    {"date", gq::value_type::date},
    {"local_time", gq::value_type::local_time},
    {"time", gq::value_type::time},
    {"local_datetime", gq::value_type::local_datetime},
    {"datetime", gq::value_type::datetime},
}};

void write_float(json_writer& w, double number) {
  std::array<char, 32> text{};
  const auto* end = std::to_chars(text.begin(), text.end(), number).ptr;
  w.begin_object().member("float", std::string_view(text.data(), end)).end_object();
}

/// The zone's name stands apart from the text, so that new rules for the zone change no stored instant.
void write_temporal(json_writer& w, gq::temporal t) {
  const auto zone = std::exchange(t.zone.name, {});
  const auto text = gq::format_iso(t, gq::time_style::full);
  const auto again = gq::parse_temporal(text, t.type);
  if (again.day != t.day || again.nanos != t.nanos || again.zone.offset_seconds != t.zone.offset_seconds ||
      !is_utf8(zone))
    gq::fail(gq::errors::invalid_property, "The temporal value {} cannot be stored", text);
  w.begin_object().member(std::ranges::find(temporal_tags, t.type, [](auto tag) { return tag.second; })->first, text);
  if (!zone.empty()) w.member("zone", zone);
  w.end_object();
}

template <class Float>
void write_packed(json_writer& w, std::string_view tag, const gq::value_list& items) {
  std::string bytes(items.size() * sizeof(Float), '\0');
  for (std::size_t i = 0; i < items.size(); ++i) {
    const auto number = static_cast<Float>(items[i].as_number());
    std::memcpy(&bytes[i * sizeof number], &number, sizeof number);
  }
  w.begin_object().member(tag, base64url_encode(bytes)).end_object();
}

void write_list(json_writer& w, const gq::value_list& items) {
  const auto is_float = [](const gq::value& item) { return item.is(gq::value_type::floating); };
  const auto is_single = [](const gq::value& item) {
    const auto number = item.as_number();
    return std::abs(number) <= std::numeric_limits<float>::max() && static_cast<float>(number) == number;
  };
  if (items.size() < packed_floats_min || !std::ranges::all_of(items, is_float)) {
    w.begin_array();
    for (const auto& item : items) write_property(w, item);
    w.end_array();
  } else if (std::ranges::all_of(items, is_single)) {
    write_packed<float>(w, "float32s", items);
  } else {
    write_packed<double>(w, "float64s", items);
  }
}

template <class Float>
std::optional<gq::value> read_packed(std::string_view text) {
  const auto bytes = base64url_decode(text);
  if (!bytes || bytes->size() % sizeof(Float) != 0) return std::nullopt;
  gq::value_list items;
  items.reserve(bytes->size() / sizeof(Float));
  for (std::size_t at = 0; at < bytes->size(); at += sizeof(Float)) {
    Float number = 0;
    std::memcpy(&number, &(*bytes)[at], sizeof number);
    items.push_back(gq::value::floating(number));
  }
  return gq::value::list(std::move(items));
}

std::optional<gq::value> read_duration(const json_value& json) {
  std::array<std::int64_t, 4> parts{};
  if (json.size() != parts.size()) return std::nullopt;
  std::size_t i = 0;
  for (const auto part : json.as_array())
    if (!json_value(part).get_int64(parts.at(i++))) return std::nullopt;
  if (parts[3] < 0 || parts[3] >= gq::nanos_per_second) return std::nullopt;
  return gq::value::of(gq::duration{parts[0], parts[1], parts[2], static_cast<std::int32_t>(parts[3])});
}

std::optional<gq::value> read_scalar(const json_value& json) {
  if (json.is_string()) return gq::value::string(std::string(json.as_string()));
  if (json.is_bool()) return gq::value::boolean(json.as_bool());
  if (std::int64_t integer = 0; json.get_int64(integer)) return gq::value::integer(integer);
  if (const auto text = json["float"]; text.is_string()) {
    double number = 0;
    const auto digits = text.as_string();
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number);
    if (error != std::errc{} || end != digits.end()) return std::nullopt;
    return gq::value::floating(number);
  }
  if (const auto parts = json["duration"]; parts.is_array()) return read_duration(parts);
  for (const auto& [tag, type] : temporal_tags) {
    if (!json[tag].is_string()) continue;
    auto t = gq::parse_temporal(json[tag].as_string(), type);
    if (type == gq::value_type::datetime && json["zone"].is_string()) t.zone.name = json["zone"].as_string();
    return gq::value::of(std::move(t));
  }
  return std::nullopt;
}

}  // namespace

void write_property(json_writer& w, const gq::value& content) {
  switch (content.type()) {
    case gq::value_type::boolean: w.value(content.as_boolean()); break;
    case gq::value_type::integer: w.value(content.as_integer()); break;
    case gq::value_type::floating: write_float(w, content.as_number()); break;
    case gq::value_type::string: w.value(content.as_string()); break;
    case gq::value_type::list: write_list(w, content.as_list()); break;
    case gq::value_type::duration: {
      const auto& d = content.as_duration();
      w.begin_object().key("duration").begin_array().value(d.months).value(d.days).value(d.seconds).value(d.nanos);
      w.end_array().end_object();
      break;
    }
    default: write_temporal(w, content.as_temporal());
  }
}

std::optional<gq::value> read_property(const json_value& json) {
  if (json.is_object()) {
    if (const auto packed = json["float32s"]; packed.is_string()) return read_packed<float>(packed.as_string());
    if (const auto packed = json["float64s"]; packed.is_string()) return read_packed<double>(packed.as_string());
  }
  if (!json.is_array()) return read_scalar(json);
  gq::value_list items;
  items.reserve(json.size());
  for (const auto element : json.as_array()) {
    auto item = read_scalar(json_value(element));
    if (!item) return std::nullopt;
    items.push_back(std::move(*item));
  }
  return gq::value::list(std::move(items));
}

}  // namespace waggle
