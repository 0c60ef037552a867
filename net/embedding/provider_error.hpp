#pragma once
// A provider's error response: whether another attempt can help, and what of it may be logged. Pure; any thread.
#include <span>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

bool is_transient_refusal(int status, std::string_view body);

/// Tells clients not to retry a failure that only an operator can fix.
failure as_permanent(failure why);

/// The code and message in `body`, with "***" for whatever could be a tenant's text or the key. Providers quote input
/// cut, escaped or tokenized, so searching for it is not enough: only words from a fixed list are kept, and the small
/// numbers that follow them, and even those not where they repeat `query` or `texts`.
std::string loggable_reason(std::string_view body, std::string_view api_key, std::string_view query,
                            std::span<const std::string> texts);

}  // namespace waggle
