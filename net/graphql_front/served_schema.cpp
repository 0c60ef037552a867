#include "net/graphql_front/served_schema.hpp"

namespace waggle::rest {
namespace {

constexpr std::string_view definitions = R"(
"Any JSON value" scalar JSON
"A time in UTC, in RFC 3339 format" scalar DateTime

"The distance metric"
enum GqlDistanceMetric { "Cosine similarity" COSINE "Euclidean (L2) distance" EUCLIDEAN "Inner product" DOT_PRODUCT "Manhattan (L1) distance" MANHATTAN }

"Parameters of the HNSW index"
type GqlHnswConfig {
  "Links per point" m: Int!
  "Candidate list length while building" efConstruction: Int!
  "Candidate list length of a search" efSearch: Int!
}
"A collection's settings"
type GqlCollectionConfig {
  dimension: Int!
  metric: GqlDistanceMetric!
  hnswConfig: GqlHnswConfig!
  "Compression of the vectors in memory: none, sq8, pq or binary" quantization: String!
  "How the points' files are read" storageType: String!
  shardingEnabled: Boolean!
  shardCount: Int
  graphEnabled: Boolean!
}
"A named set of points"
type GqlCollection {
  name: String!
  "The owning tenant; null in standalone mode" tenantId: String
  createdAt: DateTime!
  updatedAt: DateTime!
  vectorCount: Int!
  "A chunked text counts once" documentCount: Int!
  sizeBytes: Float!
  config: GqlCollectionConfig!
}
"A point: an id, a vector and a payload"
type GqlVector { id: String! data: [Float!]! dimension: Int! namedVectors: JSON payload: JSON }
"A page of a collection's points, ordered by id"
type GqlVectorPage {
  items: [GqlVector!]!
  "Points on all pages" totalCount: Int!
  hasNextPage: Boolean!
  "For the next page's `cursor`" nextCursor: String
}
"A search result; a higher score means nearer"
type GqlSearchResult { id: String! score: Float! "Only with includeVectors" vector: [Float!] "Only with includeVectors" namedVectors: JSON payload: JSON }
"Totals over the collections that the caller can see"
type GqlStats {
  version: String!
  collectionCount: Int!
  totalVectors: Int!
  uptimeSeconds: Int!
  "Null for tenants" memoryUsageBytes: Float
}
"The caller's quotas and their use"
type GqlQuota { plan: String collections: JSON vectors: JSON storage: JSON graph: JSON rateLimits: JSON }
"The result of a mutation"
type MutationResult { success: Boolean! message: String "Number of objects changed" affectedCount: Int }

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
  "Omits results with a lower score" scoreThreshold: Float
  "Results to skip" offset: Int
}
enum QueryMode { "BM25, or a sparse vector" KEYWORD "Vector similarity" SEMANTIC "Both, fused" HYBRID }
"{} takes the defaults"
input RerankInput { provider: String candidates: Int "The payload field to read" field: String query: String }
"The members of POST /collections/{name}/query"
input QueryInput {
  collection: String!
  text: String
  vector: [Float!]
  "The named vector to search by" using: String
  "Instead of vector: {indices, values}, or a list of vectors" namedVector: JSON
  "{indices, values}, instead of the text's words" sparse: JSON
  sparseUsing: String
  mode: QueryMode
  "Weight of the vector in a hybrid query" alpha: Float
  "Conditions on the payload: must, should, must_not" filter: JSON
  "At most 1000; with groupBy it counts groups" limit: Int = 10
  offset: Int
  "Omits results with a lower score before reranking" threshold: Float
  rerank: RerankInput
  "From 0 to 1" diversity: Float
  "A payload path" groupBy: String
  groupSize: Int
  "Chunks to bring on each side of a hit" window: Int
  "Payload paths to return; all if left out" payloadFields: [String!]
  ef: Int
  exact: Boolean
}
"Vectors are read only if they are selected"
type QueryHit { id: String! score: Float! "Its value of groupBy" group: JSON payload: JSON vector: [Float!] namedVectors: JSON distance: Float
  scores: StageScores before: [Neighbour!] after: [Neighbour!] }
type StageScores { vector: Float text: Float rerank: Float }
type Neighbour { id: String! payload: JSON }
type QueryResult { results: [QueryHit!]! mode: QueryMode! }
input CreateCollectionInput {
  name: String!
  "Of your own vectors. Without it, the collection gets the node's embedding model, if there is one" dimension: Int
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
input VectorInput { id: String! "May be empty beside namedVectors" data: [Float!]! namedVectors: JSON payload: JSON "Not supported" publicKey: String }
input UpsertVectorsInput { collection: String! vectors: [VectorInput!]! "Not supported" publicKey: String }

type Query {
  "All collections by name" collections: [GqlCollection!]!
  collection(name: String!): GqlCollection
  vector(collection: String!, id: String!): GqlVector
  "A page of a collection's points" vectors(input: VectorsInput!): GqlVectorPage!
  "Keyword, semantic or hybrid search, with reranking and grouping" query(input: QueryInput!): QueryResult!
  "Vector search or text search" search(input: SearchInput!): [GqlSearchResult!]!
  stats: GqlStats!
  quota: GqlQuota!
}
"Mutations run in order and stop at the first failure"
type Mutation {
  createCollection(input: CreateCollectionInput!): GqlCollection!
  "Deletes a collection and its points" deleteCollection(name: String!): MutationResult!
  "Adds a point, or replaces the one with its id" upsertVector(collection: String!, input: VectorInput!): GqlVector!
  "Upserts all points or none" upsertVectors(input: UpsertVectorsInput!): MutationResult!
  deleteVector(collection: String!, id: String!): MutationResult!
  "Replaces the payload. The text stays, unless it names `content`" updatePayload(collection: String!, id: String!, payload: JSON!, publicKey: String): GqlVector!
}
)";

}  // namespace

const served_schema& graphql_schema() {
  static const served_schema made(*graphql::schema::read(definitions));
  return made;
}

}  // namespace waggle::rest
