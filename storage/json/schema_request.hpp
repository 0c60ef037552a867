#pragma once
// A collection's vector schema as JSON, on the native routes and in backups. Pure; any thread.
#include "base/json.hpp"
#include "base/text_out.hpp"
#include "storage/json/json_members.hpp"
#include "storage/log/collection_config.hpp"

namespace waggle::rest {

std::string_view name_of(datatype type);
/// Absent: float32.
result<datatype> read_datatype(const json_value& json, std::string_view field);

/// The empty name is for a multivector of a collection without a default vector.
result<void> check_space(const vector_space& space, const collection_config& of, std::string_view field);
/// Codes keep the order of Euclidean distances and of products, but not of Manhattan distances.
result<void> check_quantization(metric measure, std::string_view quantization);

/// One member of `named_vectors`. What it leaves out of the index is as for the collection `of`.
result<vector_space> read_named_space(std::string_view name, const json_value& json, const collection_config& of);

/// Reads `named_vectors`, `datatype` and `optional_vector` into `config.vectors`.
result<void> read_vector_schema(const json_members& root, collection_config& config);
/// The same members, if the collection has any of this.
void write_vector_schema(json_writer& w, const collection_config& config);

}  // namespace waggle::rest
