//! Files, which the node reads and stores as documents.

use std::hash::{DefaultHasher, Hasher};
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
        if let Some(source) = &options.source {
            add_param(&mut target, "source", source);
        }
        add_param(&mut target, "replace", &(!options.no_replace).to_string());
        let mut body = Vec::new();
        if let Err(cause) = content.read_to_end(&mut body) {
            return Err(Error::argument(format!("the file {id:?} cannot be read: {cause}")).caused_by(cause));
        }
        let (body, media_type) = match &options.metadata {
            Some(metadata) => form_of(metadata, &body),
            None => (body, "application/octet-stream".to_owned()),
        };
        let headers = vec![("content-type".to_owned(), media_type)];
        let call = Call { body, headers, request_id: Some(self.request_id), ..Call::new(Method::PUT, target) };
        self.client.put_when_there_is_room(collection, &call)?.json()
    }
}

/// The boundary is not random, because a repeated request id needs the same body.
fn form_of(metadata: &Value, file: &[u8]) -> (Vec<u8>, String) {
    let mut hasher = DefaultHasher::new();
    hasher.write(file);
    let boundary = format!("{:016x}", hasher.finish());
    let part = |name| format!("--{boundary}\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n");
    let head = format!("{}{metadata}\r\n{}", part("metadata"), part("file"));
    let body = [head.as_bytes(), file, format!("\r\n--{boundary}--\r\n").as_bytes()].concat();
    (body, format!("multipart/form-data; boundary={boundary}"))
}
