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
mod options;
mod points;
mod query;
mod request;
mod retry;
mod search;
mod text_budget;
mod upsert;
mod usage;
mod values;
mod wire;

pub use backlog::{Backlog, BacklogOptions, Reembedding};
pub use batches::{BatchResult, ItemFailure, Point, Text};
pub use client::{Client, Write};
pub use collections::{
    Collection, CollectionConfig, Datatype, Hnsw, Metric, NewCollection, Quantization, Sharding, TextAnalysis,
    Tokenizer, VectorConfig, VectorType,
};
pub use connection::Tls;
pub use cypher::{Counters, CypherOptions, CypherResult, Position};
pub use documents::{
    DocumentOptions, DocumentPage, DocumentPageOptions, DocumentPut, DocumentStatus, Documents, NewDocument,
    StoredDocument, Syntax,
};
pub use error::{Error, ErrorKind, Result};
pub use options::{Consistency, Options, WriteConcern};
pub use points::{Changes, Page, PageOptions, Scroll, StoredPoint};
pub use query::{Mode, QueryOptions, Rerank};
pub use request::Request;
pub use search::{Algorithm, Hit, HybridQuery, Query, SearchOptions, SearchParams, SearchResult};
pub use serde_json::{self, Value, json};
pub use upsert::{Chunking, NewPoint};
pub use usage::{GraphQuota, Limit, Quota, Usage};
pub use values::{Id, Selection, Sparse, Vector};
pub use wire::{Response, path_segment};
