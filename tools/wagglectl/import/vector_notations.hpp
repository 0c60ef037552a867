#pragma once
// Vectors as other databases write them: in base64, sparse, or as the rows of a multivector. Pure; any thread.
// A failure's message completes "its vector …".
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.hpp"

namespace waggle {
class json_value;
}

namespace waggle::ctl {

/// Indices from 0, with their values.
using sparse_entries = std::vector<std::pair<std::uint32_t, float>>;

/// Whether the text has only the digits of base64, and enough of them for two floats.
bool looks_like_base64(std::string_view text);
/// False unless the bytes are float32 of the magnitudes that embeddings have, which those of other types are not.
bool read_base64_floats(std::string_view text, std::vector<float>& out);
/// What parse_vector_text() takes, or base64.
result<void> read_vector_text(std::string_view text, std::vector<float>& out);
/// A list of numbers, a matrix of one row, a text, or an object with the keys 0, 1, 2 and so on.
result<void> read_dense_vector(const json_value& value, std::vector<float>& out);
/// Appends the JSON of a list of dense vectors, and gives their dimension.
result<std::size_t> append_multivector(std::string& out, const json_value& value);

/// pgvector's `{1:0.5,3:2}/5`.
bool looks_like_sparsevec(std::string_view text);
/// `{"indices": […], "values": […]}`, `{"7": 0.5}`, `[[7, 0.5]]` or a sparsevec, whose indices count from 1.
result<void> read_sparse_entries(const json_value& value, sparse_entries& out);
/// Sorts the entries, and checks what the node would.
result<void> settle_sparse_entries(sparse_entries& entries);
/// Whether sorted entries have the indices 0, 1, 2 and so on, as when JavaScript writes a Float32Array.
bool has_every_index(const sparse_entries& entries);
void append_sparse_entries(std::string& out, const sparse_entries& entries);

}  // namespace waggle::ctl
