#include "storage/apply/vector_rules.hpp"

#include "storage/log/operation.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {

const vector_space* space_for(const vector_schema& schema, const named_vector& v) {
  const auto* space = schema.find(v.name);
  const bool fits =
      space != nullptr && space->layout.kind == v.layout.kind && space->layout.dimension == v.layout.dimension;
  return fits ? space : nullptr;
}

}  // namespace

bool holds_default_vector_of(const collection_config& config, const point& p) {
  return p.vector.empty() ? config.may_lack_default_vector() : p.vector.size() == config.dimension;
}

bool holds_vectors_of(const collection_config& config, const point& p) {
  return holds_default_vector_of(config, p) &&
         std::ranges::all_of(p.named, [&](const named_vector& v) { return space_for(config.vectors, v) != nullptr; });
}

bool would_round(const collection_config& config, const point& p) {
  const auto rounds = [](datatype type, const std::vector<float>& values) {
    if (type == datatype::float32) return false;
    auto stored = values;
    vector_codec::round_to(type, stored);
    return stored != values;
  };
  return rounds(config.vectors.default_stored_as, p.vector) || std::ranges::any_of(p.named, [&](const named_vector& v) {
           const auto* space = space_for(config.vectors, v);
           return space != nullptr && rounds(space->layout.stored_as, v.values);
         });
}

bool named_vectors_fit(const point& p) {
  std::size_t numbers = 0;
  for (const auto& v : p.named) numbers += v.values.size() + v.indices.size();
  return numbers <= limits::multivector_floats_max;
}

void adopt_layouts(const vector_schema& schema, std::vector<named_vector>& incoming) {
  for (auto& v : incoming)
    if (const auto* space = space_for(schema, v)) {
      v.layout = space->layout;
      vector_codec::round_to(v.layout.stored_as, v.values);
    }
}

void drop_undeclared(const vector_schema& schema, point& p) {
  std::erase_if(p.named, [&](const named_vector& v) {
    const auto* space = schema.find(v.name);
    return space == nullptr || space->layout != v.layout;
  });
}

result<void> change_schema(vector_schema& schema, const change_vectors_op& op) {
  schema.default_optional = schema.default_optional || op.default_optional;
  std::erase_if(schema.named,
                [&](const vector_space& space) { return std::ranges::count(op.dropped, space.name) != 0; });
  for (const auto& space : op.declared) {
    if (const auto* known = schema.find(space.name); known != nullptr && known->layout != space.layout)
      return failure(ec::conflict, "Vector '" + space.name + "' exists with another type, dimension or metric");
    put_by_name(schema.named, space);
  }
  // All replicas must refuse the same entries, so this limit is part of the log's format.
  if (schema.named.size() <= limits::named_vectors_max) return {};
  return failure(ec::validation_error, "A collection has at most 256 named vectors");
}

}  // namespace waggle
