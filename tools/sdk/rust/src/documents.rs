//! Documents, which the node embeds in the background.

use std::borrow::Borrow;
use std::time::Duration;
use std::vec;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use ureq::http::Method;

use crate::batches::Route;
use crate::wire::{Call, add_param, collection_path, encode, path_segment};
use crate::{BatchResult, Client, Result, Write};

const MAX_BATCH_BYTES: usize = 1 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Syntax {
    Markdown,
    Plain,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum DocumentStatus {
    Ready,
    Pending,
    Failed,
}

impl DocumentStatus {
    fn name(self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::Pending => "pending",
            Self::Failed => "failed",
        }
    }
}

/// A text of up to 16 MiB, which the node cuts into chunks and embeds in the background.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewDocument {
    pub id: String,
    pub text: String,
    /// A JSON object.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// The SHA-256 of the text by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hash: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub syntax: Option<Syntax>,
}

impl NewDocument {
    pub fn new(id: impl Into<String>, text: impl Into<String>) -> Self {
        Self { id: id.into(), text: text.into(), ..Self::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DocumentPut {
    pub id: String,
    pub status: DocumentStatus,
    pub changed: bool,
    pub chunks: u64,
    pub chunks_to_embed: u64,
    /// What the node could not read of a file, such as scanned pages.
    #[serde(default)]
    pub warnings: Vec<String>,
}

/// The version that was put last. A list has no `chunks_to_embed` and `text`, and `metadata` only on request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StoredDocument {
    pub id: String,
    pub status: DocumentStatus,
    /// Whether searches see this version or an earlier one.
    pub searchable: bool,
    pub hash: String,
    pub chunks: u64,
    pub source: Option<String>,
    pub error: Option<String>,
    pub chunks_to_embed: Option<u64>,
    pub metadata: Option<Value>,
    pub text: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct DocumentOptions {
    pub without_text: bool,
    /// How long to wait while the document is pending.
    pub wait: Duration,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DocumentPageOptions {
    /// The `next_cursor` of an earlier page.
    pub cursor: Option<String>,
    /// The most documents of a page; 100 by default.
    pub limit: Option<u32>,
    pub source: Option<String>,
    pub status: Option<DocumentStatus>,
    /// Selects by the metadata.
    pub filter: Option<Value>,
    /// A member of the metadata.
    pub order_by: Option<String>,
    pub descending: bool,
    pub with_metadata: bool,
}

/// Any page can be shorter than the limit; only the last has no `next_cursor`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DocumentPage {
    pub documents: Vec<StoredDocument>,
    pub next_cursor: Option<String>,
}

fn document_path(collection: &str, id: &str) -> Result<String> {
    collection_path(collection, &format!("/documents/{}", path_segment(id)?))
}

impl Client {
    /// Returns when the text is durable, which can be before it is embedded. Waits while the backlog is full.
    pub fn put_document(&self, collection: &str, document: &NewDocument) -> Result<DocumentPut> {
        self.write().put_document(collection, document)
    }

    /// Like [`Client::put_document`], for any number. Ends with [`crate::ErrorKind::Batch`] if some were rejected.
    pub fn put_documents(
        &self,
        collection: &str,
        documents: impl IntoIterator<Item: Borrow<NewDocument>>,
    ) -> Result<BatchResult> {
        self.write().put_documents(collection, documents)
    }

    /// Merges `metadata` into the document's, where null removes a member. Returns the document without its text.
    pub fn patch_document(&self, collection: &str, id: &str, metadata: &Value) -> Result<StoredDocument> {
        self.write().patch_document(collection, id, metadata)
    }

    /// Fails with [`crate::ErrorKind::NotFound`] if there is none.
    pub fn get_document(&self, collection: &str, id: &str, options: &DocumentOptions) -> Result<StoredDocument> {
        let mut target = document_path(collection, id)?;
        add_param(&mut target, "with_text", &(!options.without_text).to_string());
        add_param(&mut target, "wait_ms", &options.wait.as_millis().to_string());
        self.send(Call::get(target))?.json()
    }

    /// Reads one page of documents, without their texts.
    pub fn page_documents(&self, collection: &str, options: &DocumentPageOptions) -> Result<DocumentPage> {
        let mut target = collection_path(collection, "/documents")?;
        add_param(&mut target, "cursor", options.cursor.as_deref().unwrap_or_default());
        add_param(&mut target, "limit", &options.limit.unwrap_or(100).to_string());
        if let Some(source) = &options.source {
            add_param(&mut target, "source", source);
        }
        if let Some(status) = options.status {
            add_param(&mut target, "status", status.name());
        }
        if let Some(filter) = &options.filter {
            add_param(&mut target, "filter", &filter.to_string());
        }
        if let Some(key) = &options.order_by {
            add_param(&mut target, "order_by", key);
        }
        if options.descending {
            add_param(&mut target, "direction", "desc");
        }
        add_param(&mut target, "with_metadata", &options.with_metadata.to_string());
        self.send(Call::get(target))?.json()
    }

    /// Iterates over all matching documents without their texts, and reads a page at a time.
    pub fn list_documents<'a>(&'a self, collection: &'a str, options: DocumentPageOptions) -> Documents<'a> {
        Documents { client: self, collection, next_page: Some(options), documents: vec::IntoIter::default() }
    }

    /// Deletes a document, with a pending version. Fails with [`crate::ErrorKind::NotFound`] if there is none.
    pub fn delete_document(&self, collection: &str, id: &str) -> Result<()> {
        self.write().delete_document(collection, id)
    }
}

impl Write<'_> {
    /// See [`Client::put_document`].
    pub fn put_document(self, collection: &str, document: &NewDocument) -> Result<DocumentPut> {
        let call = Call::new(Method::PUT, document_path(collection, &document.id)?);
        let call = Call { body: encode(document)?, request_id: Some(self.request_id), ..call };
        self.client.put_when_there_is_room(collection, &call)?.json()
    }

    /// See [`Client::put_documents`].
    pub fn put_documents(
        self,
        collection: &str,
        documents: impl IntoIterator<Item: Borrow<NewDocument>>,
    ) -> Result<BatchResult> {
        let (client, path) = (self.client, collection_path(collection, "/documents")?);
        let items = documents.into_iter().map(|document| (encode::<NewDocument>(document.borrow()), 1));
        let send = &|call| client.put_when_there_is_room(collection, &call);
        let route = Route { send, path: &path, member: "documents", members: json!({}), max_bytes: MAX_BATCH_BYTES };
        self.send_batches(items, route)
    }

    /// See [`Client::patch_document`].
    pub fn patch_document(self, collection: &str, id: &str, metadata: &Value) -> Result<StoredDocument> {
        let call = Call::post(document_path(collection, id)?, &json!({"metadata": metadata}))?;
        self.send(Call { method: Method::PATCH, ..call })?.json()
    }

    /// See [`Client::delete_document`].
    pub fn delete_document(self, collection: &str, id: &str) -> Result<()> {
        self.send(Call::new(Method::DELETE, document_path(collection, id)?)).map(drop)
    }
}

/// The iterator of [`Client::list_documents`]. It ends after an error.
#[derive(Debug)]
#[must_use]
pub struct Documents<'a> {
    client: &'a Client,
    collection: &'a str,
    next_page: Option<DocumentPageOptions>,
    documents: vec::IntoIter<StoredDocument>,
}

impl Iterator for Documents<'_> {
    type Item = Result<StoredDocument>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(document) = self.documents.next() {
                return Some(Ok(document));
            }
            let options = self.next_page.take()?;
            let page = match self.client.page_documents(self.collection, &options) {
                Ok(page) => page,
                Err(error) => return Some(Err(error)),
            };
            self.next_page = page.next_cursor.map(|cursor| DocumentPageOptions { cursor: Some(cursor), ..options });
            self.documents = page.documents.into_iter();
        }
    }
}
