//! Writes of any number of items.

use std::mem;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use ureq::http::Method;

use crate::wire::{Call, encode};
use crate::{Client, CreatedCollection, Error, Hit, Id, Mode, Response, Result, Write};

pub(crate) const MAX_BATCH_BYTES: usize = 8 << 20;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ItemFailure {
    /// Counts from the start of the call's input.
    pub index: usize,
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
    /// Set if this call created the collection.
    pub created_collection: Option<CreatedCollection>,
}

impl Client {
    /// Deletes points and texts. Ids that do not exist are no error, and are listed in `missing`.
    pub fn delete(&self, collection: &str, ids: impl IntoIterator<Item: Into<Id>>) -> Result<BatchResult> {
        self.write().delete(collection, ids)
    }
}

impl Write<'_> {
    /// See [`Client::delete`].
    pub fn delete(self, collection: &str, ids: impl IntoIterator<Item: Into<Id>>) -> Result<BatchResult> {
        let items = ids.into_iter().map(|id| (encode::<Id>(&id.into()), 1));
        let (client, members) = (self.client, json!({"collection": collection}));
        let send = |call| client.send(call);
        let route = Route { send: &send, path: "/batch_delete", member: "ids", members, max_bytes: MAX_BATCH_BYTES };
        self.send_batches(items, route)
    }

    /// Each encoded item comes with how many times its bytes count.
    pub(crate) fn send_batches(
        self,
        mut items: impl Iterator<Item = (Result<Vec<u8>>, usize)>,
        route: Route<'_>,
    ) -> Result<BatchResult> {
        let result = BatchResult::default();
        let mut writer = BatchWriter { write: &self, route, result, sent: 0, items: vec![], bytes: 0 };
        let outcome = items.try_for_each(|(item, weight)| writer.add(item, weight)).and_then(|()| writer.flush());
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
    pub code: Option<String>,
    pub error: String,
    pub error_type: Option<String>,
    pub results: Vec<Hit>,
    pub mode: Option<Mode>,
}

#[derive(Deserialize)]
pub(crate) struct Report {
    #[serde(alias = "documents")]
    pub results: Vec<Row>,
    created_collection: Option<CreatedCollection>,
}

pub(crate) fn report(response: &Response, count: usize) -> Result<Report> {
    let report: Report = response.json()?;
    if report.results.len() == count { Ok(report) } else { Err(response.unexpected()) }
}

/// Where batches go. A body has the items as `member`, beside the object `members`.
pub(crate) struct Route<'a> {
    pub send: &'a dyn Fn(Call) -> Result<Response>,
    pub path: &'a str,
    pub member: &'a str,
    pub members: Value,
    pub max_bytes: usize,
}

/// Collects encoded items, and sends them when a batch is full.
struct BatchWriter<'a> {
    write: &'a Write<'a>,
    route: Route<'a>,
    result: BatchResult,
    sent: usize,
    /// With their indexes.
    items: Vec<(usize, Vec<u8>)>,
    bytes: usize,
}

impl BatchWriter<'_> {
    fn add(&mut self, item: Result<Vec<u8>>, weight: usize) -> Result<()> {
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
        if self.bytes + weight * encoded.len() > self.route.max_bytes {
            self.flush()?;
        }
        self.bytes += weight * encoded.len();
        self.items.push((index, encoded));
        if self.items.len() == self.write.client.options.batch_size { self.flush() } else { Ok(()) }
    }

    fn flush(&mut self) -> Result<()> {
        if self.items.is_empty() {
            return Ok(());
        }
        let (indexes, items): (Vec<usize>, Vec<Vec<u8>>) = mem::take(&mut self.items).into_iter().unzip();
        let Route { send, path, member, members, .. } = &self.route;
        let others = encode(members)?;
        let closing: &[u8] = if others == b"{}" { b"]" } else { b"]," };
        let body = [format!(r#"{{"{member}":["#).as_bytes(), &items.join(&b','), closing, &others[1..]].concat();
        let request_id = Some(format!("{}.{}", self.write.request_id, self.sent));
        let response = send(Call { body, request_id, ..Call::new(Method::POST, *path) }.reporting_items())?;
        let Report { results, created_collection } = report(&response, items.len())?;
        self.result.created_collection = self.result.created_collection.take().or(created_collection);
        indexes.into_iter().zip(results).for_each(|(index, row)| self.account(index, row));
        (self.sent, self.bytes) = (self.sent + 1, 0);
        Ok(())
    }

    fn account(&mut self, index: usize, row: Row) {
        let code = row.code.or(row.error_type.map(|name| name.to_ascii_uppercase()));
        if !matches!(row.status.as_str(), "error" | "rejected") {
            self.result.ids[index] = row.id;
        } else if code.as_deref() == Some("VECTOR_NOT_FOUND") && self.route.member == "ids" {
            self.result.missing.extend(row.id);
        } else {
            self.result.failures.push(ItemFailure { index, code, message: row.error });
        }
    }
}
