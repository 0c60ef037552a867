#pragma once
// SHA-256 of a secret that comes again and again. Each thread remembers the last digests by the secrets' SipHash-2-4 of 128 bits, under a random
// key of its own, and of the secrets no more than seven bytes of the last. In crypto.cpp. Any thread.
#include <array>
#include <cstdint>
#include <string_view>

namespace waggle {

/// As `sha256`; where the processor has no instructions for that, in a fraction of its time.
std::array<std::uint8_t, 32> key_digest(std::string_view secret);

}  // namespace waggle
