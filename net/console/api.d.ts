// The members of the API's responses that the console reads. /openapi.json has the rest.

declare namespace Api {
  type Payload = Record<string, unknown>;
  type Sparse = { indices: number[]; values: number[] };
  type AnyVector = number[] | number[][] | Sparse;
  type NamedVector = { type: "dense" | "sparse" | "multi"; dimension?: number; metric?: string; datatype?: string };

  interface Collection {
    name: string;
    description: string;
    dimension: number;
    metric: string;
    datatype?: string;
    named_vectors?: Record<string, NamedVector>;
    vector_count: number;
    size_bytes: number;
    status: string;
    indexing_status: { progress: number };
    embedding_provider: string;
    vector_source: "automatic" | "model" | "word_hashes" | "client" | "none";
    text_analysis: { language: string };
    quantization: { type: string };
    hnsw: { m: number; ef_construction: number; ef_search: number };
    sharding: { shard_count: number };
    write_consistency_factor: number;
    created_at: string;
    updated_at: string;
  }
  type Collections = { collections: Collection[]; total: number };
  type Provider = { name: string; dimension: number; default: boolean };

  interface Document {
    id: string;
    status: "ready" | "pending" | "failed";
    searchable: boolean;
    chunks: number;
    error?: string;
    metadata?: Payload;
    text?: string;
  }
  type Documents = { documents: Document[]; next_cursor?: string };
  type DocumentPut = { changed: boolean; chunks_to_embed: number; warnings?: string[] };
  type Backlog = { documents: number; chunks: number; failed: number; stalled?: string };

  interface Point {
    id: string;
    payload?: Payload | null;
    vector?: number[];
    named_vectors?: Record<string, AnyVector>;
    version?: number;
  }
  type Points = { vectors: Point[]; total: number; next_cursor?: string };

  interface Trace {
    total_ms: number;
    visited_nodes: number;
    distances: number;
    ef_search: number;
    payload_filter_evals: number;
    runs: { plan: string; rows: number; matches: number | null }[];
  }
  type Hit = Point & { score: number; scores?: Record<string, number> };
  type Found = { results: Hit[]; duration_ms?: number; trace?: Trace };

  /** Beyond 2^53 it is raw JSON. */
  type GraphId = number | { rawJSON: string };
  type GraphNode = { id: GraphId; element_id: string; labels: string[]; properties: Payload };
  type Relationship = { id: GraphId; element_id: string; type: string; start: GraphId; end: GraphId; properties: Payload };
  type CypherResult = { columns: string[]; rows: unknown[][]; stats: Record<string, number>; execution_time_ms: number };
  type CypherDetails = { position?: { line: number; column: number }; reason?: string; batches_committed?: number };
  type GraphStats = { node_count: number; relationship_count: number };
  type Counted = { name: string; count: number };

  interface Me {
    kind: string;
    username: string;
    permissions: string[];
    scopes?: { collection: string; permissions: string[] }[] | null;
    allowed_functions?: string[] | null;
    tenant_id: string | null;
    key_id?: string;
  }
  type ValidKey = { tenant_id: string | null; tenant_name: string; permissions: string[]; allowed_functions: string[] | null };
  interface Key {
    id: string;
    name: string;
    tenant_id: string | null;
    permissions: string[];
    scopes: { collection: string }[] | null;
    allowed_functions: string[] | null;
    created_at: number;
    last_used: number | null;
    expires_at: number | null;
    rotation_status: string;
  }

  type Limit = { limit: number | null; used: number };
  type GraphQuota = Record<"nodes" | "relationships" | "storage", Limit>;
  type RateWindow = "requests_per_minute" | "requests_per_hour" | "requests_per_day";
  interface Quota extends Record<"storage" | "vectors" | "collections", Limit> {
    monthly: Limit & { period_end: string };
    graph?: GraphQuota;
    rate_limits: Record<RateWindow, number | null>;
    plan?: string | null;
  }
  type Rates = Record<RateWindow, Limit>;
  type Counters = Record<"api_requests" | "search_count" | "vectors_inserted" | "vectors_deleted" | "bytes_in" | "bytes_out", number>;
  type Statistics = Counters & { collections: { name: string; vectors: number; storage: number }[] };
  type UsageDay = Counters & { day: string; total_cpu_us: number; vector_count: number; storage_bytes: number };
  type UsageHistory = { from: string; to: string; days: UsageDay[] };

  interface Backup {
    id: string;
    name: string;
    created_at: string;
    collections: string[];
    vector_count: number;
    size_bytes: number;
    status: string;
    format: "json" | "native";
    kind: string;
  }
  interface Schedule {
    every_hours: number | null;
    daily_at: string | null;
    next_at: string;
    last: { error?: { message: string } } | null;
  }
  interface Job {
    id: string;
    kind: string;
    state: string;
    collections: string[];
    progress: { points_done: number; points_total: number };
    created_at: string;
    restore_result?: { collections_restored: string[]; collections_skipped: string[]; errors: string[]; graph?: { error?: string } };
    error?: { message: string };
  }
  type Indexing = { collections: { collection_name: string; status: string; progress: number }[] };
  interface ClusterJob {
    kind: string;
    backup_id: string;
    state: string;
    progress: { tenants_done: number; tenants_total: number; tenants_missing: number };
    created_at: string;
    error?: { message: string };
  }
  interface Move {
    shard_id: string | null;
    tenant_id?: string | null;
    from: string | null;
    to: string | null;
    state: string;
    operations_done?: number;
    operations_total?: number;
    started_at?: string;
    reason?: string;
  }
  type Rebalancing = { status: string; reason?: string } & Partial<
    Record<"shards_to_move" | "shards_moved" | "tenants_to_move" | "tenants_moved", number>
  >;

  type Health = { status: string; hivehub_connection: string; hivehub_protocol?: string; tenant_count: number; total_storage_gb: number };
  interface Node {
    id: string;
    name: string;
    address: string;
    grpc_port: number;
    status: string;
    role: string;
    shard_count: number;
    lag_operations: number;
    metadata: { version: string };
  }
  type Placement = { shard_id: string; node_id: string; role: string; epoch: number; compared_at: string | null; differs: boolean };
  type Replica = { id: string; status: string; lag_operations: number; lag_ms: number; offset: number; last_heartbeat: string | null };
  interface Tenant {
    tenant_id: string;
    name: string | null;
    created_at: string | null;
    storage_used_bytes: number;
    offloaded_bytes: number;
    storage_quota_bytes: number | null;
    collections: number;
    vectors: number;
    state: string;
    leader: string;
  }
  type Cost = { tenant_id: string; total_cpu_us: number; memory_bytes: number; disk_bytes: number };
  type TenantWithQuota = Tenant & { quota: Quota };

  interface AuditEntry {
    at: string;
    actor: { kind: string; id: string; key_prefix: string };
    event: string;
    action: string;
    function: string;
    target?: string;
    tenant_id?: string | null;
    status: number;
    result: string;
    client_ip?: string;
  }
  type Audit = { entries: AuditEntry[]; complete?: boolean; next_cursor?: string };
}

// ES2026, which TypeScript's library does not have yet.
interface JSON {
  rawJSON(text: string): { rawJSON: string };
  isRawJSON(value: unknown): value is { rawJSON: string };
  parse(text: string, reviver: (key: string, value: unknown, context: { source?: string }) => unknown): unknown;
}
