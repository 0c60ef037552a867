//! A tenant's usage and quota.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::wire::Call;
use crate::{Client, Result};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Usage {
    pub user_id: String,
    pub total_collections: u64,
    pub total_vectors: u64,
    pub total_storage: u64,
    pub api_requests: u64,
    pub search_count: u64,
    pub vectors_inserted: u64,
    pub vectors_deleted: u64,
    pub bytes_in: u64,
    pub bytes_out: u64,
    pub cpu_us: u64,
}

/// `None` means unlimited.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Limit {
    pub limit: Option<u64>,
    pub used: u64,
    pub remaining: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct GraphQuota {
    pub nodes: Limit,
    pub relationships: Limit,
    pub storage: Limit,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Quota {
    pub tenant_id: String,
    pub plan: Option<String>,
    pub collections: Limit,
    pub vectors: Limit,
    pub storage: Limit,
    /// `None` if the server is older than 0.3.0.
    pub graph: Option<GraphQuota>,
    pub monthly: Limit,
    pub rate_limits: BTreeMap<String, Option<u64>>,
}

impl Client {
    /// The tenant's metered usage.
    pub fn usage(&self) -> Result<Usage> {
        #[derive(Deserialize)]
        struct Reply {
            stats: Usage,
        }
        Ok(self.send(Call::get("/hub/usage/statistics"))?.json::<Reply>()?.stats)
    }

    /// The tenant's limits, and how much of each is used.
    pub fn quota(&self) -> Result<Quota> {
        #[derive(Deserialize)]
        struct Reply {
            quota: Quota,
        }
        Ok(self.send(Call::get("/hub/usage/quota"))?.json::<Reply>()?.quota)
    }
}
