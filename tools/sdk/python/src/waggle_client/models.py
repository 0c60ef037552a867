"""What the client's methods take and return."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from os import PathLike
from typing import Any, Literal, NotRequired, Protocol, TypedDict

import numpy as np
from numpy.typing import NDArray

#: A string, or an unsigned 64-bit integer. The node returns every id as a string.
type Id = str | int | np.integer[Any]
type Dense = Sequence[float] | NDArray[Any]
type Payload = Mapping[str, Any]
#: The node's filter language, such as {"must": [{"key": "lang", "match": {"value": "en"}}]}.
type Filter = Mapping[str, Any]
type Metric = Literal["cosine", "euclidean", "dot", "manhattan"]
type Datatype = Literal["float32", "float16", "uint8"]
type QueryMode = Literal["keyword", "semantic", "hybrid"]


@dataclass(eq=False)
class Sparse:
    """A sparse vector. One that was read holds NumPy arrays."""

    indices: Sequence[int] | NDArray[np.integer[Any]]
    values: Dense


#: A dense vector, a multivector (one row per vector) or a sparse vector.
type Vector = Dense | Sequence[Dense] | Sparse
type StoredVector = NDArray[np.float32] | Sparse


@dataclass(eq=False)
class Point:
    """A point to write. Without an id it gets a UUID. `expires_at` is in Unix milliseconds."""

    id: Id | None = None
    vector: Dense | None = None
    payload: Payload | None = None
    named_vectors: Mapping[str, Vector] | None = None
    sparse: Sparse | None = None
    expires_at: int | None = None
    #: Alone it is chunked and embedded; beside a vector it is stored for keyword search.
    text: str | None = None


class Chunking(TypedDict, total=False):
    """How long texts are split. Sizes are in bytes."""

    auto_chunk: bool
    chunk_size: int
    chunk_overlap: int


@dataclass(eq=False)
class StoredPoint:
    """`vector` is None if the point has no default vector, or if vectors were not requested."""

    id: str
    vector: NDArray[np.float32] | None
    payload: dict[str, Any]
    named_vectors: dict[str, StoredVector]
    sparse: Sparse | None
    version: int
    expires_at: int | None
    chunk_ids: list[str]
    staleness_ms: int | None


@dataclass
class StageScores:
    """A hit's score in each stage that found or judged it."""

    vector: float | None = None
    text: float | None = None
    rerank: float | None = None


@dataclass
class Neighbour:
    """A chunk beside a hit."""

    id: str
    payload: dict[str, Any]


@dataclass(eq=False)
class Hit:
    id: str
    score: float
    vector: NDArray[np.float32] | None
    payload: dict[str, Any]
    named_vectors: dict[str, StoredVector]
    distance: float | None
    #: The value of the key `group_by`.
    group: Any = None
    #: Set if the hit was fused or reranked.
    scores: StageScores | None = None
    #: Up to `window` chunks on each side, in the order of their document.
    before: list[Neighbour] = field(default_factory=list)
    after: list[Neighbour] = field(default_factory=list)


@dataclass
class SearchResult:
    """`staleness_ms` is how old the data can be, if a replica served the read."""

    hits: list[Hit]
    staleness_ms: int | None
    #: How the node searched.
    mode: QueryMode | None = None


@dataclass
class Page:
    """Only the last page has no `next_cursor`; any page can be shorter than the limit."""

    points: list[StoredPoint]
    next_cursor: str | None
    staleness_ms: int | None


@dataclass
class ItemFailure:
    """`index` counts from the start of the call's input."""

    index: int
    code: str | None
    message: str


class CreatedCollection(TypedDict):
    name: str
    dimension: int
    metric: str
    embedding_provider: str


@dataclass
class BatchResult:
    """`ids` has an entry for each item, in order: its id, or None if it failed or was not found."""

    ids: list[str | None] = field(default_factory=list)
    failures: list[ItemFailure] = field(default_factory=list)
    #: The ids to delete that did not exist.
    missing: list[str] = field(default_factory=list)
    #: Set if this call created the collection.
    created_collection: CreatedCollection | None = None


class ArrowStream(Protocol):
    """The Arrow C stream interface, which the tables of pandas, Polars and pyarrow have."""

    def __arrow_c_stream__(self, requested_schema: Any = None) -> object: ...


#: A string is the path of a Parquet file.
type TableSource = ArrowStream | str | PathLike[str]


class TableColumns(TypedDict, total=False):
    """Each names a column. False says that there is none; without a value, one with a default name is taken."""

    id_column: str | Literal[False] | None
    #: Also a list of columns with one component each.
    vector_column: str | Sequence[str] | Literal[False] | None
    text_column: str | Literal[False] | None
    expiry_column: str | Literal[False] | None


@dataclass
class TableLayout:
    """How a table's columns become points. Each column is in one of these."""

    #: None if ids are generated.
    id_column: str | None
    #: One column of lists, or one column for each component. Empty if the node embeds the texts.
    vector_columns: list[str]
    dimension: int | None
    text_column: str | None
    expiry_column: str | None
    payload_columns: list[str]
    #: The one of `payload_columns` whose members are members of the payload.
    merged_column: str | None


@dataclass(kw_only=True)
class TableResult(BatchResult):
    """`notes` tell of names and values that are not stored as the table has them."""

    layout: TableLayout
    notes: list[str]


@dataclass
class Counters:
    """What a Cypher statement changed."""

    nodes_created: int = 0
    nodes_deleted: int = 0
    relationships_created: int = 0
    relationships_deleted: int = 0
    properties_set: int = 0
    labels_added: int = 0
    labels_removed: int = 0
    indexes_added: int = 0
    indexes_removed: int = 0
    constraints_added: int = 0
    constraints_removed: int = 0


@dataclass
class CypherResult:
    """Each row has a value for each column. Nodes, relationships and paths are dictionaries."""

    columns: list[str]
    rows: list[list[Any]]
    counters: Counters


@dataclass
class Position:
    """A place in a Cypher statement. Lines and columns count from 1, and columns count code points."""

    line: int
    column: int
    #: Bytes of UTF-8 before it.
    offset: int


class Hnsw(TypedDict, total=False):
    m: int
    ef_construction: int
    ef_search: int


class Quantization(TypedDict):
    type: Literal["none", "sq8", "pq", "binary"]


class Sharding(TypedDict):
    shard_count: int


class VectorConfig(TypedDict, total=False):
    dimension: int
    metric: Metric
    datatype: Datatype
    hnsw: Hnsw
    quantization: Quantization


class NamedVectorConfig(VectorConfig, total=False):
    type: Literal["dense", "sparse", "multi"]
    idf: bool


class TextAnalysis(TypedDict, total=False):
    language: str
    tokenizer: Literal["standard", "code", "basic"]
    accent_folding: bool
    stop_words: bool | Sequence[str]
    #: The payload keys that are searched by words, with their weights.
    fields: Mapping[str, int]


class CollectionConfig(VectorConfig, total=False):
    description: str
    named_vectors: Mapping[str, NamedVectorConfig]
    embedding_provider: str
    text_analysis: TextAnalysis
    optional_vector: bool
    on_disk: bool
    sharding: Sharding
    replication_factor: int
    write_consistency_factor: int


class Collection(TypedDict):
    """The main fields of a collection. The dictionary has all that the node sent."""

    name: str
    owner_id: str | None
    description: str
    dimension: int
    metric: str
    named_vectors: NotRequired[dict[str, dict[str, Any]]]
    embedding_provider: str
    #: Absent if the server is older than 0.3.0.
    vector_source: NotRequired[Literal["automatic", "model", "word_hashes", "client", "none"]]
    vector_count: int
    document_count: int
    size_bytes: int
    status: Literal["ready", "indexing", "degraded"]


class Rerank(TypedDict, total=False):
    provider: str
    candidates: int
    field: str
    query: str


class QueryOptions(TypedDict, total=False):
    """Has a `text`, a `vector` or both. Without `mode`, the node uses all that the query and the collection offer."""

    text: str
    vector: Vector
    using: str
    sparse: Sparse
    sparse_using: str
    mode: QueryMode
    alpha: float
    filter: Filter
    limit: int
    offset: int
    #: With `rerank`, it bounds the reranker's score.
    threshold: float
    rerank: bool | Rerank
    diversity: float
    group_by: str
    group_size: int
    #: Each hit brings so many chunks before and after it, at most 5.
    window: int
    with_payload: bool | Sequence[str]
    with_vector: bool
    ef: int
    exact: bool


class Changes(TypedDict, total=False):
    """`payload` replaces the payload but keeps the text. None deletes a named vector."""

    vector: Dense
    named_vectors: Mapping[str, Vector | None]
    sparse: Sparse
    payload: Payload
    text: str
    if_version: int


class Usage(TypedDict):
    user_id: str
    total_collections: int
    total_vectors: int
    total_storage: int
    api_requests: int
    search_count: int
    vectors_inserted: int
    vectors_deleted: int
    bytes_in: int
    bytes_out: int
    cpu_us: int


class Limit(TypedDict):
    """None means unlimited."""

    limit: int | None
    used: int
    remaining: int | None


class GraphQuota(TypedDict):
    nodes: Limit
    relationships: Limit
    storage: Limit


class Quota(TypedDict):
    tenant_id: str
    plan: str | None
    collections: Limit
    vectors: Limit
    storage: Limit
    #: Absent if the server is older than 0.3.0.
    graph: NotRequired[GraphQuota]
    monthly: Limit
    rate_limits: dict[str, int | None]
