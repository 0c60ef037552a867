#include "tools/wagglectl/import/overwrite_guard.hpp"

#include <algorithm>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {

void overwrite_guard::add(const import_record& record) {
  if (!total_.unchecked.empty()) return;
  pending_.push_back(record);
  pending_bytes_ +=
      record.text.size() + record.payload.size() + record.more.size() + record.vector.size() * sizeof(float);
}

outcome<std::vector<rejected_record>> overwrite_guard::check() {
  std::vector<rejected_record> rejected;
  if (pending_.empty()) return rejected;
  pending_bytes_ = 0;
  std::vector<import_record> records, with_own_ids;
  for (auto& record : std::exchange(pending_, {}))
    (record.generated_id ? records : with_own_ids).push_back(std::move(record));
  const auto replaced = target_.compare(with_own_ids, by_direction_);
  if (total_.different == 0) total_.different_id = replaced.different_id;
  total_.different += replaced.different;
  auto overlap = target_.compare(records, by_direction_);
  total_.unchecked = overlap.unchecked.empty() ? replaced.unchecked : overlap.unchecked;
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
  if (total_.different > 0)
    all.push_back("records replace points that have another text or vector: " + std::to_string(total_.different) +
                  ", such as " + in_quotes(total_.different_id) +
                  "; if these are not their new versions, --id-prefix keeps them apart");
  if (total_.losing_fields > 0)
    all.push_back("generated ids replace points with payload fields that the records lack: " +
                  std::to_string(total_.losing_fields));
  if (!total_.unchecked.empty())
    all.push_back("not all records could be compared with the collection's points: " + total_.unchecked);
  return all;
}

}  // namespace waggle::ctl
