//! The connection pool, and one attempt over it.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use rustls::crypto::CryptoProvider;
use ureq::Agent;
use ureq::http::{HeaderMap, Request};
use ureq::tls::{Certificate, ClientCert, PemItem, PrivateKey, RootCerts, TlsConfig, parse_pem};
use ureq::unversioned::resolver::DefaultResolver;
use ureq::unversioned::transport::{ConnectionDetails, Connector, DefaultConnector, Transport};

use crate::wire::Call;
use crate::{Error, Response, Result};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// By default a client trusts the system's CAs, and has no certificate.
#[derive(Clone, Debug, Default)]
pub struct Tls {
    roots: Option<RootCerts>,
    identity: Option<ClientCert>,
}

impl Tls {
    /// Trusts only the CAs in this PEM text.
    pub fn trust(self, pem: &[u8]) -> Result<Self> {
        Ok(Self { roots: Some(RootCerts::new_with_certs(&certificates(pem)?)), ..self })
    }

    /// Presents this certificate chain to a node that asks for one. Both are PEM texts.
    pub fn identity(self, chain: &[u8], key: &[u8]) -> Result<Self> {
        let key = PrivateKey::from_pem(key).map_err(|_| Error::argument("the PEM text has no private key"))?;
        Ok(Self { identity: Some(ClientCert::new_with_certs(&certificates(chain)?, key)), ..self })
    }
}

fn certificates(pem: &[u8]) -> Result<Vec<Certificate<'static>>> {
    let mut found = Vec::new();
    for item in parse_pem(pem) {
        if let PemItem::Certificate(certificate) = item.map_err(|_| Error::argument("the PEM text is malformed"))? {
            found.push(certificate);
        }
    }
    if found.is_empty() { Err(Error::argument("the PEM text has no certificate")) } else { Ok(found) }
}

/// The provider that the application installed, or else ring.
#[allow(deprecated, reason = "rustls prefers aws-lc-rs for its post-quantum key exchange, but that compiles slowly")]
fn crypto_provider() -> Arc<CryptoProvider> {
    CryptoProvider::get_default().cloned().unwrap_or_else(|| Arc::new(rustls::crypto::ring::default_provider()))
}

/// A failure before anything was sent.
#[derive(Debug)]
struct NotConnected(ureq::Error);

impl fmt::Display for NotConnected {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

impl std::error::Error for NotConnected {}

/// ureq's errors do not say whether an I/O error came before or after the request, so this marks the former.
#[derive(Debug, Default)]
struct MarkingConnector(DefaultConnector);

impl Connector for MarkingConnector {
    type Out = Box<dyn Transport>;

    fn connect(
        &self,
        details: &ConnectionDetails,
        chained: Option<()>,
    ) -> std::result::Result<Option<Self::Out>, ureq::Error> {
        self.0.connect(details, chained).map_err(|error| ureq::Error::Other(Box::new(NotConnected(error))))
    }
}

pub(crate) fn may_have_been_sent(error: &ureq::Error) -> bool {
    match error {
        ureq::Error::Other(inner) => !inner.is::<NotConnected>(),
        ureq::Error::HostNotFound | ureq::Error::Timeout(ureq::Timeout::Resolve) => false,
        _ => true,
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Connections(Agent);

impl Connections {
    pub fn new(tls: Tls) -> Self {
        let tls = TlsConfig::builder()
            .unversioned_rustls_crypto_provider(crypto_provider())
            .root_certs(tls.roots.unwrap_or(RootCerts::PlatformVerifier))
            .client_cert(tls.identity);
        // A redirect, or a proxy named in the environment, would take the key to a host that the user did not list.
        let config = Agent::config_builder()
            .max_redirects(0)
            .proxy(None)
            .http_status_as_error(false)
            .timeout_connect(Some(CONNECT_TIMEOUT))
            .max_idle_connections(64)
            .max_idle_connections_per_host(64)
            .tls_config(tls.build());
        Self(Agent::with_parts(config.build(), MarkingConnector::default(), DefaultResolver::default()))
    }

    pub fn attempt(
        &self,
        endpoint: &str,
        call: &Call,
        headers: &HeaderMap,
        timeout: Duration,
    ) -> std::result::Result<Response, ureq::Error> {
        let head = Request::builder().method(&call.method).uri(format!("{endpoint}{}", call.target));
        let mut request = head.body(call.body.as_slice())?;
        request.headers_mut().clone_from(headers);
        let request = self.0.configure_request(request).timeout_global(Some(timeout)).build();
        let (head, body) = self.0.run(request)?.into_parts();
        let body = body.into_with_config().limit(u64::MAX).read_to_vec()?;
        let request_id = call.request_id.clone();
        Ok(Response { status: head.status.as_u16(), body, headers: head.headers, request_id })
    }
}
