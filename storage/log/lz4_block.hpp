#pragma once
// Bytes as one LZ4 block behind their size. Pure; any thread.
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

/// With an `acceleration` above 1 it looks for fewer matches: faster, and larger.
std::string pack_lz4(std::string_view bytes, int acceleration = 1);
/// CORRUPT_DATA for what is no such block, or is larger than `bytes_max` unpacked.
result<std::string> unpack_lz4(std::string_view packed, std::size_t bytes_max);

}  // namespace waggle
