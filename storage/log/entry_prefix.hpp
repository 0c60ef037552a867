#pragma once
// What a log entry has before its owner: the sizes of its embedded texts and the retention of its request id. Any
// thread.
#include <cstdint>
#include <optional>

#include "base/codec.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

/// Returns the entry's version, which the upgrade gate decides.
std::uint8_t encode_entry_prefix(byte_writer& out, const log_entry& entry);
/// Returns the version of the body that follows, or none for bad bytes.
std::optional<std::uint8_t> decode_entry_prefix(byte_reader& in, log_entry& entry, std::uint8_t version);

}  // namespace waggle
