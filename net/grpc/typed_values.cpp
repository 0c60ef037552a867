#include "net/grpc/typed_values.hpp"

#include <bit>
#include <cstring>

#include "base/limits.hpp"
#include "net/grpc/request_decoder.hpp"

namespace waggle::grpc {
namespace {

/// In blocks and without branches, so that the compiler vectorizes it.
bool are_finite(std::span<const float> values) {
  constexpr std::uint32_t exponent = 0x7f800000, lowest_bit = 0x00800000;
  constexpr std::size_t block = 32;
  std::uint32_t carried = 0;  // only the greatest exponent carries into the sign
  const auto add = [&carried](float value) {
    carried |= (std::bit_cast<std::uint32_t>(value) & exponent) + lowest_bit;
  };
  for (; values.size() >= block; values = values.subspan(block))
    for (std::size_t i = 0; i < block; ++i) add(values[i]);
  std::ranges::for_each(values, add);
  return carried >> 31 == 0;
}

void gather_floats(const field_value& list, std::vector<float>& out) {
  const auto before = out.size();
  list.each_run([&out](const wire_field& run) {
    if (run.type == wire_type::fixed32) out.push_back(std::bit_cast<float>(static_cast<std::uint32_t>(run.bits)));
    const auto at = out.size(), count = run.bytes.size() / sizeof(float);
    expect(at + count <= limits::multivector_floats_max);
    out.resize(at + count);
    if (count != 0) std::memcpy(&out[at], run.bytes.data(), count * sizeof(float));
  });
  expect(are_finite(std::span(out).subspan(before)));
}

named_vector dense_vector(const field_value& values) {
  named_vector made;
  gather_floats(values, made.values);
  expect(!made.values.empty());
  made.layout.dimension = static_cast<std::uint32_t>(made.values.size());
  return made;
}

named_vector sorted_sparse_vector(const field_value& values, const field_value& indices) {
  named_vector made;
  made.layout.kind = vector_kind::sparse;
  gather_floats(values, made.values);
  expect(made.values.size() <= limits::sparse_entries_max);
  std::vector<std::pair<std::uint32_t, float>> entries;
  entries.reserve(made.values.size());
  indices.each_integer([&](std::uint64_t index) {
    expect(entries.size() < made.values.size());
    entries.emplace_back(static_cast<std::uint32_t>(index), made.values[entries.size()]);
  });
  expect(entries.size() == made.values.size());
  std::ranges::sort(entries);
  made.indices.resize(entries.size());
  for (std::size_t i = 0; i < entries.size(); ++i) std::tie(made.indices[i], made.values[i]) = entries[i];
  expect(std::ranges::adjacent_find(made.indices) == made.indices.end());
  return made;
}

named_vector multivector(const field_value& rows) {
  named_vector made;
  made.layout.kind = vector_kind::multi;
  rows.each([&made](const field_value& row) {
    const auto before = made.values.size();
    gather_floats(row.only(), made.values);
    if (before == 0) made.layout.dimension = static_cast<std::uint32_t>(made.values.size());
    expect(made.layout.dimension != 0 && made.values.size() - before == made.layout.dimension);
  });
  expect(!made.values.empty());
  return made;
}

class payload_printer {
 public:
  explicit payload_printer(std::string& out) : json_(&out) {}

  void print_object(const field_value& map) {
    const auto outer_keys = keys_.size();
    json_.begin_object();
    map.each_entry([this](std::string_view key, const field_value& value) {
      keys_.push_back(key);
      json_.key(key);
      print_value(value.only());
    });
    json_.end_object();
    const auto own_keys = std::span(keys_).subspan(outer_keys);
    std::ranges::sort(own_keys);
    expect(std::ranges::adjacent_find(own_keys) == own_keys.end());
    keys_.resize(outer_keys);
  }

 private:
  void print_value(const field_value& kind) {
    switch (kind ? kind.definition->type : scalar::null) {
      case scalar::null: return json_.raw("null");
      case scalar::text: return json_.text(kind.bytes);
      case scalar::int64: return json_.number(static_cast<std::int64_t>(kind.bits));
      case scalar::float64: return json_.number(std::bit_cast<double>(kind.bits));
      case scalar::boolean: return json_.raw(kind.bits != 0 ? "true" : "false");
      default: break;
    }
    if (kind.is("struct_value")) return print_object(kind.only());
    expect(kind.is("list_value"));
    json_.begin_array();
    kind.only().each([this](const field_value& element) { print_value(element.only()); });
    json_.end_array();
  }

  json_sink json_;
  std::vector<std::string_view> keys_;  ///< of the open objects
};

}  // namespace

json_value json_parts::translate(const field_value& part) {
  return parse(translate_part(*part.definition->nested, part.bytes));
}

point_id id_of(const field_value& id) {
  const auto choice = id.only();
  if (choice.is("num")) return point_id::from_integer(choice.bits);
  expect(choice.is("uuid"));
  return expect(point_id::parse(choice.bytes));
}

std::vector<std::string> ids_of(const field_value& list) {
  std::vector<std::string> ids;
  ids.reserve(list.size());
  list.each([&ids](const field_value& one) { ids.push_back(id_of(one).str()); });
  return ids;
}

std::vector<payload_path> paths_of(const field_value& list) {
  expect(list.size() <= ops::listed_keys_max);
  std::vector<payload_path> paths;
  list.each([&paths](const field_value& one) { paths.push_back(expect(payload_path::parse(one.bytes, "key"))); });
  return paths;
}

named_vector flat_vector(const field_value& values, const field_value& indices) {
  return indices ? sorted_sparse_vector(values, indices.only()) : dense_vector(values);
}

named_vector chosen_vector(const field_value& choice) {
  if (choice.is("dense")) return dense_vector(choice.only());
  if (choice.is("multi_dense")) return multivector(choice.only());
  expect(choice.is("sparse"));
  named_vector made;
  choice.read([&made](message_fields& m) { made = sorted_sparse_vector(m.take("values"), m.take("indices")); });
  return made;
}

named_vector vector_of(const field_value& vector) {
  named_vector made;
  vector.read([&made](message_fields& m) {
    const auto data = m.take("data");
    if (!data) {
      made = chosen_vector(m.take_any());
      return;
    }
    const auto indices = m.take("indices"), rows = m.take("vectors_count");
    m.finish();  // beside a newer field, these have not been checked
    made = flat_vector(data, indices);
    if (!rows) return;
    made.layout.kind = vector_kind::multi;
    made.layout.dimension = static_cast<std::uint32_t>(made.values.size() / rows.bits);
  });
  return made;
}

std::string payload_of(const field_value& map) {
  std::string text;
  payload_printer(text).print_object(map);
  return text;
}

}  // namespace waggle::grpc
