#include "actors/backup/staged_graph.hpp"

#include <set>

#include "base/json.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {
namespace {

/// "" if the graph has no such point.
result<std::string> graph_payload(const kv_store& kv, const tenant_context& who, collection_id graph,
                                  std::string_view id) {
  const auto stored = write_overlay(kv).get(kv_family::points, tenant_keyspace(who).point(graph, shard_id{}, id));
  if (!stored) return stored.error();
  if (!*stored) return std::string();
  auto record = decode_point(id, **stored);
  if (!record) return record.error();
  return std::move(record->data.payload);
}

result<std::set<std::string>> graph_index_names(const kv_store& kv, const tenant_context& who, collection_id graph) {
  const auto payload = graph_payload(kv, who, graph, graph_schema_id);
  if (!payload) return payload.error();
  std::set<std::string> names;
  if (payload->empty()) return names;
  json_parser parser;
  const auto schema = parser.parse(*payload);
  if (!schema || !(*schema)["indexes"].is_array()) return failure(ec::corrupt_data);
  const auto indexes = (*schema)["indexes"];
  for (const auto index : indexes.as_array())
    if (const auto name = json_value(index)["name"]; name.is_string()) names.emplace(name.as_string());
  return names;
}

}  // namespace

result<std::optional<precondition_op>> find_empty_graph(const kv_store& kv, const tenant_context& who,
                                                        collection_id staged) {
  const auto seen = observe_collection(write_overlay(kv), tenant_keyspace(who), std::string(graph_collection_name));
  if (!seen) return seen.error();
  if (!seen->record || !is_empty_graph(seen->record->config, seen->points)) return std::optional<precondition_op>();
  const auto present = graph_index_names(kv, who, seen->record->id);
  if (!present) return present.error();
  const auto arriving = graph_index_names(kv, who, staged);
  if (!arriving) return arriving.error();
  for (const auto& name : *present)
    if (!arriving->contains(name))
      return failure(ec::collection_already_exists, "The tenant's graph has no nodes, but its index or constraint '" +
                                                        name + "' would be lost; drop that, or delete the graph");
  return std::optional(seen->unchanged);
}

result<graph_header> staged_graph_header(const kv_store& kv, const tenant_context& who, collection_id staged) {
  const auto payload = graph_payload(kv, who, staged, graph_header_id);
  if (!payload) return payload.error();
  return payload->empty() ? graph_header{} : decode_graph_header(*payload);
}

}  // namespace waggle
