#pragma once
// Reads the rows of one list of results. Those of paged segments are copies, so a long list is refused where the memory
// budget has no room for it. Those of mapped segments are verified, and damage is marked (ADR 0091). One thread.
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "storage/segment/payload_file.hpp"
#include "storage/shard/row_run.hpp"

namespace waggle {

class row_gatherer {
 public:
  /// Without `vectors`, those of paged segments stay unread until `read_vectors`.
  explicit row_gatherer(bool vectors = true) : parts_(vectors ? row_parts::all : row_parts::payload) {}

  // These may wait for the disk, within this thread's `work_limit`, and throw `work_refused`.
  row_fields read(const row_run& run, std::size_t number) {
    const auto* file = run.file();
    if (file == nullptr) return run.row(number);
    auto row = file->paged() != nullptr ? read_paged(*file, number) : read_mapped(*file, number);
    if (const auto* updates = run.updates()) updates->lay_over(file->row_in_file(number), row);
    return row;
  }
  /// Before `read`, in any order. All payloads are then on their way at once, from memory or from the disk.
  void expect(const row_run& run, std::size_t number);
  /// `row` is one of `file` whose vectors are unread.
  void add_vectors(const segment& file, row_fields& row);

 private:
  static row_fields read_mapped(const segment& file, std::size_t number);
  row_fields read_paged(const segment& file, std::size_t number);
  void count(const segment& file, std::uint64_t bytes);

  row_parts parts_;
  std::uint64_t copied_bytes_ = 0;
  bool requested_ = false;
  std::map<const segment*, std::vector<std::string_view>> expected_;
};

}  // namespace waggle
