//! Reads of points, and changes that are not batched.

use std::collections::BTreeMap;
use std::vec;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::values::{finite, none_if_empty};
use crate::wire::{Call, add_param, collection_path};
use crate::{Client, Id, Result, Sparse, Vector, Write};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StoredPoint {
    pub id: String,
    /// `None` if the point has no default vector, or if vectors were not requested.
    #[serde(default, deserialize_with = "none_if_empty")]
    pub vector: Option<Vec<f32>>,
    #[serde(default)]
    pub payload: Value,
    #[serde(default)]
    pub named_vectors: BTreeMap<String, Vector>,
    pub sparse: Option<Sparse>,
    pub version: u64,
    /// In Unix milliseconds.
    pub expires_at: Option<u64>,
    #[serde(default)]
    pub chunk_ids: Vec<String>,
    /// How old the data can be, if a replica served the read.
    pub staleness_ms: Option<u64>,
}

/// The parts of a point to replace.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Changes {
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finite")]
    pub vector: Option<Vec<f32>>,
    /// `None` deletes that vector.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub named_vectors: BTreeMap<String, Option<Vector>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sparse: Option<Sparse>,
    /// Replaces the payload. The text stays, unless it names `content`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payload: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub if_version: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PageOptions {
    /// The `next_cursor` of an earlier page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// The most points of a page; 100 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub filter: Option<Value>,
    pub include_vectors: bool,
}

/// Any page can be shorter than the limit; only the last has no `next_cursor`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Page {
    #[serde(alias = "vectors")]
    pub points: Vec<StoredPoint>,
    pub next_cursor: Option<String>,
    pub staleness_ms: Option<u64>,
}

impl Client {
    /// Reads a point or a whole text. Fails with [`crate::ErrorKind::NotFound`] if there is none.
    pub fn get(&self, collection: &str, id: impl Into<Id>) -> Result<StoredPoint> {
        let response = self.send(Call::post("/vector", &json!({"collection": collection, "id": id.into()}))?)?;
        Ok(StoredPoint { staleness_ms: response.staleness_ms(), ..response.json()? })
    }

    /// Fails with [`crate::ErrorKind::Conflict`] if `if_version` does not match.
    pub fn update(&self, collection: &str, id: impl Into<Id>, changes: &Changes) -> Result<StoredPoint> {
        self.write().update(collection, id, changes)
    }

    /// Returns the number of deleted points.
    pub fn delete_by_filter(&self, collection: &str, filter: &Value) -> Result<u64> {
        self.write().delete_by_filter(collection, filter)
    }

    /// Reads one page of points, in the byte order of their ids.
    pub fn page(&self, collection: &str, options: &PageOptions) -> Result<Page> {
        let mut target = collection_path(collection, "/vectors")?;
        // An empty cursor lets the node end a large first page early instead of refusing it.
        add_param(&mut target, "cursor", options.cursor.as_deref().unwrap_or_default());
        add_param(&mut target, "limit", &options.limit.unwrap_or(100).to_string());
        add_param(&mut target, "include_vectors", &options.include_vectors.to_string());
        if let Some(filter) = &options.filter {
            add_param(&mut target, "filter", &filter.to_string());
        }
        let response = self.send(Call::get(target))?;
        let mut page = Page { staleness_ms: response.staleness_ms(), ..response.json()? };
        for point in &mut page.points {
            point.staleness_ms = page.staleness_ms;
        }
        Ok(page)
    }

    /// Iterates over all matching points, and reads a page at a time.
    pub fn scroll<'a>(&'a self, collection: &'a str, options: PageOptions) -> Scroll<'a> {
        Scroll { client: self, collection, next_page: Some(options), points: vec::IntoIter::default() }
    }
}

impl Write<'_> {
    /// See [`Client::update`].
    pub fn update(self, collection: &str, id: impl Into<Id>, changes: &Changes) -> Result<StoredPoint> {
        #[derive(Serialize)]
        struct Body<'a> {
            collection: &'a str,
            id: Id,
            #[serde(flatten)]
            changes: &'a Changes,
        }
        self.send(Call::post("/update", &Body { collection, id: id.into(), changes })?)?.json()
    }

    /// See [`Client::delete_by_filter`].
    pub fn delete_by_filter(self, collection: &str, filter: &Value) -> Result<u64> {
        #[derive(Deserialize)]
        struct Reply {
            deleted: u64,
        }
        let path = collection_path(collection, "/vectors/delete_by_filter")?;
        let response = self.send(Call::post(path, &json!({"filter": filter, "with_results": false}))?)?;
        Ok(response.json::<Reply>()?.deleted)
    }
}

/// The iterator of [`Client::scroll`]. It ends after an error.
#[derive(Debug)]
#[must_use]
pub struct Scroll<'a> {
    client: &'a Client,
    collection: &'a str,
    next_page: Option<PageOptions>,
    points: vec::IntoIter<StoredPoint>,
}

impl Iterator for Scroll<'_> {
    type Item = Result<StoredPoint>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(point) = self.points.next() {
                return Some(Ok(point));
            }
            let options = self.next_page.take()?;
            let page = match self.client.page(self.collection, &options) {
                Ok(page) => page,
                Err(error) => return Some(Err(error)),
            };
            self.next_page = page.next_cursor.map(|cursor| PageOptions { cursor: Some(cursor), ..options });
            self.points = page.points.into_iter();
        }
    }
}
