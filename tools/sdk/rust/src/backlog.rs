//! Waiting for the model: a collection's backlog, and changing its model.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::wire::{Call, add_param, collection_path};
use crate::{Client, Error, ErrorKind, Response, Result};

const POLL_TIME: Duration = Duration::from_secs(10);

/// The documents and chunks that wait for the model, and the documents that have failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Backlog {
    pub documents: u64,
    pub chunks: u64,
    pub failed: u64,
    /// Puts are refused while so many chunks wait.
    pub chunks_max: u64,
    /// Why it does not shrink.
    pub stalled: Option<String>,
}

/// Lets [`Client::backlog`] wait for up to `wait`, while more than `until_chunks` chunks are left.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BacklogOptions {
    pub wait: Duration,
    pub until_chunks: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reembedding {
    pub collection: String,
    /// Its documents, texts and other points.
    pub total: u64,
}

#[derive(Deserialize)]
struct ReembeddingStep {
    collection: String,
    state: String,
    total: u64,
    chunks_to_embed: u64,
    cursor: Option<String>,
    stalled: Option<String>,
}

/// Ends a wait when more than `retries` answers in a row are stalled and show no progress.
struct StallWatch<'a> {
    collection: &'a str,
    retries: u32,
    stalls: u32,
    chunks: u64,
}

impl<'a> StallWatch<'a> {
    fn new(collection: &'a str, retries: u32) -> Self {
        Self { collection, retries, stalls: 0, chunks: 0 }
    }

    fn see(&mut self, chunks: u64, stalled: Option<&str>) -> Result<()> {
        self.stalls = if stalled.is_some() && chunks >= self.chunks { self.stalls.saturating_add(1) } else { 0 };
        self.chunks = chunks;
        let Some(why) = stalled.filter(|_| self.stalls > self.retries) else { return Ok(()) };
        let message = format!("the embedding of collection {:?} is stalled: {why}", self.collection);
        Err(Error::new(ErrorKind::Unavailable, message))
    }
}

impl Client {
    /// What waits for the model.
    pub fn backlog(&self, collection: &str, options: &BacklogOptions) -> Result<Backlog> {
        let mut target = collection_path(collection, "/backlog")?;
        add_param(&mut target, "wait_ms", &options.wait.as_millis().to_string());
        add_param(&mut target, "until_chunks", &options.until_chunks.to_string());
        self.send(Call::get(target))?.json()
    }

    /// Returns when no document is pending; see `failed`. Fails with [`ErrorKind::Unavailable`] if the embedding stays
    /// stalled.
    pub fn wait_until_embedded(&self, collection: &str) -> Result<Backlog> {
        self.wait_for_backlog(collection, 0)
    }

    /// Embeds a collection again with another provider, while searches go on. Another call continues it.
    pub fn reembed(&self, collection: &str, provider: &str) -> Result<Reembedding> {
        let path = collection_path(collection, "/reembed")?;
        let mut watch = StallWatch::new(collection, self.options.retries);
        let mut body = json!({"embedding_provider": provider});
        loop {
            let step: ReembeddingStep = self.write().send(Call::post(&path, &body)?)?.json()?;
            if step.state == "completed" {
                return Ok(Reembedding { collection: step.collection, total: step.total });
            }
            watch.see(step.chunks_to_embed, step.stalled.as_deref())?;
            body["cursor"] = step.cursor.unwrap_or_default().into();
        }
    }

    fn wait_for_backlog(&self, collection: &str, until_chunks: u64) -> Result<Backlog> {
        let mut watch = StallWatch::new(collection, self.options.retries);
        loop {
            let waiting = self.backlog(collection, &BacklogOptions { wait: POLL_TIME, until_chunks })?;
            if waiting.chunks <= until_chunks {
                return Ok(waiting);
            }
            watch.see(waiting.chunks, waiting.stalled.as_deref())?;
        }
    }

    /// Returns whether the backlog had room without a wait.
    fn wait_for_room(&self, collection: &str) -> Result<bool> {
        let waiting = self.backlog(collection, &BacklogOptions::default())?;
        let enough = waiting.chunks_max * 3 / 4;
        if waiting.chunks <= enough { Ok(true) } else { self.wait_for_backlog(collection, enough).map(|_| false) }
    }

    pub(crate) fn put_when_there_is_room(&self, collection: &str, call: &Call) -> Result<Response> {
        let (mut outcome_unknown, mut had_room) = (false, false);
        let mut error = loop {
            let refusal = match self.send(call.clone()) {
                Ok(response) => return Ok(response),
                Err(refusal) => refusal,
            };
            outcome_unknown |= refusal.outcome_unknown();
            if refusal.code() != Some("QUEUE_FULL") || refusal.retry_after() > Some(self.options.max_retry_after) {
                break refusal;
            }
            match self.wait_for_room(collection) {
                // The backlog may have just shrunk. If it has room twice, another queue is full.
                Ok(true) if had_room => break refusal,
                Ok(has_room) => had_room = has_room,
                Err(error) => break error,
            }
        };
        error.facts.outcome_unknown = outcome_unknown;
        error.facts.request_id.clone_from(&call.request_id);
        Err(error)
    }
}
