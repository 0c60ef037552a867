#include "storage/graph/property_codec.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <climits>
#include <cmath>
#include <cstring>
#include <limits>
#include <vector>

#include "base/names.hpp"
#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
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
  w.begin_object().member(tag, encode_packed(bytes)).end_object();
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
  const auto bytes = decode_packed(text);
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

std::optional<double> read_float(const json_value& json) {
  const auto digits = json["float"].is_string() ? json["float"].as_string() : "";
  double number = 0;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number);
  return error == std::errc{} && end == digits.end() ? std::optional(number) : std::nullopt;
}

std::optional<gq::value> read_point(const json_value& json) {
  std::vector<double> coordinates;
  for (const auto element : json["point"].as_array())
    coordinates.push_back(read_float(json_value(element)).value_or(std::numeric_limits<double>::quiet_NaN()));
  std::int64_t srid = 0;
  if (!json["srid"].get_int64(srid)) return std::nullopt;
  return gq::value::of(gq::spatial_point(srid, coordinates));
}

std::optional<gq::value> read_scalar(const json_value& json) {
  if (json.is_string()) return gq::value::string(std::string(json.as_string()));
  if (json.is_bool()) return gq::value::boolean(json.as_bool());
  if (std::int64_t integer = 0; json.get_int64(integer)) return gq::value::integer(integer);
  if (const auto number = read_float(json)) return gq::value::floating(*number);
  if (json["point"].is_array()) return read_point(json);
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

std::string encode_packed(std::string_view bytes) {
  if (bytes.size() > INT_MAX / 2)
    gq::fail(gq::errors::too_large, "A property of {} bytes cannot be stored", bytes.size());
  std::string text(4 * (bytes.size() / 3 + 1) + 1, '\0');
  const auto length =
      EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                      reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
  text.resize(static_cast<std::size_t>(length));
  while (text.ends_with('=')) text.pop_back();
  for (char& c : text) c = c == '+' ? '-' : c == '/' ? '_' : c;
  return text;
}

std::optional<std::string> decode_packed(std::string_view text) {
  if (text.size() % 4 == 1 || text.size() > INT_MAX / 2) return std::nullopt;
  // OpenSSL has the other alphabet, needs padding, and skips blanks at both ends.
  std::string padded(text);
  for (char& c : padded) c = c == '-' ? '+' : c == '_' ? '/' : c <= '/' || c == '=' ? '!' : c;
  padded.append((4 - text.size() % 4) % 4, 'A');
  std::string bytes(padded.size() / 4 * 3, '\0');
  if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(padded.data()), static_cast<int>(padded.size())) < 0)
    return std::nullopt;
  bytes.resize(text.size() * 3 / 4);
  return bytes;
}

std::string stamp_text(std::uint64_t stamp) { return fmt::format("{:016x}", stamp); }

std::optional<gq::embedding::layout> read_embedding_reference(const json_value& json) {
  if (!json.is_object() || !json["embedding"].is_string()) return std::nullopt;
  const auto digits = json["embedding"].as_string();
  std::uint64_t stamp = 0, size = 0, bits = 0;
  if (std::from_chars(digits.begin(), digits.end(), stamp, 16).ec != std::errc{} || stamp_text(stamp) != digits ||
      !json["size"].get_uint64(size) || size == 0 || size > gq::limits::vector_dimensions ||
      !json["bits"].get_uint64(bits) || (bits != 32 && bits != 64))
    return std::nullopt;
  return gq::embedding::layout{stamp, static_cast<std::uint32_t>(size), bits == 32};
}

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
    case gq::value_type::point:
      w.begin_object().member("srid", content.as_point().system().srid).key("point").begin_array();
      for (const auto coordinate : content.as_point().coordinates()) write_float(w, coordinate);
      w.end_array().end_object();
      break;
    case gq::value_type::bytes:
      w.begin_object().member("bytes", encode_packed(content.as_string())).end_object();
      break;
    case gq::value_type::embedding: {
      const auto& shape = content.as_embedding().shape;
      w.begin_object().member("embedding", stamp_text(shape.stamp)).member("size", shape.size);
      w.member("bits", shape.is_single ? 32 : 64).end_object();
      break;
    }
    default: write_temporal(w, content.as_temporal());
  }
}

std::optional<gq::value> read_property(const json_value& json) {
  if (json.is_object()) {
    if (const auto packed = json["float32s"]; packed.is_string()) return read_packed<float>(packed.as_string());
    if (const auto packed = json["bytes"]; packed.is_string()) {
      auto bytes = decode_packed(packed.as_string());
      return bytes ? std::optional(gq::value::bytes(std::move(*bytes))) : std::nullopt;
    }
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
