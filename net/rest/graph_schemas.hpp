#pragma once
// The schemas of the property graph's routes. Immutable; any thread.
#include <vector>

#include "net/rest/route_schemas.hpp"

namespace waggle::rest {

inline std::vector<route_schema> with_graph_routes(std::vector<route_schema> all) {
  const std::initializer_list<route_schema> own{
      {"POST /cypher", "StatementResult", "Statement", ""},
      {"POST /cypher/transactions", "StatementResult", "Statement", ""},
      {"POST /cypher/transactions/{id}", "StatementResult", "Statement", ""},
      {"POST /cypher/transactions/{id}/commit", "{committed: boolean}", "", ""},
      {"POST /cypher/transactions/{id}/keep-alive", "{open: boolean}", "", ""},
      {"DELETE /cypher/statements/{id}", "{stopped: boolean}", "", ""},
      {"DELETE /cypher/transactions/{id}", "{rolled_back: boolean}", "", ""},
      {"POST /knn_traverse",
       "{results: [{node: GraphNode, score: number}], nodes: [{id: integer, properties: object, score: number}], "
       "result_count: integer, execution_time_ms: number,"
       " knn_time_ms: number, expand_time_ms: number, filter_time_ms: number}",
       "{label: string, vector: [number], k: integer, expand?: [string], where?: string, return?: [string] | string, "
       "order_by?: [string] | string, limit?: integer, params|parameters?: object}",
       ""},
      {"POST /data/nodes", "{node_id: integer, created: boolean, message: string}",
       "{labels?: [string], properties?: object, external_id?: Id, conflict_policy?: ConflictPolicy}", ""},
      {"GET /data/nodes", "{node: GraphNode}", "", "id: integer"},
      {"GET /data/nodes/by-external-id", "{node: GraphNode}", "", "external_id: string"},
      {"PUT /data/nodes", "{node_id: integer, message: string}", "{node_id: integer, properties: object}", ""},
      {"DELETE /data/nodes", "{node_id: integer, message: string}", "{node_id: integer, detach?: boolean}", ""},
      {"POST /data/relationships", "{rel_id: integer, message: string}",
       "{source_id: integer, target_id: integer, rel_type: string, properties?: object}", ""},
      {"DELETE /data/relationships", "{rel_id: integer, message: string}", "{rel_id: integer}", ""},
      {"POST /ingest",
       "{nodes_ingested: integer, nodes_created: integer, relationships_ingested: integer, ingestion_time_ms: number}",
       "{nodes?: [{id?: Id, labels?: [string], properties?: object}], relationships?: [{src: Id, dst: Id, type: "
       "string, properties?: object}], conflict_policy?: ConflictPolicy, batch_size?: integer}",
       ""},
      {"GET /schema/labels", "{labels: [{name: string, count: integer}]}", "", ""},
      {"GET /schema/rel_types", "{types: [{name: string, count: integer}]}", "", ""},
      {"GET /property_keys", "{property_keys: [string]}", "", ""},
      {"GET /schema/indexes", "{indexes: [GraphIndex]}", "", ""},
      {"GET /schema/indexes/{name}", "GraphIndex", "", ""},
      {"POST /schema/indexes", "{name: string, message: string}",
       "{label: string, properties: [string], name?: string, type?: \"range\" | \"vector\" | \"fulltext\", entity?: "
       "\"node\" | \"relationship\","
       " unique?: boolean, dimensions?: integer, similarity?: \"cosine\" | \"euclidean\", analyzer?: string}",
       ""},
      {"DELETE /schema/indexes/{name}", "{name: string, message: string}", "", ""},
      {"GET /graph/stats",
       "{node_count: integer, relationship_count: integer, label_count: integer, relationship_type_count: integer, "
       "index_count: integer, storage_bytes: integer, limits: {*: integer | null}}",
       "", ""},
      {"DELETE /graph", "{message: string}", "", ""},
  };
  all.insert(all.end(), own);
  return all;
}

}  // namespace waggle::rest
