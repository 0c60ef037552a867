#pragma once
// Records that wait for their lines, with copies of their texts. Every request adds one, so that takes no allocation of its own, and
// whatever else a line needs is left to the log's thread. One thread at a time.
#include <memory>
#include <memory_resource>
#include <span>
#include <vector>

#include "storage/audit/audit_chain.hpp"

namespace waggle {

class audit_batch {
 public:
  void add(const audit_record& record);
  void clear();
  /// Valid until the next change.
  std::span<const audit_record> all() const { return records_; }
  std::size_t size() const { return records_.size(); }
  bool empty() const { return records_.empty(); }

 private:
  /// Each `std::string_view` is of a copy afterwards.
  template <class... Texts>
  void keep(Texts&... texts);

  std::vector<audit_record> records_;
  // Used again after `clear`: new memory costs a page fault every 40 records.
  static constexpr std::size_t first_bytes = 512 * 1024;
  std::unique_ptr<char[]> first_ = std::make_unique_for_overwrite<char[]>(first_bytes);
  std::unique_ptr<std::pmr::monotonic_buffer_resource> texts_ = std::make_unique<std::pmr::monotonic_buffer_resource>(first_.get(), first_bytes);
};

}  // namespace waggle
