#pragma once
// The bytes of named vectors and of their declarations (docs/internals/formats/vectors.md), shared by the log, the
// store, segment files, backups and questions to shards. Pure; any thread. Bad bytes fail the reader.
#include <span>

#include "base/codec.hpp"
#include "storage/point_vectors.hpp"

namespace waggle::vector_codec {

inline constexpr float float16_max = 65504;

/// To what the type stores: the nearest float16, or for uint8 the integer part. Both saturate.
void round_to(datatype type, std::span<float> values);

void write_values(byte_writer& w, datatype type, std::span<const float> values);
/// They are finite.
std::vector<float> read_values(byte_reader& r, datatype type);
datatype read_datatype(byte_reader& r);

void write_layout(byte_writer& w, const vector_layout& layout);
vector_layout read_layout(byte_reader& r);

/// Without `numbers`, only which vectors there are.
void write_named(byte_writer& w, const point_vectors& vectors, bool numbers = true);
inline void write_named(byte_writer& w, std::span<const named_vector> named) { write_named(w, {false, named}); }
std::vector<named_vector> read_named(byte_reader& r, bool numbers = true);
/// Whether the counts fit the layout, and indices ascend.
bool is_well_formed(const vector_view& v);

void write_space(byte_writer& w, const vector_space& space);
vector_space read_space(byte_reader& r);
void write_schema(byte_writer& w, const vector_schema& schema);
vector_schema read_schema(byte_reader& r);

}  // namespace waggle::vector_codec
