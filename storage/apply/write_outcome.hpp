#pragma once
// The result of a write. Pure values; any thread. Their stored form is in records.hpp.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/apply/quota_refusal.hpp"

namespace waggle {

/// One point's outcome inside a write.
struct item_outcome {
  ec code = ec::ok;
  seq_no seq;  ///< the version it has now
  bool created = false;
};

/// What a log entry did. The same request id gets the same outcome again, from the dedup window.
struct write_outcome {
  log_index index;
  ec code = ec::ok;  ///< not ok: nothing was written
  failure_reason reason = failure_reason::none;
  std::string message;
  std::uint64_t inserted = 0;
  std::uint64_t updated = 0;
  std::uint64_t deleted = 0;
  std::uint64_t bytes_added = 0;  ///< logical bytes by which points grew; an overwrite counts its difference
  std::uint64_t bytes_freed = 0;
  std::vector<item_outcome> items;
  std::vector<std::string> ids;  ///< ids of the points written; kept only for writes with a request id
  std::optional<collection_record> collection;
  bool repeated = false;               ///< answered from the dedup window
  std::optional<quota_refusal> quota;  ///< with ec::quota_exceeded; never remembered
};

inline write_outcome refused_entry(ec code, std::string message, failure_reason reason = failure_reason::none) {
  write_outcome out;
  out.code = code;
  out.reason = reason;
  out.message = std::move(message);
  return out;
}
inline write_outcome refused_entry(ec code, failure_reason reason) {
  return refused_entry(code, std::string(sentence_of(reason)), reason);
}

}  // namespace waggle
