//! Collections.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use ureq::http::Method;

use crate::wire::{Call, collection_path};
use crate::{Client, Result, Selection, Write};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Metric {
    Cosine,
    Euclidean,
    Dot,
    Manhattan,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Datatype {
    Float32,
    Float16,
    Uint8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum VectorType {
    Dense,
    Sparse,
    Multi,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub enum Quantization {
    None,
    Sq8,
    Pq,
    Binary,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Hnsw {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub m: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ef_construction: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ef_search: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sharding {
    pub shard_count: u32,
}

/// A named vector. `None` takes the node's default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct VectorConfig {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub r#type: Option<VectorType>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dimension: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metric: Option<Metric>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub datatype: Option<Datatype>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hnsw: Option<Hnsw>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quantization: Option<Quantization>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub idf: Option<bool>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Tokenizer {
    Standard,
    Code,
    Basic,
}

/// How texts are split into words. `None` takes the node's default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TextAnalysis {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tokenizer: Option<Tokenizer>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub accent_folding: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop_words: Option<Selection>,
    /// The payload keys that are searched by words, with their weights.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, u32>,
}

/// A collection and its default vector. `None` takes the node's default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CollectionConfig {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dimension: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metric: Option<Metric>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub datatype: Option<Datatype>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hnsw: Option<Hnsw>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quantization: Option<Quantization>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub named_vectors: BTreeMap<String, VectorConfig>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub embedding_provider: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sharding: Option<Sharding>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub write_consistency_factor: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replication_factor: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text_analysis: Option<TextAnalysis>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional_vector: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_disk: Option<bool>,
}

/// The main fields of a collection.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Collection {
    pub name: String,
    pub owner_id: Option<String>,
    pub description: String,
    pub dimension: u32,
    pub metric: String,
    #[serde(default)]
    pub named_vectors: BTreeMap<String, Value>,
    pub embedding_provider: String,
    /// `automatic`, `model`, `word_hashes`, `client` or `none`. `None` if the server is older than 0.3.0.
    pub vector_source: Option<String>,
    pub vector_count: u64,
    pub document_count: u64,
    pub size_bytes: u64,
    /// `ready`, `indexing` or `degraded`.
    pub status: String,
}

/// A collection that an upsert created.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CreatedCollection {
    pub name: String,
    pub dimension: u32,
    pub metric: String,
    pub embedding_provider: String,
}

impl Client {
    /// Fails with [`crate::ErrorKind::Conflict`] if the name is taken.
    pub fn create_collection(&self, name: &str, config: &CollectionConfig) -> Result<Collection> {
        self.write().create_collection(name, config)
    }

    pub fn get_collection(&self, name: &str) -> Result<Collection> {
        self.send(Call::get(collection_path(name, "")?))?.json()
    }

    pub fn list_collections(&self) -> Result<Vec<Collection>> {
        #[derive(Deserialize)]
        struct Reply {
            collections: Vec<Collection>,
            total: usize,
        }
        let mut found = Vec::new();
        loop {
            let page: Reply = self.send(Call::get(format!("/collections?offset={}", found.len())))?.json()?;
            let was_empty = page.collections.is_empty();
            found.extend(page.collections);
            if was_empty || found.len() >= page.total {
                return Ok(found);
            }
        }
    }

    pub fn delete_collection(&self, name: &str) -> Result<()> {
        self.write().delete_collection(name)
    }
}

impl Write<'_> {
    /// See [`Client::create_collection`].
    pub fn create_collection(self, name: &str, config: &CollectionConfig) -> Result<Collection> {
        #[derive(Serialize)]
        struct Body<'a> {
            name: &'a str,
            #[serde(flatten)]
            config: &'a CollectionConfig,
        }
        self.send(Call::post("/collections", &Body { name, config })?)?.json()
    }

    /// See [`Client::delete_collection`].
    pub fn delete_collection(self, name: &str) -> Result<()> {
        self.send(Call::new(Method::DELETE, collection_path(name, "")?)).map(drop)
    }
}
