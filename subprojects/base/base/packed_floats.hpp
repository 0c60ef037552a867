#pragma once
// A vector in JSON without decimal text: `["f32:…"]`, where … is the little-endian floats in base64 without padding.
// It carries the vectors of gRPC calls to their routes, also on another node (ADR 0075). Pure; any thread.
#include <string>
#include <string_view>
#include <vector>

namespace waggle {

/// Appends the JSON string, with its quotes. `bytes`: a whole number of floats.
void append_packed_floats(std::string& out, std::string_view bytes);

/// `text`: the value of such a string. False if it is none; the floats may be infinite or NaN.
bool read_packed_floats(std::string_view text, std::vector<float>& out);

}  // namespace waggle
