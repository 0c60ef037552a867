#include "tools/wagglectl/import/overwrite_guard.hpp"

#include <algorithm>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {

void overwrite_guard::add(const import_record& record) {
  if (!record.generated_id || !total_.unchecked.empty()) return;
  pending_.push_back(record);
  pending_bytes_ +=
      record.text.size() + record.payload.size() + record.more.size() + record.vector.size() * sizeof(float);
}

outcome<std::vector<rejected_record>> overwrite_guard::check() {
  std::vector<rejected_record> rejected;
  if (pending_.empty()) return rejected;
  pending_bytes_ = 0;
  const auto records = std::exchange(pending_, {});
  auto overlap = target_.compare_batch(records, by_direction_);
  total_.unchecked = overlap.unchecked;
  if (overlap.different > 0 && overlap.different >= overlap.same)
    return command_failure(exit_code::conflict,
                           "The records have no ids, and their generated ids, such as " +
                               in_quotes(overlap.different_id) + ", belong to other points",
                           "add --id-prefix TEXT or --start-id N to keep those points, or --overwrite to replace them");
  total_.losing_fields += overlap.losing_fields;
  std::ranges::sort(overlap.different_records);
  for (const auto index : overlap.different_records) {
    const import_record& record = records[index];
    rejected.push_back({record.position,
                        "its generated id " + in_quotes(record.id) +
                            " belongs to a point with another text or vector; keep both with --id-prefix, or replace "
                            "that with --overwrite",
                        record.file});
  }
  return rejected;
}

std::vector<std::string> overwrite_guard::warnings() const {
  std::vector<std::string> all;
  if (total_.losing_fields > 0)
    all.push_back("generated ids replace points with payload fields that the records lack: " +
                  std::to_string(total_.losing_fields));
  if (!total_.unchecked.empty())
    all.push_back("not all generated ids could be compared with the collection's points: " + total_.unchecked);
  return all;
}

}  // namespace waggle::ctl
