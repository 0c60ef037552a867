#include "net/graphql_front/served_schema.hpp"

namespace waggle::rest {
namespace {

constexpr std::string_view definitions = R"(
"Any JSON value" scalar JSON
"A moment in UTC, as RFC 3339 writes it" scalar DateTime

"How near two vectors are"
enum GqlDistanceMetric { "The angle between them" COSINE "The distance of their ends" EUCLIDEAN "Their inner product" DOT_PRODUCT "The sum of their differences" MANHATTAN }

"The graph that finds near vectors in few steps"
type GqlHnswConfig {
  "Links of a point" m: Int!
  "Width of the search when a point is added" efConstruction: Int!
  "Width of a search" efSearch: Int!
}
"What was chosen when the collection was made"
type GqlCollectionConfig {
  dimension: Int!
  metric: GqlDistanceMetric!
  hnswConfig: GqlHnswConfig!
  "What of the vectors is in memory: none (all of them), sq8, pq, binary" quantization: String!
  "How the points' files are read" storageType: String!
  shardingEnabled: Boolean!
  shardCount: Int
  graphEnabled: Boolean!
}
"Points of one dimension under one name"
type GqlCollection {
  name: String!
  "To whom it belongs; null on a node without tenants" tenantId: String
  createdAt: DateTime!
  updatedAt: DateTime!
  vectorCount: Int!
  "Texts that were cut into pieces count once" documentCount: Int!
  sizeBytes: Float!
  config: GqlCollectionConfig!
}
"A point: an id, its vector, and what you want to know of it"
type GqlVector { id: String! data: [Float!]! dimension: Int! namedVectors: JSON payload: JSON }
"Some of a collection's points, by id"
type GqlVectorPage {
  items: [GqlVector!]!
  "Of all pages" totalCount: Int!
  hasNextPage: Boolean!
  "For the next page's `cursor`" nextCursor: String
}
"A point that was found; the higher the score the nearer"
type GqlSearchResult { id: String! score: Float! "Only with includeVectors" vector: [Float!] "Likewise" namedVectors: JSON payload: JSON }
"Figures of what the caller can see"
type GqlStats {
  version: String!
  collectionCount: Int!
  totalVectors: Int!
  uptimeSeconds: Int!
  "Null for tenants" memoryUsageBytes: Float
}
"What the caller may have and has"
type GqlQuota { collections: JSON vectors: JSON storage: JSON rateLimits: JSON }
"What became of a change"
type MutationResult { success: Boolean! message: String "How many things were changed" affectedCount: Int }

input VectorsInput {
  collection: String!
  "At most 1000" limit: Int = 100
  "nextCursor of the page before" cursor: String
  includeVectors: Boolean = true
  "Conditions on the payload: must, should, must_not" filter: JSON
}
"Exactly one of vector and text"
input SearchInput {
  collection: String!
  vector: [Float!]
  "The named vector to search by" using: String
  "Instead of vector: {indices, values}, or a list of vectors" namedVector: JSON
  text: String
  "At most 1000" limit: Int = 10
  includeVectors: Boolean = false
  "Conditions on the payload: must, should, must_not" filter: JSON
  "Leaves out what scores lower" scoreThreshold: Float
  "Results to skip" offset: Int
}
input CreateCollectionInput {
  name: String!
  dimension: Int!
  metric: GqlDistanceMetric = COSINE
  "As in POST /collections; dimension may then be 0" namedVectors: JSON
  hnswM: Int
  hnswEfConstruction: Int
  "none, sq8, pq or binary" quantization: String
  shardCount: Int
  enableGraph: Boolean = false
  "Has no effect" forceCpu: Boolean
  description: String
}
input VectorInput { id: String! "May be empty beside namedVectors" data: [Float!]! namedVectors: JSON payload: JSON "Not there yet" publicKey: String }
input UpsertVectorsInput { collection: String! vectors: [VectorInput!]! "Not there yet" publicKey: String }

type Query {
  "All collections by name" collections: [GqlCollection!]!
  collection(name: String!): GqlCollection
  vector(collection: String!, id: String!): GqlVector
  "A page of a collection's points" vectors(input: VectorsInput!): GqlVectorPage!
  "The nearest points to a vector, or those that a text's words find" search(input: SearchInput!): [GqlSearchResult!]!
  stats: GqlStats!
  quota: GqlQuota!
}
"One after the other; the first that fails is the last"
type Mutation {
  createCollection(input: CreateCollectionInput!): GqlCollection!
  "With all its points" deleteCollection(name: String!): MutationResult!
  "Adds a point, or replaces the one with its id" upsertVector(collection: String!, input: VectorInput!): GqlVector!
  "All or none of them" upsertVectors(input: UpsertVectorsInput!): MutationResult!
  deleteVector(collection: String!, id: String!): MutationResult!
  "Replaces the whole payload" updatePayload(collection: String!, id: String!, payload: JSON!, publicKey: String): GqlVector!
}
)";

/// Fields whose value the native routes call otherwise (rest.md §1).
constexpr std::pair<std::string_view, std::string_view> sources[] = {
    {"GqlVector.namedVectors", "named_vectors"},
    {"GqlSearchResult.namedVectors", "named_vectors"},
    {"GqlHnswConfig.efConstruction", "ef_construction"},
    {"GqlHnswConfig.efSearch", "ef_search"},
    {"GqlCollectionConfig.metric", "similarity_metric"},
    {"GqlCollectionConfig.hnswConfig", "hnsw"},
    {"GqlCollectionConfig.quantization", "quantization.type"},
    {"GqlCollectionConfig.storageType", "storage_type"},
    {"GqlCollectionConfig.shardingEnabled", "sharding.enabled"},
    {"GqlCollectionConfig.shardCount", "sharding.shard_count"},
    {"GqlCollectionConfig.graphEnabled", "graph.enabled"},
    {"GqlCollection.tenantId", "owner_id"},
    {"GqlCollection.createdAt", "created_at"},
    {"GqlCollection.updatedAt", "updated_at"},
    {"GqlCollection.vectorCount", "vector_count"},
    {"GqlCollection.documentCount", "document_count"},
    {"GqlCollection.sizeBytes", "size_bytes"},
    {"GqlCollection.config", ""},
    {"GqlVector.dimension", "dimension|#data"},
    {"GqlVectorPage.items", "vectors"},
    {"GqlVectorPage.totalCount", "total"},
    {"GqlVectorPage.hasNextPage", "?next_cursor"},
    {"GqlVectorPage.nextCursor", "next_cursor"},
    {"GqlStats.collectionCount", "total_collections"},
    {"GqlStats.totalVectors", "total_vectors"},
    {"GqlStats.uptimeSeconds", "uptime_seconds"},
    {"GqlStats.memoryUsageBytes", "memory_usage_bytes"},
    {"GqlQuota.rateLimits", "rate_limits"},
};

graphql::schema bound_types() {
  auto types = graphql::schema::read(definitions);
  for (const auto& [field, member] : sources) types->bind(field, member);
  return std::move(*types);
}

}  // namespace

const served_schema& graphql_schema() {
  static const served_schema made(bound_types());
  return made;
}

}  // namespace waggle::rest
