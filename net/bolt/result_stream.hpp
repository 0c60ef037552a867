#pragma once
// The PackStream response of a Cypher route, whose rows become RECORD messages without being decoded. Owned by a
// session; its thread.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "net/bolt/wire.hpp"

namespace waggle {
class request_memory;
}  // namespace waggle

namespace waggle::bolt {

/// What the response says before its rows. The views live as long as their stream.
struct result_summary {
  std::string_view packed_columns;
  std::string_view type;
  std::string_view transaction_id;
  std::string_view packed_profile;  ///< empty without PROFILE
  std::int64_t execution_ms = 0;
  /// Bolt's map of the counters that are not zero; empty if all are.
  std::string packed_counters;
};

class result_stream {
 public:
  /// About so many bytes of rows are passed in one call.
  static constexpr std::size_t slice_bytes = 64 * 1024;

  /// Throws `malformed`. `memory` is the reservation that covers `body`.
  result_stream(std::int64_t qid, std::string body, std::shared_ptr<request_memory> memory);
  result_stream(const result_stream&) = delete;
  result_stream& operator=(const result_stream&) = delete;

  /// Appends a slice of the next `rows` to `out`, or drops it if that is null, and counts `rows` down. A slice can end
  /// inside a row. True if it was the last.
  bool pass(std::int64_t& rows, std::string* out);
  bool has_rows() const { return rows_left_ > 0; }

  std::int64_t qid() const { return qid_; }
  const result_summary& summary() const { return summary_; }
  const request_memory* memory() const { return memory_.get(); }

 private:
  std::int64_t qid_;
  std::shared_ptr<request_memory> memory_;
  const std::string body_;
  wire_reader rows_;
  result_summary summary_;
  std::int64_t rows_left_ = 0;
  std::string_view scanned_;  ///< of the present row, and not yet passed
  bool row_begun_ = false, scanned_to_end_ = false;
};

}  // namespace waggle::bolt
