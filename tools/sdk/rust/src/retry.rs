//! Decides where each attempt of a call goes, and whether another follows.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use ureq::http::{HeaderMap, HeaderName, HeaderValue, Uri};

use crate::connection::may_have_been_sent;
use crate::wire::Call;
use crate::{Client, Error, ErrorKind, Response, Result};

/// These share a status with transient errors, but waiting does not fix their cause.
const PERMANENT_CODES: [&str; 3] = ["AUTH_RATE_LIMIT", "BACKUP_DISABLED", "HUB_DISABLED"];
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
const MAX_BACKOFF: Duration = Duration::from_secs(2);

/// The nodes that the user listed. Calls stay with one until it fails.
#[derive(Debug)]
pub(crate) struct Endpoints {
    urls: Vec<String>,
    current: AtomicUsize,
}

impl Endpoints {
    pub fn new(urls: impl IntoIterator<Item: AsRef<str>>) -> Result<Self> {
        let urls: Vec<String> = urls.into_iter().map(|url| url.as_ref().trim_end_matches('/').to_owned()).collect();
        if urls.is_empty() {
            return Err(Error::argument("give at least one endpoint"));
        }
        if !urls.iter().all(|url| is_endpoint(url)) {
            let message = "an endpoint must be an http or https URL without credentials, query or fragment";
            return Err(Error::argument(message));
        }
        Ok(Self { urls, current: AtomicUsize::new(0) })
    }
}

fn is_endpoint(url: &str) -> bool {
    let Ok(uri) = url.parse::<Uri>() else { return false };
    // A port that is no number would be taken for the scheme's default.
    let is_plain = |authority: &str, host: &str| {
        authority == host || uri.port().is_some_and(|port| authority == format!("{host}:{port}"))
    };
    matches!(uri.scheme_str(), Some("http" | "https"))
        && uri.authority().is_some_and(|part| !part.host().is_empty() && is_plain(part.as_str(), part.host()))
        && !url.contains(['?', '#'])
}

fn backoff(retried: u32) -> Duration {
    MAX_BACKOFF.min(FIRST_BACKOFF * (1 << retried.min(10))).mul_f64((1.0 + fastrand::f64()) / 2.0)
}

impl Client {
    /// All attempts have the same body and request id, so the node applies a write once.
    pub(crate) fn send(&self, call: Call) -> Result<Response> {
        let (options, Endpoints { urls, current }) = (&self.options, &*self.endpoints);
        let headers = self.headers(&call)?;
        let mut endpoint = current.load(Ordering::Relaxed);
        let mut outcome_unknown = false;
        let mut retried = 0;
        loop {
            let url = &urls[endpoint];
            let outcome = self.connections.attempt(url, &call, &headers, options.timeout);
            let (mut error, may_have_run) = match outcome {
                Ok(response) if call.is_answered_by(response.status) => return Ok(response),
                Ok(response) => (Error::of_response(&response), response.status >= 500 && response.status != 501),
                Err(cause @ ureq::Error::Http(_)) => {
                    return Err(Error::argument(format!("the request cannot be sent: {cause}")));
                }
                Err(cause) => {
                    let may_have_run = may_have_been_sent(&cause);
                    let error = Error::new(ErrorKind::Transport, format!("no response from {url}: {cause}"));
                    (error.caused_by(cause), may_have_run)
                }
            };
            // A later refusal says nothing about an earlier attempt.
            outcome_unknown |= may_have_run && call.request_id.is_some();
            error.facts.outcome_unknown = outcome_unknown;
            error.facts.request_id.clone_from(&call.request_id);

            let node_failed = matches!(error.kind(), ErrorKind::Transport | ErrorKind::Unavailable);
            let permanent = error.code().is_some_and(|code| PERMANENT_CODES.contains(&code));
            if permanent || !(node_failed || error.kind() == ErrorKind::RateLimit) {
                return Err(error);
            }
            if node_failed {
                endpoint = (endpoint + 1) % urls.len();
                current.store(endpoint, Ordering::Relaxed);
            }
            if call.deadline_is_final && error.code() == Some("DEADLINE_EXCEEDED") {
                return Err(error);
            }
            let asked = error.retry_after().unwrap_or_default();
            if (may_have_run && !call.idempotent) || retried >= options.retries || asked > options.max_retry_after {
                return Err(error);
            }
            thread::sleep(asked.saturating_add(backoff(retried)));
            retried += 1;
        }
    }

    fn headers(&self, call: &Call) -> Result<HeaderMap> {
        let options = &self.options;
        let write_concern = options.write_concern.filter(|_| call.request_id.is_some());
        let own = [
            ("content-type", Some("application/json".to_owned())),
            ("x-request-timeout-ms", Some(options.timeout.as_millis().max(1).to_string())),
            ("x-waggle-consistency", Some(options.consistency.to_string())),
            ("authorization", options.api_key.as_ref().map(|key| format!("Bearer {key}"))),
            ("x-hivehub-user-id", options.tenant.clone()),
            ("x-waggle-request-id", call.request_id.clone()),
            ("x-waggle-write-concern", write_concern.map(|concern| concern.to_string())),
        ];
        let own = own.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?)));
        let mut headers = HeaderMap::new();
        for (name, value) in own.chain(call.headers.iter().map(|(name, value)| (name.as_str(), value.as_str()))) {
            let (Ok(name), Ok(value)) = (HeaderName::try_from(name), HeaderValue::try_from(value)) else {
                return Err(Error::argument(format!("the header {name:?} has a character that cannot be sent")));
            };
            headers.insert(name, value);
        }
        Ok(headers)
    }
}
