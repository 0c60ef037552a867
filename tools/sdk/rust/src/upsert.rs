//! The one upsert for texts and vectors.

use std::borrow::Borrow;
use std::cell::RefCell;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use ureq::http::Method;

use crate::batches::{Route, Row};
use crate::values::finite;
use crate::wire::{Call, collection_path, encode};
use crate::{BatchResult, Client, Id, Result, Sparse, Vector, Write};

/// A vector, a text or both. Without an id it gets a UUID.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewPoint {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<Id>,
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finite")]
    pub vector: Option<Vec<f32>>,
    /// A JSON object.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payload: Option<Value>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub named_vectors: BTreeMap<String, Vector>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sparse: Option<Sparse>,
    /// In Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<u64>,
    /// Alone it is chunked and embedded; beside a vector it is stored for keyword search.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

impl NewPoint {
    pub fn new(id: impl Into<Id>, vector: impl Into<Vec<f32>>) -> Self {
        Self { id: Some(id.into()), vector: Some(vector.into()), ..Self::default() }
    }

    pub fn from_text(id: impl Into<Id>, text: impl Into<String>) -> Self {
        Self { id: Some(id.into()), text: Some(text.into()), ..Self::default() }
    }

    #[must_use]
    pub fn with_payload(self, payload: Value) -> Self {
        Self { payload: Some(payload), ..self }
    }
}

/// How long texts are split. Sizes are in bytes, and `None` takes the node's default.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Chunking {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auto_chunk: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub chunk_size: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub chunk_overlap: Option<u32>,
}

#[derive(Deserialize)]
struct Reply {
    status: String,
    ids: Option<Vec<String>>,
}

impl Client {
    /// Writes any number of vectors and texts, and creates a missing collection. A refused batch ends the call.
    pub fn upsert_points(
        &self,
        collection: &str,
        points: impl IntoIterator<Item: Borrow<NewPoint>>,
        chunking: &Chunking,
    ) -> Result<BatchResult> {
        self.write().upsert_points(collection, points, chunking)
    }
}

impl Write<'_> {
    /// See [`Client::upsert_points`].
    pub fn upsert_points(
        self,
        collection: &str,
        points: impl IntoIterator<Item: Borrow<NewPoint>>,
        chunking: &Chunking,
    ) -> Result<BatchResult> {
        let (client, path) = (self.client, collection_path(collection, "/points")?);
        let options = encode(chunking)?;
        let closing: &[u8] = if *chunking == Chunking::default() { b"]" } else { b"]," };
        let (given, are_texts) = (RefCell::new(Vec::new()), RefCell::new(Vec::new()));
        let items = points.into_iter().map(|point| {
            let point: &NewPoint = point.borrow();
            let id = json!(point.id);
            given.borrow_mut().push(id.as_str().map_or_else(|| id.to_string(), str::to_owned));
            are_texts.borrow_mut().push(point.text.is_some() && point.vector.is_none());
            encode(point)
        });
        let is_text = |index: usize| RefCell::borrow(&are_texts)[index];
        self.send_batches(items, Route { is_text: &is_text, ..Route::PLAIN }, &|items, indexes, request_id| {
            let body = [br#"{"points":["#.as_slice(), items, closing, &options[1..]].concat();
            let response =
                client.send(Call { body, request_id: Some(request_id), ..Call::new(Method::POST, &path) })?;
            let reply: Reply = response.json()?;
            // The node does not repeat the ids of vectors that all have one.
            let ids =
                reply.ids.unwrap_or_else(|| indexes.iter().map(|&n| RefCell::borrow(&given)[n].clone()).collect());
            if reply.status != "acknowledged" || ids.len() != indexes.len() {
                return Err(response.unexpected());
            }
            let rows = ids.into_iter().map(|id| Row { status: "ok".to_owned(), id: Some(id), ..Row::default() });
            Ok((rows.collect(), response))
        })
    }
}
