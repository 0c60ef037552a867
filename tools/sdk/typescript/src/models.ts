// What the client's methods take and return.

/** A string, or an unsigned 64-bit integer, which must be a bigint from 2^53 on. The node returns ids as strings. */
export type Id = string | number | bigint;
export type Dense = readonly number[] | Float32Array | Float64Array | Uint8Array;
export interface Sparse {
  indices: readonly number[] | Uint32Array;
  values: Dense;
}
/** A dense vector, a multivector or a sparse vector. */
export type Vector = Dense | readonly Dense[] | Sparse;
/** Integers from 2^53 on are read as bigint. */
export type Payload = Record<string, unknown>;
/** The node's filter language, such as `{must: [{key: "lang", match: {value: "en"}}]}`. */
export type Filter = Record<string, unknown>;

export interface ClientOptions {
  apiKey?: string;
  /** The UUID of the tenant that an operator's key acts for. */
  tenant?: string;
  /** "strong" (the default) reads from the leader; the others let a replica serve the read. */
  consistency?: "strong" | "eventual" | `bounded:${number}`;
  /** The replicas that a write waits for; "majority" by default. */
  writeConcern?: "majority" | "all" | number;
  /** How long one attempt may take; 35,000 by default. */
  timeoutMs?: number;
  /** Attempts after the first; 10 by default. */
  retries?: number;
  /** A longer Retry-After is thrown instead of waited for; 60,000 by default. */
  maxRetryAfterMs?: number;
  /** Ends attempts and waits with the signal's reason. An aborted write may have been applied. */
  signal?: AbortSignal;
}

export interface WriteOptions {
  /** Repeating a call with the same id and arguments writes nothing more. Random by default. */
  requestId?: string;
}

export interface BatchOptions extends WriteOptions {
  /** Items per request; 500 by default. */
  batchSize?: number;
}

export interface RequestOptions extends WriteOptions {
  /** A string, bytes, a Blob or a stream is sent as it is, and any other value as JSON. */
  body?: unknown;
  params?: Record<string, unknown>;
  headers?: Record<string, string>;
  /** Allows a retry after an unknown outcome, which GET and HEAD always do. */
  idempotent?: boolean;
}

export interface Point {
  /** A UUID by default. */
  id?: Id;
  vector?: Dense;
  payload?: Payload;
  namedVectors?: Record<string, Vector>;
  sparse?: Sparse;
  /** Unix milliseconds. */
  expiresAt?: number;
  /** Alone it is chunked and embedded; beside a vector it is stored for keyword search. */
  text?: string;
}

/** How long texts are split. Sizes are in bytes. */
export interface Chunking {
  autoChunk?: boolean;
  chunkSize?: number;
  chunkOverlap?: number;
}

export interface Changes extends WriteOptions {
  vector?: Dense;
  /** null deletes a vector. */
  namedVectors?: Record<string, Vector | null>;
  sparse?: Sparse;
  /** Replaces the payload. The text stays, unless it names `content`. */
  payload?: Payload;
  text?: string;
  ifVersion?: number | bigint;
}

export interface StoredSparse {
  indices: number[];
  values: number[];
}

export interface PointData {
  id: string;
  /** null if the point has no default vector, or if vectors were not requested. */
  vector: number[] | null;
  payload: Payload;
  namedVectors: Record<string, number[] | number[][] | StoredSparse>;
}

export interface Staleness {
  /** How old the data can be, if a replica served the read. */
  stalenessMs: number | null;
}

export interface StoredPoint extends PointData, Staleness {
  sparse: StoredSparse | null;
  version: number | bigint;
  /** Unix milliseconds. */
  expiresAt: number | null;
  chunkIds: string[];
}

/** A hit's score in each stage that found or judged it. */
export interface StageScores {
  vector: number | null;
  text: number | null;
  rerank: number | null;
}

/** A chunk beside a hit. */
export interface Neighbour {
  id: string;
  payload: Payload;
}

export interface Hit extends PointData {
  score: number;
  distance: number | null;
  /** The value of the key `groupBy`. */
  group?: unknown;
  /** Set if the hit was fused or reranked. */
  scores: StageScores | null;
  /** Up to `window` chunks on each side, in the order of their document. */
  before: Neighbour[];
  after: Neighbour[];
}

export type QueryMode = "keyword" | "semantic" | "hybrid";

export interface SearchResult extends Staleness {
  hits: Hit[];
  /** How the node searched. */
  mode: QueryMode | null;
}

export interface ListOptions {
  filter?: Filter;
  /** Off by default, unlike on the node's routes. */
  includeVectors?: boolean;
}

export interface Page extends Staleness {
  points: StoredPoint[];
  /** null only on the last page; any page can be shorter than the limit. */
  nextCursor: string | null;
}

export interface ItemFailure {
  /** Counts from the start of the call's input. */
  index: number;
  code: string | null;
  message: string;
}

export interface BatchResult {
  /** For each item, in order: its id, or null if it failed or was not found. */
  ids: (string | null)[];
  failures: ItemFailure[];
  /** The ids to delete that did not exist. */
  missing: string[];
  /** Set if this call created the collection. */
  createdCollection: CreatedCollection | null;
}

export type CreatedCollection = Pick<Collection, "name" | "dimension" | "metric" | "embeddingProvider">;

export interface Rerank {
  provider?: string;
  candidates?: number;
  field?: string;
  query?: string;
}

/** Has a `text`, a `vector` or both. Without `mode`, the node uses all that the query and the collection offer. */
export interface QueryOptions {
  text?: string;
  vector?: Vector;
  using?: string;
  sparse?: Sparse;
  sparseUsing?: string;
  mode?: QueryMode;
  alpha?: number;
  filter?: Filter;
  limit?: number;
  offset?: number;
  /** With `rerank`, it bounds the reranker's score. */
  threshold?: number;
  rerank?: boolean | Rerank;
  diversity?: number;
  groupBy?: string;
  groupSize?: number;
  /** Each hit brings so many chunks before and after it, at most 5. */
  window?: number;
  withPayload?: boolean | readonly string[];
  withVector?: boolean;
  ef?: number;
  exact?: boolean;
}

export interface VectorConfig {
  dimension?: number;
  metric?: "cosine" | "euclidean" | "dot" | "manhattan";
  datatype?: "float32" | "float16" | "uint8";
  hnsw?: { m?: number; efConstruction?: number; efSearch?: number };
  quantization?: { type: "none" | "sq8" | "pq" | "binary" };
}

export interface NamedVectorConfig extends VectorConfig {
  type?: "dense" | "sparse" | "multi";
  idf?: boolean;
}

export interface TextAnalysis {
  language?: string;
  tokenizer?: "standard" | "code" | "basic";
  accentFolding?: boolean;
  stopWords?: boolean | readonly string[];
  /** The payload keys that are searched by words, with their weights. */
  fields?: Record<string, number>;
}

export interface CollectionConfig extends VectorConfig, WriteOptions {
  description?: string;
  namedVectors?: Record<string, NamedVectorConfig>;
  embeddingProvider?: string;
  textAnalysis?: TextAnalysis;
  optionalVector?: boolean;
  onDisk?: boolean;
  replicationFactor?: number;
  sharding?: { shardCount: number };
  writeConsistencyFactor?: number;
}

/** The main fields of a collection. The object has all that the node sent. */
export interface Collection {
  name: string;
  ownerId: string | null;
  description: string;
  dimension: number;
  metric: string;
  namedVectors?: Record<string, { type: "dense" | "sparse" | "multi"; dimension?: number; metric?: string }>;
  embeddingProvider: string;
  /** Absent if the server is older than 0.3.0. */
  vectorSource?: "automatic" | "model" | "word_hashes" | "client" | "none";
  vectorCount: number;
  documentCount: number;
  sizeBytes: number;
  status: "ready" | "indexing" | "degraded";
}

export interface Usage {
  userId: string;
  totalCollections: number;
  totalVectors: number;
  totalStorage: number;
  apiRequests: number;
  searchCount: number;
  vectorsInserted: number;
  vectorsDeleted: number;
  bytesIn: number;
  bytesOut: number;
  cpuUs: number;
}

/** null means unlimited. */
export interface Limit {
  limit: number | null;
  used: number;
  remaining: number | null;
}

export interface Quota {
  tenantId: string;
  plan: string | null;
  collections: Limit;
  vectors: Limit;
  storage: Limit;
  /** Absent if the server is older than 0.3.0. */
  graph?: { nodes: Limit; relationships: Limit; storage: Limit };
  monthly: Limit;
  rateLimits: { requestsPerMinute: number | null; requestsPerHour: number | null; requestsPerDay: number | null };
}

export interface CypherOptions extends WriteOptions {
  /** The node stops the statement after this long. */
  timeoutMs?: number;
  /** A statement that writes throws PermissionDeniedError. */
  readOnly?: boolean;
}

/** What a Cypher statement changed. */
export interface Counters {
  nodesCreated: number;
  nodesDeleted: number;
  relationshipsCreated: number;
  relationshipsDeleted: number;
  propertiesSet: number;
  labelsAdded: number;
  labelsRemoved: number;
  indexesAdded: number;
  indexesRemoved: number;
  constraintsAdded: number;
  constraintsRemoved: number;
}

export interface CypherResult {
  columns: string[];
  /** A value for each column, as the node wrote it. Integers from 2^53 on are bigints. */
  rows: unknown[][];
  counters: Counters;
}

/** A place in a Cypher statement. Lines and columns count from 1, and columns count code points. */
export interface Position {
  line: number;
  column: number;
  /** Bytes of UTF-8 before it. */
  offset: number;
}
