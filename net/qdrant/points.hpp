#pragma once
// Points as Qdrant's clients read and write them: ids in the type last written, vectors of unit length where the measure is cosine,
// under the collection's name for them if it has one. Pure; any thread.
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/document.hpp"
#include "actors/operations/query.hpp"
#include "base/text_out.hpp"
#include "storage/json/decoder.hpp"
#include "storage/segment/row_source.hpp"

namespace waggle::qdrant {

using namespace ops;  // the query model is that of the operations

/// A bool, a list of keys, {include} or {exclude}.
payload_selection read_payload_selection(rest::decoder& fields, bool otherwise);
selection read_selection(rest::decoder& fields, const vector_catalog& vectors, bool with_payload);

/// A vector of any kind, alone or as {"name": vector}.
result<named_vector> read_vector(const json_value& json, std::string_view field);

/// The `vector` of the `number`-th point that is written: an object by name, or the vector without a name alone.
/// Texts in the place of vectors go to `documents`, and are refused if that is null.
result<void> read_point_vectors(const json_value& json, std::size_t number, const vector_catalog& vectors, point& into,
                                std::vector<point_document>* documents = nullptr);

/// {points: […]} or {batch: {ids, vectors, payloads?}}, validated as a whole.
result<std::vector<point>> read_points(json_value root, const vector_catalog& vectors, std::size_t payload_bytes_max,
                                       std::vector<point_document>* documents = nullptr);

/// Fits it to the vector of its name.
result<void> add_vector(named_vector v, std::string_view field, const vector_catalog& vectors, point& into);

std::vector<vector_view> shown_vectors(const row_fields& row, const vector_catalog& vectors, const selection& show);
inline bool is_shown_normalized(const vector_view& v) { return v.layout.measure == metric::cosine && v.layout.stored_as != datatype::uint8; }
void write_vectors(json_writer& w, std::span<const vector_view> shown);
void write_id(json_writer& w, std::string_view id, bool integer);
/// Writes `payload` and `vector`, as far as they are asked for, into the open object.
void write_parts(json_writer& w, const row_fields& row, const vector_catalog& vectors, const selection& show);
/// The member `limit`, as it is to run (`limit_to_run`).
std::size_t read_limit(rest::decoder& d);

}  // namespace waggle::qdrant
