#include "part_store.hpp"

namespace waggle::sim::manifests {

column part_store::rows_of(const part& wanted) const {
  const auto stored = files.find(wanted);
  if (stored != files.end() && checksum_of(stored->second.rows) == wanted.checksum) return stored->second.rows;
  const auto how = pending.find(wanted);
  if (how == pending.end()) return {};
  auto rows = how->second.records;
  for (const auto& input : how->second.inputs) rows.merge(rows_of(input));
  for (const auto row : how->second.deletes) rows.erase(row);
  return rows;
}

std::optional<column> part_store::whole(const part& wanted) const {
  auto rows = rows_of(wanted);
  return checksum_of(rows) == wanted.checksum ? std::optional(std::move(rows)) : std::nullopt;
}

bool part_store::has_synced(const part& one) const {
  const auto found = files.find(one);
  return found != files.end() && found->second.synced;
}

std::set<part> part_store::needed_for(const std::set<part>& named) const {
  std::set<part> needed;
  for (std::vector<part> next(named.begin(), named.end()); !next.empty();) {
    const auto one = next.back();
    next.pop_back();
    const auto how = pending.find(one);
    if (needed.insert(one).second && how != pending.end() && !has_synced(one))
      next.insert(next.end(), how->second.inputs.begin(), how->second.inputs.end());
  }
  return needed;
}

std::pair<column, column> part_store::scan(const shard& from) const {
  auto vectors = from.tail_vectors, payloads = from.tail_payloads;
  for (const auto& one : from.segments) {
    vectors.merge(rows_of(one.vectors));
    payloads.insert(one.updates.begin(), one.updates.end());
    payloads.merge(rows_of(one.payloads));
    for (const auto row : one.deletes) {
      vectors.erase(row);
      payloads.erase(row);
    }
  }
  return {std::move(vectors), std::move(payloads)};
}

points part_store::read_by_id(const shard& from) const {
  auto [vectors, payloads] = scan(from);
  points found;
  for (const auto& [id, record] : from.ids) {
    const point one{record.version, vectors[record.row], payloads[record.row]};
    if (checksum_of(record.row, one.vector) == record.vector_checksum &&
        checksum_of(record.row, one.payload) == record.payload_checksum)
      found[id] = one;
  }
  return found;
}

}  // namespace waggle::sim::manifests
