#include "storage/apply/settings_changes.hpp"

#include "storage/apply/collection_record.hpp"

namespace waggle {

change_vectors_op vector_declarations(const vector_schema& copy, const vector_schema& source) {
  change_vectors_op change{source.named, {}, source.default_optional};
  for (const auto& space : source.named)
    if (const auto* known = copy.find(space.name); known != nullptr && known->layout != space.layout)
      change.dropped.push_back(space.name);
  return change;
}

std::vector<operation> settings_changes(const collection_record& copy, const collection_record& source) {
  const auto &has = copy.config, &wants = source.config;
  std::vector<operation> ops;
  if (has.description != wants.description || has.replication_factor != wants.replication_factor)
    ops.emplace_back(update_collection_op{wants.description, std::nullopt, wants.replication_factor});
  if (has.hnsw != wants.hnsw) ops.emplace_back(set_index_op{wants.hnsw});
  if (has.quantization != wants.quantization) ops.emplace_back(set_encoding_op{wants.quantization});
  if (has.vectors != wants.vectors) ops.emplace_back(vector_declarations(has.vectors, wants.vectors));
  if (copy.notes != source.notes) ops.emplace_back(set_notes_op{source.notes, copy.notes});
  if (copy.ttl_seconds != source.ttl_seconds) ops.emplace_back(set_ttl_op{source.ttl_seconds});
  return ops;
}

std::vector<operation> surplus_vectors(const vector_schema& copy, const vector_schema& source) {
  change_vectors_op surplus;
  for (const auto& space : copy.named)
    if (source.find(space.name) == nullptr) surplus.dropped.push_back(space.name);
  std::vector<operation> ops;
  if (!surplus.dropped.empty()) ops.emplace_back(std::move(surplus));
  return ops;
}

}  // namespace waggle
