//! Searches.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::batches::report;
use crate::values::{finite, none_if_empty};
use crate::wire::{Call, collection_path};
use crate::{Client, Error, ItemFailure, Result, Selection, Sparse, Vector};

const MAX_BATCH_QUERIES: usize = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    Keyword,
    Semantic,
    Hybrid,
}

/// Reorders the best candidates with a reranking model. `None` takes the node's default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Rerank {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provider: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub candidates: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub query: Option<String>,
}

/// Has a `text`, a `vector` or both. `None` takes the node's default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueryOptions {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vector: Option<Vector>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub using: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sparse: Option<Sparse>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sparse_using: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mode: Option<Mode>,
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finite")]
    pub alpha: Option<f32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub filter: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offset: Option<u32>,
    /// With `rerank`, it bounds the reranker's score.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finite")]
    pub threshold: Option<f32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rerank: Option<Rerank>,
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finite")]
    pub diversity: Option<f32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group_by: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group_size: Option<u32>,
    /// Each hit brings so many chunks before and after it, at most 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub window: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub with_payload: Option<Selection>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub with_vector: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ef: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exact: Option<bool>,
}

/// A hit's score in each stage that found or judged it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StageScores {
    pub vector: Option<f32>,
    pub text: Option<f32>,
    pub rerank: Option<f32>,
}

/// A chunk beside a hit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Neighbour {
    pub id: String,
    #[serde(default)]
    pub payload: Value,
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
    /// Set if the hit was fused or reranked.
    pub scores: Option<StageScores>,
    /// Up to `window` chunks before the hit, in the order of their document.
    #[serde(default)]
    pub before: Vec<Neighbour>,
    /// Up to `window` chunks after it.
    #[serde(default)]
    pub after: Vec<Neighbour>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SearchResult {
    #[serde(alias = "results")]
    pub hits: Vec<Hit>,
    /// How old the data can be, if a replica served the read.
    pub staleness_ms: Option<u64>,
    /// How the node searched.
    pub mode: Option<Mode>,
}

impl Client {
    /// Searches by words, by meaning or by both.
    pub fn query(&self, collection: &str, options: &QueryOptions) -> Result<SearchResult> {
        let response = self.send(Call::post(collection_path(collection, "/query")?, options)?)?;
        Ok(SearchResult { staleness_ms: response.staleness_ms(), ..response.json()? })
    }

    /// Like [`Client::query`], for any number. Ends with [`crate::ErrorKind::Batch`] if some failed; see
    /// [`Error::results`].
    pub fn search_batch(&self, collection: &str, queries: &[QueryOptions]) -> Result<Vec<SearchResult>> {
        #[derive(Serialize)]
        struct Body<'a> {
            queries: &'a [QueryOptions],
        }
        let path = collection_path(collection, "/query/batch")?;
        let (mut results, mut failures) = (Vec::new(), Vec::new());
        for batch in queries.chunks(MAX_BATCH_QUERIES) {
            let response = self.send(Call::post(&path, &Body { queries: batch })?.reporting_items())?;
            for row in report(&response, batch.len())?.results {
                if row.status == "ok" {
                    let staleness_ms = response.staleness_ms();
                    results.push(Some(SearchResult { hits: row.results, staleness_ms, mode: row.mode }));
                } else {
                    failures.push(ItemFailure { index: results.len(), code: row.code, message: row.error });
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
}
