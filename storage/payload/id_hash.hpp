#pragma once
// The hash by which a `slice` condition divides the ids. Pure; any thread.
#include <cstdint>
#include <string_view>

namespace waggle {

/// SipHash-2-4 with a zero key, as Qdrant specifies it: of an integer's 8 little-endian bytes, or of a UUID's 16 bytes.
/// Any other id is hashed as its text.
std::uint64_t slice_hash(std::string_view id);

}  // namespace waggle
