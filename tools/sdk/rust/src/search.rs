//! Searches.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::batches::rows;
use crate::values::{finite, none_if_empty};
use crate::wire::{Call, collection_path};
use crate::{Client, Error, ItemFailure, Result, Sparse, Vector};

const MAX_BATCH_QUERIES: usize = 100;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SearchParams {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ef: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exact: Option<bool>,
}

/// Common to all searches. `None` takes the node's default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SearchOptions {
    /// The named vector to search, instead of the default vector.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub using: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offset: Option<u32>,
    /// In the node's filter language.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub filter: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finite")]
    pub threshold: Option<f32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub params: Option<SearchParams>,
    pub include_vectors: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub include_payload: Option<bool>,
}

/// Has a text in `query`, or a `vector`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Query {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vector: Option<Vector>,
    #[serde(flatten)]
    pub options: SearchOptions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Algorithm {
    Rrf,
    Weighted,
}

/// Has a `vector` or a `query` for the dense search, and a `query` or a `query_sparse` for the other.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HybridQuery {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vector: Option<Vector>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query_sparse: Option<Sparse>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sparse_using: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub algorithm: Option<Algorithm>,
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finite")]
    pub alpha: Option<f32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dense_k: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sparse_k: Option<u32>,
    #[serde(flatten)]
    pub options: SearchOptions,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Hit {
    pub id: String,
    pub score: f32,
    #[serde(default, deserialize_with = "none_if_empty")]
    pub vector: Option<Vec<f32>>,
    #[serde(default)]
    pub payload: Value,
    #[serde(default)]
    pub named_vectors: BTreeMap<String, Vector>,
    pub distance: Option<f32>,
    /// The value of the key `group_by`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<Value>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SearchResult {
    #[serde(alias = "results")]
    pub hits: Vec<Hit>,
    /// How old the data can be, if a replica served the read.
    pub staleness_ms: Option<u64>,
}

/// A compact response does not repeat fields under the names that other clients expect.
#[derive(Serialize)]
struct Compact<'a, T> {
    compact: bool,
    #[serde(flatten)]
    query: &'a T,
}

fn compact<T>(query: &T) -> Compact<'_, T> {
    Compact { compact: true, query }
}

impl Client {
    /// Finds the nearest points.
    pub fn search(&self, collection: &str, vector: impl Into<Vector>, options: &SearchOptions) -> Result<SearchResult> {
        self.find(collection, "/search", &Query { query: None, vector: Some(vector.into()), options: options.clone() })
    }

    /// Searches by BM25, or by the text's embedding if the collection has an embedding endpoint.
    pub fn search_text(&self, collection: &str, text: &str, options: &SearchOptions) -> Result<SearchResult> {
        let query = Query { query: Some(text.to_owned()), vector: None, options: options.clone() };
        self.find(collection, "/search/text", &query)
    }

    /// Fuses a dense search with a text or sparse search.
    pub fn search_hybrid(&self, collection: &str, query: &HybridQuery) -> Result<SearchResult> {
        self.find(collection, "/hybrid_search", query)
    }

    /// Runs any number of queries. Ends with [`crate::ErrorKind::Batch`] if some failed; see [`Error::results`].
    pub fn search_batch(&self, collection: &str, queries: &[Query]) -> Result<Vec<SearchResult>> {
        #[derive(Serialize)]
        struct Body<'a> {
            collection: &'a str,
            queries: Vec<Compact<'a, Query>>,
        }
        let (mut results, mut failures) = (Vec::new(), Vec::new());
        for batch in queries.chunks(MAX_BATCH_QUERIES) {
            let body = Body { collection, queries: batch.iter().map(compact).collect() };
            let response = self.send(Call::post("/batch_search", &body)?.reporting_items())?;
            for row in rows(&response, batch.len())? {
                if row.status == "ok" {
                    results.push(Some(SearchResult { hits: row.results, staleness_ms: response.staleness_ms() }));
                } else {
                    failures.push(ItemFailure { index: results.len(), code: None, message: row.error });
                    results.push(None);
                }
            }
        }
        let Some(mut error) = Error::of_items(&failures, results.len()) else {
            return Ok(results.into_iter().flatten().collect());
        };
        error.facts.results = results;
        Err(error)
    }

    fn find(&self, collection: &str, route: &str, query: &impl Serialize) -> Result<SearchResult> {
        let response = self.send(Call::post(collection_path(collection, route)?, &compact(query))?)?;
        Ok(SearchResult { staleness_ms: response.staleness_ms(), ..response.json()? })
    }
}
