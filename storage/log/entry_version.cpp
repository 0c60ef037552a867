#include "storage/log/entry_version.hpp"

#include <algorithm>

#include "storage/log/entry_codec.hpp"

namespace waggle {

bool needs_entry_version_5(const operation& op) {
  const auto any_named = [](const std::vector<point>& points) {
    return std::any_of(points.begin(), points.end(), [](const point& p) { return !p.named.empty(); });
  };
  if (const auto* upsert = std::get_if<upsert_points_op>(&op)) return any_named(upsert->points);
  if (const auto* text = std::get_if<replace_text_op>(&op)) return any_named(text->points);
  if (const auto* update = std::get_if<update_point_op>(&op))
    return !update->named.empty() || !update->erased.empty() || update->replacement;
  if (const auto* create = std::get_if<create_collection_op>(&op)) return create->config.has_new_vector_kinds();
  if (const auto* aside = std::get_if<build_aside_op>(&op)) return aside->config.has_new_vector_kinds();
  return std::holds_alternative<change_vectors_op>(op);
}

std::uint8_t oldest_version_for(const operation& op) {
  const auto* create = std::get_if<create_collection_op>(&op);
  const auto* place = std::get_if<take_place_op>(&op);
  if (std::holds_alternative<commit_graph_op>(op) || (create && create->config.is_graph()) ||
      (place && place->name == graph_collection_name))
    return entry_version_with_graph;
  const auto* reads = std::get_if<count_reads_op>(&op);
  if (reads && std::ranges::any_of(reads->lines, [](const auto& line) { return line.total_cpu_us != 0; }))
    return entry_version_with_work;
  if (reads &&
      std::any_of(reads->lines.begin(), reads->lines.end(), [](const auto& line) { return line.models.any(); }))
    return entry_version_with_models;
  return needs_entry_version_5(op) ? entry_version_with_vectors : entry_version_plain;
}

}  // namespace waggle
