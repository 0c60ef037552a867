//! Writes of any number of items.

use std::borrow::Borrow;
use std::collections::BTreeMap;
use std::mem;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use ureq::http::Method;

use crate::text_budget::{TextBudget, work_of_text};
use crate::values::finite;
use crate::wire::{Call, encode};
use crate::{Client, Error, ErrorKind, Hit, Id, Response, Result, Sparse, Vector, Write};

const MAX_BATCH_BYTES: usize = 8 << 20;

/// A point to write. Without an id it gets a UUID.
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
}

impl Point {
    pub fn new(id: impl Into<Id>, vector: impl Into<Vec<f32>>) -> Self {
        Self { id: Some(id.into()), vector: Some(vector.into()), ..Self::default() }
    }

    #[must_use]
    pub fn with_payload(self, payload: Value) -> Self {
        Self { payload: Some(payload), ..self }
    }
}

/// A text to embed and store. A long one is split into chunks.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Text {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<Id>,
    pub text: String,
    /// A JSON object.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Value>,
    /// In Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auto_chunk: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub chunk_size: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub chunk_overlap: Option<u32>,
}

impl Text {
    pub fn new(id: impl Into<Id>, text: impl Into<String>) -> Self {
        Self { id: Some(id.into()), text: text.into(), ..Self::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ItemFailure {
    /// Counts from the start of the call's input.
    pub index: usize,
    /// The node gives none for a failed query.
    pub code: Option<String>,
    pub message: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BatchResult {
    /// An entry for each item, in order: its id, or `None` if it failed or was not found.
    pub ids: Vec<Option<String>>,
    pub failures: Vec<ItemFailure>,
    /// The ids to delete that did not exist.
    pub missing: Vec<String>,
}

impl Client {
    /// Writes any number of points, and creates a missing collection. Ends with [`crate::ErrorKind::Batch`] if some
    /// failed.
    pub fn upsert(&self, collection: &str, points: impl IntoIterator<Item: Borrow<Point>>) -> Result<BatchResult> {
        self.write().upsert(collection, points)
    }

    /// Like [`Client::upsert`], for texts. A text's id stands for all its chunks.
    pub fn upsert_texts(&self, collection: &str, texts: impl IntoIterator<Item: Borrow<Text>>) -> Result<BatchResult> {
        self.write().upsert_texts(collection, texts)
    }

    /// Deletes points and texts. Ids that do not exist are no error, and are listed in `missing`.
    pub fn delete(&self, collection: &str, ids: impl IntoIterator<Item: Into<Id>>) -> Result<BatchResult> {
        self.write().delete(collection, ids)
    }
}

impl Write<'_> {
    /// See [`Client::upsert`].
    pub fn upsert(self, collection: &str, points: impl IntoIterator<Item: Borrow<Point>>) -> Result<BatchResult> {
        let items = points.into_iter().map(|point| encode::<Point>(point.borrow()));
        self.in_batches("/insert_vectors", "vectors", collection, items)
    }

    /// See [`Client::upsert_texts`].
    pub fn upsert_texts(self, collection: &str, texts: impl IntoIterator<Item: Borrow<Text>>) -> Result<BatchResult> {
        let items = texts.into_iter().map(|text| encode::<Text>(text.borrow()));
        self.in_batches("/insert_texts", "texts", collection, items)
    }

    /// See [`Client::delete`].
    pub fn delete(self, collection: &str, ids: impl IntoIterator<Item: Into<Id>>) -> Result<BatchResult> {
        self.in_batches("/batch_delete", "ids", collection, ids.into_iter().map(|id| encode::<Id>(&id.into())))
    }

    fn in_batches(
        self,
        path: &str,
        member: &str,
        collection: &str,
        items: impl Iterator<Item = Result<Vec<u8>>>,
    ) -> Result<BatchResult> {
        let client = self.client;
        let opening = format!(r#"{{"collection":{},"{member}":["#, Value::from(collection));
        let is_text = |_: usize| member == "texts";
        let route = Route { is_text: &is_text, deletes: member == "ids", ..Route::PLAIN };
        self.send_batches(items, route, &|items, indexes, request_id| {
            let body = [opening.as_bytes(), items, b"]}"].concat();
            let call = Call { body, request_id: Some(request_id), ..Call::new(Method::POST, path) }.reporting_items();
            let response = client.send(call)?;
            Ok((rows(&response, indexes.len())?, response))
        })
    }

    pub(crate) fn send_batches(
        self,
        mut items: impl Iterator<Item = Result<Vec<u8>>>,
        route: Route<'_>,
        send: SendBatch<'_>,
    ) -> Result<BatchResult> {
        let (result, budget) = (BatchResult::default(), TextBudget::new());
        let mut writer = BatchWriter { write: &self, send, route, result, budget, sent: 0, items: vec![], bytes: 0 };
        let outcome = items.try_for_each(|item| writer.add(item)).and_then(|()| writer.flush());
        let mut result = writer.result;
        result.failures.sort_by_key(|failure| failure.index);
        let Some(mut error) = outcome.err().or_else(|| Error::of_items(&result.failures, result.ids.len())) else {
            return Ok(result);
        };
        error.facts.partial = Some(result);
        error.facts.request_id = Some(self.request_id);
        Err(error)
    }
}

/// What the node reports on one item.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Row {
    pub status: String,
    pub id: Option<String>,
    pub client_id: Option<String>,
    pub error: String,
    pub error_type: Option<String>,
    pub results: Vec<Hit>,
}

pub(crate) fn rows(response: &Response, count: usize) -> Result<Vec<Row>> {
    #[derive(Deserialize)]
    struct Reply {
        results: Vec<Row>,
    }
    let Reply { results } = response.json()?;
    if results.len() == count { Ok(results) } else { Err(response.unexpected()) }
}

/// Takes the items separated by commas, their indexes and the request id. Gives a row for each item.
type SendBatch<'a> = &'a dyn Fn(&[u8], &[usize], String) -> Result<(Vec<Row>, Response)>;

/// How the items of a route are batched.
pub(crate) struct Route<'a> {
    /// Whether the request embeds the item with this index.
    pub is_text: &'a dyn Fn(usize) -> bool,
    pub deletes: bool,
    pub max_bytes: usize,
}

impl Route<'_> {
    pub const PLAIN: Self = Self { is_text: &|_| false, deletes: false, max_bytes: MAX_BATCH_BYTES };
}

/// Collects encoded items, and sends them when a batch is full.
struct BatchWriter<'a> {
    write: &'a Write<'a>,
    send: SendBatch<'a>,
    route: Route<'a>,
    result: BatchResult,
    budget: TextBudget,
    sent: usize,
    /// With their indexes.
    items: Vec<(usize, Vec<u8>)>,
    /// Of the items and the commas between them.
    bytes: usize,
}

impl BatchWriter<'_> {
    fn add(&mut self, item: Result<Vec<u8>>) -> Result<()> {
        let index = self.result.ids.len();
        self.result.ids.push(None);
        let encoded = match item {
            Ok(encoded) => encoded,
            Err(error) => {
                // An item that JSON cannot hold fails alone, as it would on the node.
                let code = Some("VALIDATION_ERROR".to_owned());
                self.result.failures.push(ItemFailure { index, code, message: error.to_string() });
                return Ok(());
            }
        };
        if self.bytes + encoded.len() > self.route.max_bytes {
            self.flush()?;
        }
        self.bytes += usize::from(!self.items.is_empty()) + encoded.len();
        self.items.push((index, encoded));
        if self.items.len() == self.write.client.options.batch_size { self.flush() } else { Ok(()) }
    }

    fn flush(&mut self) -> Result<()> {
        self.bytes = 0;
        let (indexes, items): (Vec<usize>, Vec<Vec<u8>>) = mem::take(&mut self.items).into_iter().unzip();
        let mut done = 0;
        while done < items.len() {
            let rows = self.send_part(&items[done..], &indexes[done..])?;
            self.sent += 1;
            for row in rows {
                self.account(indexes[done], row);
                done += 1;
            }
        }
        Ok(())
    }

    /// Sends the first items, as many as the budget allows, and gives a row for each.
    fn send_part(&mut self, items: &[Vec<u8>], indexes: &[usize]) -> Result<Vec<Row>> {
        let work = |n: usize| if (self.route.is_text)(indexes[n]) { work_of_text(&items[n]) } else { 0 };
        let works: Vec<usize> = (0..items.len()).map(work).collect();
        let mut cuts = self.budget.cuts(&works).into_iter().peekable();
        loop {
            let cut = cuts.next().expect("there is a first cut, and the last one returns");
            let request_id = format!("{}.{}", self.write.request_id, self.sent);
            match (self.send)(&items[..cut.count].join(&b','), &indexes[..cut.count], request_id) {
                Ok((rows, response)) => {
                    self.budget.record(cut, response.deadline_share);
                    return Ok(rows);
                }
                Err(error) if error.kind() == ErrorKind::Conflict && cuts.peek().is_some() => {}
                Err(error) => return Err(error),
            }
        }
    }

    fn account(&mut self, index: usize, row: Row) {
        let code = row.error_type.map(|name| name.to_ascii_uppercase());
        if row.status == "ok" {
            self.result.ids[index] = row.id.or(row.client_id);
        } else if code.as_deref() == Some("VECTOR_NOT_FOUND") && self.route.deletes {
            self.result.missing.extend(row.id);
        } else {
            self.result.failures.push(ItemFailure { index, code, message: row.error });
        }
    }
}
