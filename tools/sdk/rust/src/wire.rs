//! Requests and responses as values, and their encoding.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;
use serde::de::DeserializeOwned;
use ureq::http::{HeaderMap, Method};

use crate::{Error, ErrorKind, Result};

const RESERVED_CHARACTERS: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
/// No collection has these names, and some are routes: DELETE /collections/cleanup deletes every empty collection.
const RESERVED_NAMES: [&str; 5] = [".", "..", "aliases", "cleanup", "empty"];

/// A call with a `request_id` may write. One that is not `idempotent` is repeated only if it had no effect.
#[derive(Clone)]
pub(crate) struct Call {
    pub method: Method,
    pub target: String,
    pub body: Vec<u8>,
    pub headers: Vec<(String, String)>,
    pub request_id: Option<String>,
    pub idempotent: bool,
    /// Work that ran out of time would do so again, so DEADLINE_EXCEEDED is not retried.
    pub deadline_is_final: bool,
    /// The response reports on each item, also with the status 422, which says that none has succeeded.
    pub reports_items: bool,
}

impl Call {
    pub fn new(method: Method, target: impl Into<String>) -> Self {
        let target = target.into();
        Self {
            method,
            target,
            body: vec![],
            headers: vec![],
            request_id: None,
            idempotent: true,
            deadline_is_final: false,
            reports_items: false,
        }
    }

    pub fn reporting_items(self) -> Self {
        Self { reports_items: true, ..self }
    }

    pub fn is_answered_by(&self, status: u16) -> bool {
        status < 300 || (self.reports_items && status == 422)
    }

    pub fn get(target: impl Into<String>) -> Self {
        Self::new(Method::GET, target)
    }

    pub fn post(target: impl Into<String>, body: &impl Serialize) -> Result<Self> {
        Ok(Self { body: encode(body)?, ..Self::new(Method::POST, target) })
    }
}

/// The result of [`crate::Client::request`].
#[derive(Debug)]
pub struct Response {
    pub status: u16,
    pub body: Vec<u8>,
    pub(crate) headers: HeaderMap,
    pub(crate) request_id: Option<String>,
}

impl Response {
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    pub fn json<T: DeserializeOwned>(&self) -> Result<T> {
        serde_json::from_slice(&self.body).map_err(|cause| self.unexpected().caused_by(cause))
    }

    pub(crate) fn unexpected(&self) -> Error {
        let message = format!("the response is not what Waggle sends: {}", self.beginning());
        let mut error = Error::new(ErrorKind::Protocol, message);
        error.facts.status = Some(self.status);
        error.facts.outcome_unknown = self.request_id.is_some();
        error.facts.request_id.clone_from(&self.request_id);
        error
    }

    pub(crate) fn beginning(&self) -> String {
        String::from_utf8_lossy(&self.body[..self.body.len().min(200)]).into_owned()
    }

    pub(crate) fn staleness_ms(&self) -> Option<u64> {
        self.header("x-waggle-staleness-ms")?.parse().ok()
    }
}

pub(crate) fn encode<T: Serialize>(value: &T) -> Result<Vec<u8>> {
    serde_json::to_vec(value).map_err(|cause| Error::argument(cause.to_string()))
}

pub(crate) fn is_visible_ascii(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic())
}

/// Percent-encodes a name or id for a path, including `/`, and the dots of `.` and `..`.
pub fn path_segment(value: &str) -> Result<String> {
    match value {
        "" => Err(Error::argument("a name or id must not be empty")),
        "." | ".." => Ok("%2E".repeat(value.len())),
        _ => Ok(utf8_percent_encode(value, RESERVED_CHARACTERS).to_string()),
    }
}

pub(crate) fn collection_path(name: &str, rest: &str) -> Result<String> {
    if RESERVED_NAMES.contains(&name) {
        return Err(Error::argument(format!("{name:?} cannot name a collection")));
    }
    Ok(format!("/collections/{}{rest}", path_segment(name)?))
}

pub(crate) fn add_param(target: &mut String, name: &str, value: &str) {
    target.push(if target.contains('?') { '&' } else { '?' });
    target.extend(utf8_percent_encode(name, RESERVED_CHARACTERS));
    target.push('=');
    target.extend(utf8_percent_encode(value, RESERVED_CHARACTERS));
}
