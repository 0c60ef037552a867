#pragma once
// One tenant's requests in the current month. Pure; one thread at a time.
#include <cstdint>
#include <optional>

namespace waggle {

struct month_count {
  std::uint32_t month = 0;  ///< 202611; 0: unknown
  std::uint64_t requests = 0;
};

class month_quota {
 public:
  /// Whether the count is current. A new `leadership` means that other nodes may have counted meanwhile.
  bool knows(std::uint32_t month, std::uint64_t leadership) const {
    return count_.month == month && leadership_ == leadership;
  }
  /// Continues from the account, and from the requests that are counted but not yet written to it.
  void load(std::uint32_t month, std::uint64_t leadership, const month_count& written, std::uint64_t unwritten) {
    const bool new_month = count_.month != 0 && count_.month != month;
    count_ = {month, (written.month == month ? written.requests : 0) + (new_month ? 0 : unwritten)};
    leadership_ = leadership;
  }
  /// Counts a request unless `limit` is reached. A limit needs a current count.
  bool admit(std::uint32_t month, std::optional<std::uint64_t> limit) {
    if (limit && count_.requests >= *limit) return false;
    if (count_.month == month) ++count_.requests;
    return true;
  }
  std::uint64_t used() const { return count_.requests; }

 private:
  month_count count_;
  std::uint64_t leadership_ = 0;
};

}  // namespace waggle
