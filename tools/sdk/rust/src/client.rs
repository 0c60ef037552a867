//! The client. Its methods are in the modules of their subjects.

use std::sync::Arc;

use uuid::Uuid;

use crate::connection::Connections;
use crate::retry::Endpoints;
use crate::wire::{Call, is_visible_ascii};
use crate::{Error, Options, Response, Result, Tls};

/// A client of one node, or of several nodes of one cluster. Threads can share it, and clones share its connections.
#[derive(Clone, Debug)]
pub struct Client {
    pub(crate) options: Options,
    pub(crate) endpoints: Arc<Endpoints>,
    pub(crate) connections: Connections,
}

impl Client {
    /// A client of these http or https URLs that trusts the system's CAs. It does not connect yet.
    pub fn new(endpoints: impl IntoIterator<Item: AsRef<str>>, options: Options) -> Result<Self> {
        Self::with_tls(endpoints, options, Tls::default())
    }

    /// Like [`Client::new`], with other CAs or a client certificate.
    pub fn with_tls(endpoints: impl IntoIterator<Item: AsRef<str>>, options: Options, tls: Tls) -> Result<Self> {
        let endpoints = Arc::new(Endpoints::new(endpoints)?);
        Ok(Self { options: options.checked()?, endpoints, connections: Connections::new(tls) })
    }

    /// A client with another key or other options. It shares this one's connections.
    pub fn with_options(&self, change: impl FnOnce(&mut Options)) -> Result<Self> {
        let mut other = self.clone();
        change(&mut other.options);
        other.options = other.options.checked()?;
        Ok(other)
    }

    /// Prepares one write with this request id. To repeat a write whose outcome is unknown, pass
    /// [`Error::request_id`], and then the same arguments.
    pub fn with_request_id(&self, request_id: &str) -> Result<Write<'_>> {
        // The node takes 128 characters; the rest is for the number of a batch.
        if !is_visible_ascii(request_id) || request_id.len() > 100 {
            return Err(Error::argument("a request id must be 1 to 100 visible ASCII characters"));
        }
        Ok(Write { client: self, request_id: request_id.to_owned() })
    }

    /// Prepares one write with a new request id.
    pub fn write(&self) -> Write<'_> {
        Write { client: self, request_id: Uuid::new_v4().simple().to_string() }
    }
}

/// One write and its request id. It has the writing methods of [`Client`], and each consumes it.
#[derive(Debug)]
#[must_use]
pub struct Write<'a> {
    pub(crate) client: &'a Client,
    pub(crate) request_id: String,
}

impl Write<'_> {
    pub(crate) fn send(self, call: Call) -> Result<Response> {
        self.client.send(Call { request_id: Some(self.request_id), ..call })
    }
}
