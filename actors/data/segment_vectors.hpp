#pragma once
// Finds a stored point's vectors in its shard's segment files, also after a merge has moved them.
#include <filesystem>
#include <memory>

#include "storage/kv/damage_registry.hpp"
#include "storage/kv/vector_source.hpp"
#include "storage/types.hpp"

namespace waggle {

std::shared_ptr<const vector_source> make_segment_vectors(std::filesystem::path data_dir);

/// The shard whose link the store has had to read around; none for any other report.
std::optional<shard_key> shard_with_broken_link(const damage_report& report);
/// The shard's segment files may then hold the only copy of its vectors.
bool has_broken_link(const damage_registry& damage, const shard_key& shard);

}  // namespace waggle
