//! Writes of texts and vectors.

use std::borrow::Borrow;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::batches::{MAX_BATCH_BYTES, Route};
use crate::values::finite;
use crate::wire::{collection_path, encode};
use crate::{BatchResult, Client, Id, Result, Sparse, Vector, Write};

/// The node embeds a text within the request's deadline, so a request has at most 256 KiB of them.
const TEXT_WEIGHT: usize = 32;

/// Another name of [`Point`].
pub type NewPoint = Point;

/// A vector, a text or both. Without an id it gets a UUID.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Point {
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

impl Point {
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

impl Client {
    /// [`Client::upsert_points`] with the default chunking.
    pub fn upsert(&self, collection: &str, points: impl IntoIterator<Item: Borrow<Point>>) -> Result<BatchResult> {
        self.write().upsert(collection, points)
    }

    /// Writes any number of vectors and texts, and creates a missing collection. Ends with
    /// [`crate::ErrorKind::Batch`] if some failed.
    pub fn upsert_points(
        &self,
        collection: &str,
        points: impl IntoIterator<Item: Borrow<Point>>,
        chunking: &Chunking,
    ) -> Result<BatchResult> {
        self.write().upsert_points(collection, points, chunking)
    }
}

impl Write<'_> {
    /// See [`Client::upsert`].
    pub fn upsert(self, collection: &str, points: impl IntoIterator<Item: Borrow<Point>>) -> Result<BatchResult> {
        self.upsert_points(collection, points, &Chunking::default())
    }

    /// See [`Client::upsert_points`].
    pub fn upsert_points(
        self,
        collection: &str,
        points: impl IntoIterator<Item: Borrow<Point>>,
        chunking: &Chunking,
    ) -> Result<BatchResult> {
        let (client, path) = (self.client, collection_path(collection, "/points")?);
        let items = points.into_iter().map(|point| {
            let point: &Point = point.borrow();
            (encode(point), if point.text.is_some() && point.vector.is_none() { TEXT_WEIGHT } else { 1 })
        });
        let mut members = json!(chunking);
        members["continue_on_error"] = true.into();
        let send = |call| client.send(call);
        let route = Route { send: &send, path: &path, member: "points", members, max_bytes: MAX_BATCH_BYTES };
        self.send_batches(items, route)
    }
}
