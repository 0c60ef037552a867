#include "storage/vector_codec.hpp"

#include <bit>
#include <cmath>
#include <functional>

#include "base/limits.hpp"

namespace waggle::vector_codec {
namespace {

// IEEE 754 binary16. Its exponent's bias is 112 less than that of binary32, and it has 13 fewer bits of fraction.
constexpr std::uint32_t bias_difference = 112U << 23;
constexpr std::uint32_t half_sign = 0x8000, least_normal_half = 0x400;

std::uint16_t half_bits(float value) {
  const std::uint32_t sign = std::signbit(value) ? half_sign : 0;
  const float magnitude = std::min(std::abs(value), float16_max);
  if (magnitude < 0x1p-14F)
    return static_cast<std::uint16_t>(sign | static_cast<std::uint32_t>(std::nearbyint(magnitude * 0x1p24F)));
  const auto bits = std::bit_cast<std::uint32_t>(magnitude) - bias_difference;
  return static_cast<std::uint16_t>(sign | (bits + 0xfff + (bits >> 13 & 1)) >> 13);  // ties go to even
}

float half_value(std::uint16_t half) {
  const std::uint32_t rest = half & (half_sign - 1);
  const float magnitude = rest < least_normal_half ? static_cast<float>(rest) * 0x1p-24F
                                                   : std::bit_cast<float>((rest << 13) + bias_difference);
  return (half & half_sign) != 0 ? -magnitude : magnitude;
}

std::uint8_t byte_of(float value) { return static_cast<std::uint8_t>(std::clamp(value, 0.0F, 255.0F)); }

template <class Enum>
Enum read_enum(byte_reader& r, Enum last) {
  const auto number = r.fixed<std::uint8_t>();
  if (number > static_cast<std::uint8_t>(last)) r.fail();
  return r.ok() ? static_cast<Enum>(number) : last;
}

std::string read_vector_name(byte_reader& r) {
  const auto name = r.text();
  if (name.size() > limits::vector_name_bytes_max) r.fail();
  return std::string(name);
}

template <class Named>
void check_name_order(byte_reader& r, const std::vector<Named>& list) {
  if (list.size() > 1 && list[list.size() - 2].name >= list.back().name) r.fail();
}

}  // namespace

void round_to(datatype type, std::span<float> values) {
  if (type == datatype::float16)
    for (float& v : values) v = half_value(half_bits(v));
  if (type == datatype::uint8)
    for (float& v : values) v = byte_of(v);
}

void write_values(byte_writer& w, datatype type, std::span<const float> values) {
  if (type == datatype::float32) return w.floats(values);
  w.varint(values.size());
  for (const float v : values) {
    if (type == datatype::float16) {
      w.fixed(half_bits(v));
    } else {
      w.fixed(byte_of(v));
    }
  }
}

std::vector<float> read_values(byte_reader& r, datatype type) {
  std::vector<float> values;
  if (type == datatype::float32) {
    r.floats(values);
    if (!std::all_of(values.begin(), values.end(), [](float v) { return std::isfinite(v); })) r.fail();
    return values;
  }
  const auto count = r.varint();
  if (count > r.left() / width_of(type)) r.fail();
  values.resize(r.ok() ? count : 0);
  for (float& v : values) {
    v = type == datatype::float16 ? half_value(r.fixed<std::uint16_t>()) : static_cast<float>(r.fixed<std::uint8_t>());
    if (std::abs(v) > float16_max) r.fail();  // the bits of an infinity or a NaN
  }
  return values;
}

datatype read_datatype(byte_reader& r) { return read_enum(r, datatype::uint8); }

void write_layout(byte_writer& w, const vector_layout& layout) {
  w.fixed(static_cast<std::uint8_t>(layout.kind));
  w.fixed(static_cast<std::uint8_t>(layout.measure));
  w.fixed(static_cast<std::uint8_t>(layout.stored_as));
  w.varint(layout.dimension);
}

vector_layout read_layout(byte_reader& r) {
  vector_layout layout;
  layout.kind = read_enum(r, vector_kind::multi);
  layout.measure = read_enum(r, metric::manhattan);
  layout.stored_as = read_datatype(r);
  const auto dimension = r.varint();
  layout.dimension = static_cast<std::uint32_t>(dimension);
  const bool sparse = layout.kind == vector_kind::sparse;
  if (dimension > limits::dimension_max || sparse != (dimension == 0)) r.fail();
  if (sparse && (layout.measure != metric::dot || layout.stored_as != datatype::float32)) r.fail();
  return layout;
}

bool is_well_formed(const vector_view& v) {
  const auto count = v.values.size();
  const std::size_t dimension = v.layout.dimension;
  if (v.layout.kind == vector_kind::sparse)
    return v.indices.size() == count &&
           std::adjacent_find(v.indices.begin(), v.indices.end(), std::greater_equal<>()) == v.indices.end();
  if (!v.indices.empty() || dimension == 0 || count == 0) return false;
  return v.layout.kind == vector_kind::dense ? count == dimension : count % dimension == 0;
}

void write_named(byte_writer& w, const point_vectors& vectors, bool numbers) {
  const auto all = vectors.named();
  w.varint(all.size());
  for (const auto& one : all) {
    w.text(one.name);
    write_layout(w, one.layout);
    if (!numbers) continue;
    write_values(w, one.layout.stored_as, one.values);
    for (const auto index : one.indices) w.fixed(index);
  }
}

std::vector<named_vector> read_named(byte_reader& r, bool numbers) {
  std::vector<named_vector> all;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    auto& one = all.emplace_back();
    one.name = read_vector_name(r);
    one.layout = read_layout(r);
    check_name_order(r, all);
    if (!numbers) continue;
    one.values = read_values(r, one.layout.stored_as);
    if (one.layout.kind == vector_kind::sparse) one.indices.resize(one.values.size());
    for (auto& index : one.indices) index = r.fixed<std::uint32_t>();
    if (!is_well_formed(vector_view::of(one))) r.fail();
  }
  return all;
}

void write_space(byte_writer& w, const vector_space& space) {
  w.text(space.name);
  write_layout(w, space.layout);
  for (const auto n : {space.hnsw.m, space.hnsw.ef_construction, space.hnsw.ef_search}) w.varint(n);
  w.text(space.quantization);
  w.fixed(static_cast<std::uint8_t>(space.idf));
}

vector_space read_space(byte_reader& r) {
  vector_space space;
  space.name = read_vector_name(r);
  space.layout = read_layout(r);
  for (auto* n : {&space.hnsw.m, &space.hnsw.ef_construction, &space.hnsw.ef_search})
    *n = static_cast<std::uint32_t>(r.varint());
  space.quantization = r.text();
  space.idf = r.fixed<std::uint8_t>() != 0;
  return space;
}

void write_schema(byte_writer& w, const vector_schema& schema) {
  w.fixed(static_cast<std::uint8_t>(schema.default_stored_as));
  w.fixed(static_cast<std::uint8_t>(schema.default_optional));
  w.varint(schema.named.size());
  for (const auto& space : schema.named) write_space(w, space);
}

vector_schema read_schema(byte_reader& r) {
  vector_schema schema;
  schema.default_stored_as = read_datatype(r);
  schema.default_optional = r.fixed<std::uint8_t>() != 0;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    schema.named.push_back(read_space(r));
    check_name_order(r, schema.named);
  }
  return schema;
}

}  // namespace waggle::vector_codec
