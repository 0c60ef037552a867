#pragma once
// Named vectors as JSON: an array of numbers, an array of such arrays, or {indices, values}. Pure; any thread.
#include "base/json.hpp"
#include "base/text_out.hpp"
#include "storage/point_vectors.hpp"

namespace waggle::rest {

/// The kind and the dimension are those of the JSON. It has no name yet.
result<named_vector> read_vector_value(const json_value& json, std::string_view field);

/// An object of them, by name. With `erased`, null is allowed and its name goes there.
result<std::vector<named_vector>> read_named_vectors(const json_value& object, std::string_view field,
                                                     std::vector<std::string>* erased = nullptr);

/// Gives `v` the space's name and layout, or says why it cannot be stored there. A dense vector serves as a
/// multivector.
result<void> fit_vector(const vector_space& space, named_vector& v, std::string_view field);

/// The same for each, by its name.
result<void> fit_named_vectors(const vector_schema& schema, std::vector<named_vector>& named);

/// float16 has no room for large numbers.
result<void> check_range(datatype type, std::span<const float> values, std::string_view field);

/// `known`: the names that there are. Qdrant's clients look for the first words of the reason.
failure unknown_vector(std::string_view field, std::string_view asked, const std::vector<std::string_view>& known);
failure unknown_vector(std::string_view field, std::string_view asked, const vector_schema& schema);
inline constexpr std::string_view unknown_vector_words = "Not existing vector name error: ";

/// With `unit_length`, each dense vector is scaled to length 1, unless it has that already.
void write_vector_value(json_writer& w, const vector_view& v, bool unit_length = false);

/// The member `named_vectors`, if there are any. With a schema, only those that it declares.
void write_named_vectors(json_writer& w, const point_vectors& vectors, const vector_schema* schema);
/// `values` themselves if they have that length or none, and else `scaled`.
std::span<const float> with_unit_length(std::span<const float> values, std::vector<float>& scaled);

}  // namespace waggle::rest
