#pragma once
// SipHash-2-4 with a zero key: a stable hash that other systems specify, and no secret one. Pure; any thread.
#include <cstdint>
#include <string_view>

namespace waggle {

std::uint64_t unkeyed_siphash(std::string_view bytes);

}  // namespace waggle
