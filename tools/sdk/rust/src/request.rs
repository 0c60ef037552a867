//! Calls of the routes that have no method of their own.

use serde::Serialize;
use ureq::http::Method;

use crate::wire::{Call, add_param, encode, is_visible_ascii};
use crate::{Client, Error, Response, Result, Write};

/// A call for [`Client::request`].
#[must_use]
pub struct Request(Call);

impl Request {
    /// Encode the names and ids in `path` with [`crate::path_segment`].
    pub fn new(method: &str, path: &str) -> Result<Self> {
        let method = match method.to_ascii_uppercase().as_str() {
            name @ ("GET" | "HEAD" | "POST" | "PUT" | "PATCH" | "DELETE" | "OPTIONS") => name.parse::<Method>().ok(),
            _ => None,
        }
        .ok_or_else(|| Error::argument(format!("{method:?} is not a method of Waggle's API")))?;
        let route = path.split_once('?').map_or(path, |(route, _)| route);
        let has_dots = route.split('/').any(|segment| matches!(segment, "." | ".."));
        if !path.starts_with('/') || !is_visible_ascii(path) || path.contains('#') || has_dots {
            let message = "the path must start with '/', and its names and ids must be encoded with path_segment";
            return Err(Error::argument(message));
        }
        let idempotent = reads(&method);
        Ok(Self(Call { idempotent, ..Call::new(method, path) }))
    }

    /// Refuses a string: no route takes one as JSON, and one that takes a file would store its quotes.
    pub fn json(self, body: &impl Serialize) -> Result<Self> {
        let body = encode(body)?;
        if body.starts_with(b"\"") {
            return Err(Error::argument("a string is no JSON body; send it with Request::bytes"));
        }
        Ok(self.bytes(body))
    }

    pub fn bytes(self, body: Vec<u8>) -> Self {
        Self(Call { body, ..self.0 })
    }

    pub fn param(mut self, name: &str, value: &str) -> Self {
        add_param(&mut self.0.target, name, value);
        self
    }

    pub fn header(mut self, name: &str, value: &str) -> Self {
        self.0.headers.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Allows a retry after an unknown outcome. GET and HEAD always allow it.
    pub fn idempotent(self) -> Self {
        Self(Call { idempotent: true, ..self.0 })
    }
}

fn reads(method: &Method) -> bool {
    matches!(*method, Method::GET | Method::HEAD)
}

impl Client {
    /// Calls any route, with the same key, failover and errors.
    pub fn request(&self, request: Request) -> Result<Response> {
        self.write().request(request)
    }
}

impl Write<'_> {
    /// See [`Client::request`].
    pub fn request(self, Request(call): Request) -> Result<Response> {
        if reads(&call.method) { self.client.send(call) } else { self.send(call) }
    }
}
