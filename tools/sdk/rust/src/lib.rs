//! A blocking client of Waggle's REST API. It fails over between nodes, retries without writing twice, and splits large
//! writes into batches. Start with [`Client`].

mod backlog;
mod batches;
mod client;
mod collections;
mod connection;
mod cypher;
mod documents;
mod error;
mod files;
mod keys;
mod options;
mod pages;
mod points;
mod query;
mod request;
mod retry;
mod tenants;
mod upsert;
mod usage;
mod usage_history;
mod values;
mod wire;

pub use backlog::{Backlog, BacklogOptions, Reembedding};
pub use batches::{BatchResult, ItemFailure};
pub use client::{Client, Write};
pub use collections::{
    Collection, CollectionConfig, CreatedCollection, Datatype, Hnsw, Metric, Quantization, Sharding, TextAnalysis,
    Tokenizer, VectorConfig, VectorType,
};
pub use connection::Tls;
pub use cypher::{Counters, CypherOptions, CypherResult, Position};
pub use documents::{
    DocumentOptions, DocumentPage, DocumentPageOptions, DocumentPut, DocumentStatus, Documents, NewDocument,
    StoredDocument, Syntax,
};
pub use error::{Error, ErrorKind, Result};
pub use files::FileOptions;
pub use keys::{IssuedKey, Key, KeyOptions, KeyRateLimits, Scope};
pub use options::{Consistency, Options, WriteConcern};
pub use points::{Changes, Page, PageOptions, Scroll, StoredPoint};
pub use query::{Hit, Mode, Neighbour, QueryOptions, Rerank, SearchResult, StageScores};
pub use request::Request;
pub use serde_json::{self, Value, json};
pub use tenants::{Erasure, ErasureOptions, LimitName, Limits, Tenant, TenantOptions, TenantSummary};
pub use upsert::{Chunking, NewPoint, Point};
pub use usage::{GraphQuota, Limit, Quota, Usage};
pub use usage_history::{
    ClusterReports, ClusterUsage, HubCall, Period, UnreadableUsage, UsageCounters, UsageDay, UsageHistory, UsageReport,
};
pub use values::{Id, Selection, Sparse, Vector};
pub use wire::{Response, path_segment};
