//! Usage by day, and the reports sent to HiveHub.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::wire::{Call, add_param};
use crate::{Client, Result};

/// Days in UTC, as YYYY-MM-DD. `last_day` is today by default, and `first_day` 30 days before it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Period {
    pub first_day: Option<String>,
    pub last_day: Option<String>,
}

impl Period {
    fn target(&self, path: &str) -> String {
        let mut target = path.to_owned();
        for (name, day) in [("from", &self.first_day), ("to", &self.last_day)] {
            if let Some(day) = day {
                add_param(&mut target, name, day);
            }
        }
        target
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UsageCounters {
    pub api_requests: u64,
    pub search_count: u64,
    pub vectors_inserted: u64,
    pub vectors_deleted: u64,
    pub collections_created: u64,
    pub collections_deleted: u64,
    pub storage_added: u64,
    pub storage_freed: u64,
    pub bytes_in: u64,
    pub bytes_out: u64,
    pub cpu_us: u64,
    pub total_cpu_us: u64,
    pub embedded_texts: u64,
    pub embedded_bytes: u64,
    pub reranked_texts: u64,
    pub reranked_bytes: u64,
}

/// What a tenant used on a day in UTC, and what it held at the end of that day.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UsageDay {
    pub day: String,
    #[serde(flatten)]
    pub used: UsageCounters,
    pub collection_count: u64,
    pub vector_count: u64,
    pub storage_bytes: u64,
    pub node_count: u64,
    pub relationship_count: u64,
    pub graph_storage_bytes: u64,
}

/// `days` is oldest first. `earlier` and the days add up to `total`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UsageHistory {
    pub tenant_id: String,
    pub earlier: UsageCounters,
    pub days: Vec<UsageDay>,
    pub total: UsageCounters,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UnreadableUsage {
    pub tenant_id: String,
    pub error: String,
}

/// A tenant whose usage cannot be read is only in `unreadable`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ClusterUsage {
    pub tenants: Vec<UsageHistory>,
    pub unreadable: Vec<UnreadableUsage>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct HubCall {
    pub method: String,
    pub path: String,
    #[serde(default)]
    pub body: Value,
    /// 0 if HiveHub did not respond.
    pub status: u16,
}

/// A report as it was sent to HiveHub.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UsageReport {
    pub tenant_id: String,
    pub period_end: String,
    pub sent_at: String,
    pub protocol: String,
    /// `acknowledged`, `rejected` or `unanswered`.
    pub outcome: String,
    pub error: Option<String>,
    pub body: Value,
    #[serde(default)]
    pub calls: Vec<HubCall>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ClusterReports {
    pub reports: Vec<UsageReport>,
    /// The ids of the tenants whose reports are missing.
    pub unreadable: Vec<String>,
}

impl Client {
    /// The tenant's usage.
    pub fn usage_by_day(&self, period: &Period) -> Result<UsageHistory> {
        self.send(Call::get(period.target("/hub/usage/days")))?.json()
    }

    /// [`Client::usage_by_day`] of every tenant, for an operator.
    pub fn cluster_usage_by_day(&self, period: &Period) -> Result<ClusterUsage> {
        #[derive(Deserialize)]
        #[serde(untagged)]
        enum Row {
            Unreadable(UnreadableUsage),
            Read(Box<UsageHistory>),
        }
        let mut usage = ClusterUsage::default();
        for row in self.all_pages(&period.target("/cluster/usage/days"))? {
            match row {
                Row::Unreadable(reason) => usage.unreadable.push(reason),
                Row::Read(history) => usage.tenants.push(*history),
            }
        }
        Ok(usage)
    }

    /// The tenant's reports to HiveHub, newest first.
    pub fn usage_reports(&self, period: &Period) -> Result<Vec<UsageReport>> {
        self.all_pages(&period.target("/hub/usage/reports"))
    }

    /// [`Client::usage_reports`] of every tenant, for an operator.
    pub fn cluster_usage_reports(&self, period: &Period) -> Result<ClusterReports> {
        let all = self.read_pages(&period.target("/cluster/usage/reports"))?;
        Ok(ClusterReports { reports: all.items, unreadable: all.unavailable })
    }
}
