#include "storage/shard/duplicate_scan.hpp"

namespace waggle {

std::size_t duplicate_scan::offer_groups(const duplicate_rows& duplicates) const {
  for (const auto& rows : duplicates.groups()) {
    float distance = 0;
    distances_to(part.rows().stretch_at(0).block, query, rows.data(), 1, &distance);
    if (!hits.wants(distance)) continue;
    // The rows are in the order of their ids, so only the first matches can be hits.
    for (std::size_t i = 0, offered = 0; i < rows.size() && offered < limit; ++i) {
      if (!part.visible(rows[i]) || !accept(part, rows[i])) continue;
      hits.offer(part_number, rows[i], distance);
      ++offered;
    }
  }
  return duplicates.groups().size();
}

std::size_t duplicate_scan::offer_all(const duplicate_rows& duplicates) const {
  const auto& rows = *duplicates.few_others();
  std::vector<float> distances(rows.size());
  distances_to(part.rows().stretch_at(0).block, query, rows.data(), rows.size(), distances.data());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (hits.wants(distances[i]) && part.visible(rows[i]) && accept(part, rows[i]))
      hits.offer(part_number, rows[i], distances[i]);
  }
  return rows.size() + offer_groups(duplicates);
}

}  // namespace waggle
