//! The options of a client.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use uuid::fmt::Hyphenated;

use crate::wire::is_visible_ascii;
use crate::{Error, Result};

/// Which node may serve a read. It parses from `strong`, `eventual` and `bounded:<ms>`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Consistency {
    /// The leader.
    #[default]
    Strong,
    /// The contacted replica.
    Eventual,
    /// The contacted replica, if its data is at most this old.
    Bounded(Duration),
}

impl fmt::Display for Consistency {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Strong => formatter.write_str("strong"),
            Self::Eventual => formatter.write_str("eventual"),
            Self::Bounded(staleness) => write!(formatter, "bounded:{}", staleness.as_millis()),
        }
    }
}

impl FromStr for Consistency {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self> {
        match (text, text.strip_prefix("bounded:").map(str::parse)) {
            ("strong", _) => Ok(Self::Strong),
            ("eventual", _) => Ok(Self::Eventual),
            (_, Some(Ok(milliseconds))) => Ok(Self::Bounded(Duration::from_millis(milliseconds))),
            _ => Err(Error::argument("consistency must be strong, eventual or bounded:<milliseconds>")),
        }
    }
}

/// How many replicas must have a write before it is acknowledged. It parses from `majority`, `all` and a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteConcern {
    Majority,
    All,
    Replicas(u32),
}

impl fmt::Display for WriteConcern {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Majority => formatter.write_str("majority"),
            Self::All => formatter.write_str("all"),
            Self::Replicas(count) => write!(formatter, "{count}"),
        }
    }
}

impl FromStr for WriteConcern {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self> {
        match (text, text.parse()) {
            ("majority", _) => Ok(Self::Majority),
            ("all", _) => Ok(Self::All),
            (_, Ok(count)) => Ok(Self::Replicas(count)),
            _ => Err(Error::argument("write_concern must be majority, all or a number of replicas")),
        }
    }
}

#[derive(Clone)]
pub struct Options {
    /// A key or token. It selects the tenant.
    pub api_key: Option<String>,
    /// The UUID of the tenant that an operator's key acts for.
    pub tenant: Option<String>,
    pub consistency: Consistency,
    /// `None` leaves it to the node, which waits for a majority.
    pub write_concern: Option<WriteConcern>,
    /// For one attempt; 35 seconds by default.
    pub timeout: Duration,
    /// Attempts after the first; 10 by default.
    pub retries: u32,
    /// A longer `Retry-After` is returned instead of waited for; a minute by default.
    pub max_retry_after: Duration,
    /// The most items in one request of a batched write; 500 by default.
    pub batch_size: usize,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            api_key: None,
            tenant: None,
            consistency: Consistency::Strong,
            write_concern: None,
            timeout: Duration::from_secs(35),
            retries: 10,
            max_retry_after: Duration::from_secs(60),
            batch_size: 500,
        }
    }
}

/// Leaves out the key.
impl fmt::Debug for Options {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Options")
            .field("tenant", &self.tenant)
            .field("consistency", &self.consistency)
            .field("write_concern", &self.write_concern)
            .field("timeout", &self.timeout)
            .field("retries", &self.retries)
            .field("max_retry_after", &self.max_retry_after)
            .field("batch_size", &self.batch_size)
            .finish_non_exhaustive()
    }
}

impl Options {
    pub(crate) fn checked(self) -> Result<Self> {
        if self.api_key.as_deref().is_some_and(|key| !is_visible_ascii(key)) {
            return Err(Error::argument("api_key must consist of visible ASCII characters"));
        }
        if self.tenant.as_deref().is_some_and(|tenant| tenant.parse::<Hyphenated>().is_err()) {
            return Err(Error::argument("tenant must be a tenant's UUID"));
        }
        if self.timeout.is_zero() || self.timeout > Duration::from_secs(24 * 3600) {
            return Err(Error::argument("timeout must be positive, and at most a day"));
        }
        if self.batch_size == 0 || self.write_concern == Some(WriteConcern::Replicas(0)) {
            return Err(Error::argument("batch_size and the replicas of write_concern must be at least 1"));
        }
        Ok(self)
    }
}
