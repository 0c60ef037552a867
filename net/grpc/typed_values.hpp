#pragma once
// The values that reads and writes share, from the fields of a checked message. Each function may throw
// `needs_translation`. Pure; any thread.
#include <forward_list>

#include "net/grpc/message_fields.hpp"
#include "net/qdrant/points.hpp"

namespace waggle::grpc {

/// Parts of a request that are languages with one parser, which reads JSON: formulas, orders, geographic and datetime
/// conditions. Their values live as long as this object.
class json_parts {
 public:
  json_value parse(std::string_view json) { return expect(parsers_.emplace_front().parse(json)); }
  json_value translate(const field_value& part);

 private:
  std::forward_list<json_parser> parsers_;
};

point_id id_of(const field_value& id);
std::vector<std::string> ids_of(const field_value& list);
std::vector<payload_path> paths_of(const field_value& list);

/// A list of floats; with a SparseIndices, the values of a sparse vector.
named_vector flat_vector(const field_value& values, const field_value& indices);
/// The field `dense`, `sparse` or `multi_dense`.
named_vector chosen_vector(const field_value& choice);
/// A Vector, also in its deprecated form.
named_vector vector_of(const field_value& vector);

/// A map of Values, as it is stored.
std::string payload_of(const field_value& map);

/// Matches all if it is absent.
filter filter_of(const field_value& given, const filter_context& collection);

}  // namespace waggle::grpc
