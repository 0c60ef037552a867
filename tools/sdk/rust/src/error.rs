//! The error of every call.

use std::fmt;
use std::time::{Duration, SystemTime};

use serde::Deserialize;
use serde_json::Value;

use crate::{BatchResult, ItemFailure, Position, Response, SearchResult};

pub type Result<T> = std::result::Result<T, Error>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The client refused the call.
    Argument,
    /// No endpoint responded.
    Transport,
    /// A redirect, or a body that is not Waggle's.
    Protocol,
    /// A 4xx status that has no kind of its own.
    InvalidRequest,
    /// 401.
    Authentication,
    /// 403.
    PermissionDenied,
    /// 404.
    NotFound,
    /// 409 or 412.
    Conflict,
    /// 429 that ends by itself.
    RateLimit,
    /// 429 that lasts until the tenant frees space or gets a higher quota.
    QuotaExceeded,
    /// 408, 502, 503 or 504.
    Unavailable,
    /// Any other 5xx status.
    Server,
    /// Some items failed, and all others succeeded.
    Batch,
}

impl ErrorKind {
    fn of(status: u16, code: Option<&str>) -> Self {
        match status {
            ..400 => Self::Protocol,
            _ if code == Some("QUOTA_EXCEEDED") => Self::QuotaExceeded,
            401 => Self::Authentication,
            403 => Self::PermissionDenied,
            404 => Self::NotFound,
            409 | 412 => Self::Conflict,
            429 => Self::RateLimit,
            408 | 502..=504 => Self::Unavailable,
            400..500 => Self::InvalidRequest,
            500.. => Self::Server,
        }
    }
}

/// A failed call. It prints as its message.
#[derive(Debug)]
pub struct Error {
    kind: ErrorKind,
    pub(crate) facts: Box<Facts>,
}

#[derive(Debug, Default)]
pub(crate) struct Facts {
    pub message: String,
    pub code: Option<String>,
    pub status: Option<u16>,
    pub details: Value,
    pub retry_after: Option<Duration>,
    pub correlation_id: Option<String>,
    pub outcome_unknown: bool,
    pub request_id: Option<String>,
    pub failures: Vec<ItemFailure>,
    pub partial: Option<BatchResult>,
    pub results: Vec<Option<SearchResult>>,
    pub source: Option<Box<dyn std::error::Error + Send + Sync>>,
}

impl Error {
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    /// The node's stable error code, if it gave one.
    pub fn code(&self) -> Option<&str> {
        self.facts.code.as_deref()
    }

    pub fn status(&self) -> Option<u16> {
        self.facts.status
    }

    pub fn details(&self) -> &Value {
        &self.facts.details
    }

    /// Where a Cypher statement failed.
    pub fn position(&self) -> Option<Position> {
        Position::deserialize(&self.facts.details["position"]).ok()
    }

    /// How long the node asked to wait.
    pub fn retry_after(&self) -> Option<Duration> {
        self.facts.retry_after
    }

    /// Identifies the last attempt in the node's log.
    pub fn correlation_id(&self) -> Option<&str> {
        self.facts.correlation_id.as_deref()
    }

    /// Whether the write may have been applied. If so, repeat it through [`crate::Client::with_request_id`].
    pub fn outcome_unknown(&self) -> bool {
        self.facts.outcome_unknown
    }

    pub fn request_id(&self) -> Option<&str> {
        self.facts.request_id.as_deref()
    }

    /// The failed items of an [`ErrorKind::Batch`].
    pub fn failures(&self) -> &[ItemFailure] {
        &self.facts.failures
    }

    /// What a batched write had done when it ended.
    pub fn partial(&self) -> Option<&BatchResult> {
        self.facts.partial.as_ref()
    }

    /// The answers of a batch search in which some queries failed.
    pub fn results(&self) -> &[Option<SearchResult>] {
        &self.facts.results
    }

    pub(crate) fn new(kind: ErrorKind, message: impl Into<String>) -> Self {
        Self { kind, facts: Box::new(Facts { message: message.into(), ..Facts::default() }) }
    }

    pub(crate) fn argument(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Argument, message)
    }

    pub(crate) fn caused_by(mut self, source: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> Self {
        self.facts.source = Some(source.into());
        self
    }

    /// `None` if no item failed.
    pub(crate) fn of_items(failures: &[ItemFailure], count: usize) -> Option<Self> {
        let ItemFailure { index, message, .. } = failures.first()?;
        let message = format!("{} of {count} items failed; item {index}: {message}", failures.len());
        let mut error = Self::new(ErrorKind::Batch, message);
        error.facts.failures = failures.to_vec();
        Some(error)
    }

    pub(crate) fn of_response(response: &Response) -> Self {
        // A proxy's error page has no members.
        let body: Value = response.json().unwrap_or_default();
        let text = |member: &str| body[member].as_str().map(str::to_owned);
        let status = response.status;
        let message = match text("message") {
            _ if status < 400 => {
                format!("HTTP {status}: redirects are not followed; list the node itself as an endpoint")
            }
            Some(message) => message,
            None => format!("HTTP {status}: {}", response.beginning()),
        };
        let facts = Facts {
            message,
            code: text("code"),
            status: Some(status),
            details: body["details"].clone(),
            retry_after: response.header("retry-after").and_then(retry_after),
            correlation_id: text("request_id"),
            ..Facts::default()
        };
        Self { kind: ErrorKind::of(status, facts.code.as_deref()), facts: Box::new(facts) }
    }
}

fn retry_after(text: &str) -> Option<Duration> {
    match text.parse() {
        Ok(seconds) => Some(Duration::from_secs(seconds)),
        Err(_) => Some(httpdate::parse_http_date(text).ok()?.duration_since(SystemTime::now()).unwrap_or_default()),
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.facts.message)
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(self.facts.source.as_deref()?)
    }
}
