//! Tenants. These methods need an operator's client that acts for nobody.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::json;
use ureq::http::Method;

use crate::wire::{Call, add_param, path_segment};
use crate::{Client, Error, Quota, Result, Write};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum LimitName {
    CollectionCount,
    VectorCount,
    StorageBytes,
    NodeCount,
    RelationshipCount,
    GraphStorageBytes,
    RequestsPerMonth,
    RequestsPerMinute,
    RequestsPerHour,
    RequestsPerDay,
}

/// A tenant's own limits. One that is left out stays as it is, and `None` returns it to the plan or the default.
pub type Limits = BTreeMap<LimitName, Option<u64>>;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TenantOptions {
    #[serde(skip_serializing_if = "Limits::is_empty")]
    pub limits: Limits,
    /// A UUID. By default the node chooses one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tenant_id: Option<String>,
}

/// `name` and `created_at` are `None` for a tenant that its first request created.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TenantSummary {
    pub tenant_id: String,
    pub name: Option<String>,
    pub created_at: Option<String>,
    /// `active`, `hibernated`, `suspended`, `quarantined`, `deleting` or `deleted`.
    pub state: String,
    pub collections: u64,
    pub vectors: u64,
    pub storage_used_bytes: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Tenant {
    #[serde(flatten)]
    pub summary: TenantSummary,
    pub quota: Quota,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ErasureOptions {
    pub keep_backups: bool,
}

/// What was deleted with a tenant.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Erasure {
    pub tenant_id: String,
    pub collections_deleted: u64,
    pub vectors_deleted: u64,
    pub bytes_freed: u64,
    pub backups_deleted: u64,
    pub receipt: String,
    pub certificate: String,
    /// Of `certificate`, if the node has a signing key.
    pub signature: Option<String>,
}

fn tenant_path(tenant_id: &str) -> Result<String> {
    Ok(format!("/cluster/tenants/{}", path_segment(tenant_id)?))
}

fn action_path(tenant_id: &str, action: &str) -> Result<String> {
    Ok(format!("/hub/tenant/{}/{action}", path_segment(tenant_id)?))
}

impl Client {
    /// Fails with [`crate::ErrorKind::Conflict`] if the name or the id is taken.
    pub fn create_tenant(&self, name: &str, options: &TenantOptions) -> Result<Tenant> {
        self.write().create_tenant(name, options)
    }

    pub fn get_tenant(&self, tenant_id: &str) -> Result<Tenant> {
        self.send(Call::get(tenant_path(tenant_id)?))?.json()
    }

    /// The tenant with exactly this name.
    pub fn find_tenant(&self, name: &str) -> Result<Option<TenantSummary>> {
        if name.is_empty() {
            return Err(Error::argument("the name must not be empty"));
        }
        let mut target = "/cluster/tenants".to_owned();
        add_param(&mut target, "name", name);
        Ok(self.all_pages(&target)?.pop())
    }

    pub fn list_tenants(&self) -> Result<Vec<TenantSummary>> {
        self.all_pages("/cluster/tenants")
    }

    /// Fails with [`crate::ErrorKind::Conflict`] if the name is taken.
    pub fn rename_tenant(&self, tenant_id: &str, name: &str) -> Result<Tenant> {
        self.write().rename_tenant(tenant_id, name)
    }

    /// Raises or lowers the given limits, and keeps the others.
    pub fn set_tenant_limits(&self, tenant_id: &str, limits: &Limits) -> Result<Quota> {
        self.write().set_tenant_limits(tenant_id, limits)
    }

    /// Refuses the tenant's requests until it is resumed. Its data stays.
    pub fn suspend_tenant(&self, tenant_id: &str) -> Result<()> {
        self.write().suspend_tenant(tenant_id)
    }

    pub fn resume_tenant(&self, tenant_id: &str) -> Result<()> {
        self.write().resume_tenant(tenant_id)
    }

    /// Erases the tenant's data, backups and exports. This cannot be undone.
    pub fn delete_tenant(&self, tenant_id: &str, options: &ErasureOptions) -> Result<Erasure> {
        self.write().delete_tenant(tenant_id, options)
    }
}

impl Write<'_> {
    /// See [`Client::create_tenant`].
    pub fn create_tenant(self, name: &str, options: &TenantOptions) -> Result<Tenant> {
        let mut body = json!(options);
        body["name"] = name.into();
        self.send(Call::post("/cluster/tenants", &body)?)?.json()
    }

    /// See [`Client::rename_tenant`].
    pub fn rename_tenant(self, tenant_id: &str, name: &str) -> Result<Tenant> {
        let call = Call::post(tenant_path(tenant_id)?, &json!({"name": name}))?;
        self.send(Call { method: Method::PATCH, ..call })?.json()
    }

    /// See [`Client::set_tenant_limits`].
    pub fn set_tenant_limits(self, tenant_id: &str, limits: &Limits) -> Result<Quota> {
        let call = Call::post(action_path(tenant_id, "quota")?, &json!({"limits": limits}))?;
        self.send(Call { method: Method::PUT, ..call })?.json()
    }

    /// See [`Client::suspend_tenant`].
    pub fn suspend_tenant(self, tenant_id: &str) -> Result<()> {
        self.send(Call::new(Method::POST, action_path(tenant_id, "suspend")?)).map(drop)
    }

    /// See [`Client::resume_tenant`].
    pub fn resume_tenant(self, tenant_id: &str) -> Result<()> {
        self.send(Call::new(Method::POST, action_path(tenant_id, "resume")?)).map(drop)
    }

    /// See [`Client::delete_tenant`].
    pub fn delete_tenant(self, tenant_id: &str, options: &ErasureOptions) -> Result<Erasure> {
        let body = json!({"tenant_id": tenant_id, "confirm": true, "delete_backups": !options.keep_backups});
        self.send(Call::post("/hub/tenant/cleanup", &body)?)?.json()
    }
}
