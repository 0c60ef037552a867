#pragma once
// An intent is a write's audit record without its outcome, stored with the write itself (ADR 0088). After a crash it
// stands in for a record that did not reach the log. Any thread.
#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/error.hpp"
#include "storage/audit/audit_chain.hpp"

namespace waggle {

/// Owns nothing.
struct audit_intent {
  audit_record record;  ///< of a request, with `intent` set
  // The log's end when the intent was made. The request's own record can only follow it.
  std::string_view file;
  std::uint64_t offset = 0;
};

void encode_audit_intent(std::string& out, const audit_intent& intent);
/// Consecutive intents, which point into `bytes`. Their records have status 0 and result `unknown`. CORRUPT_DATA.
result<std::vector<audit_intent>> decode_audit_intents(std::string_view bytes);

/// The intent numbers in the log from the earliest of these intents on. It syncs the files that it reads. IO_ERROR.
result<std::unordered_set<std::uint64_t>> find_recorded_intents(const std::filesystem::path& directory,
                                                                std::span<const audit_intent> intents);

}  // namespace waggle
