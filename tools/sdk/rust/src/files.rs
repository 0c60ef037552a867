//! Files, which the node reads and stores as documents.

use std::io::Read;

use serde_json::Value;
use ureq::http::Method;

use crate::wire::{Call, add_param, collection_path, path_segment};
use crate::{Client, DocumentPut, Error, Result, Write};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct FileOptions {
    /// A JSON object, which replaces the stored metadata.
    pub metadata: Option<Value>,
    pub source: Option<String>,
    /// Fails with [`crate::ErrorKind::Conflict`] if the id has other content.
    pub no_replace: bool,
}

impl Client {
    /// Like [`Client::put_document`], for a file that the node reads; see `warnings`. The ending of `id` chooses the
    /// format. `content` is, for example, a [`std::fs::File`] or a slice of bytes.
    pub fn put_file(
        &self,
        collection: &str,
        id: &str,
        content: impl Read,
        options: &FileOptions,
    ) -> Result<DocumentPut> {
        self.write().put_file(collection, id, content, options)
    }
}

impl Write<'_> {
    /// See [`Client::put_file`].
    pub fn put_file(
        self,
        collection: &str,
        id: &str,
        mut content: impl Read,
        options: &FileOptions,
    ) -> Result<DocumentPut> {
        let mut target = collection_path(collection, &format!("/files/{}", path_segment(id)?))?;
        if let Some(metadata) = &options.metadata {
            add_param(&mut target, "metadata", &metadata.to_string());
        }
        if let Some(source) = &options.source {
            add_param(&mut target, "source", source);
        }
        add_param(&mut target, "replace", &(!options.no_replace).to_string());
        let mut body = Vec::new();
        if let Err(cause) = content.read_to_end(&mut body) {
            return Err(Error::argument(format!("the file {id:?} cannot be read: {cause}")).caused_by(cause));
        }
        let headers = vec![("content-type".to_owned(), "application/octet-stream".to_owned())];
        let call = Call { body, headers, request_id: Some(self.request_id), ..Call::new(Method::PUT, target) };
        self.client.put_when_there_is_room(collection, &call)?.json()
    }
}
