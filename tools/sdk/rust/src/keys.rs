//! API keys.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::json;
use ureq::http::Method;

use crate::wire::{Call, path_segment};
use crate::{Client, Result};

/// A key's permissions on one collection.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Scope {
    pub collection: String,
    /// By default the key reads the collection.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub permissions: Option<Vec<String>>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct KeyRateLimits {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests_per_minute: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests_per_hour: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct KeyOptions {
    /// Words such as `READ_WRITE`. By default the key only reads.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub permissions: Option<Vec<String>>,
    /// Seconds. By default the key does not expire.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires_in: Option<u64>,
    /// Limits the key to these collections.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scopes: Option<Vec<Scope>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allowed_functions: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_limits: Option<KeyRateLimits>,
    /// The key belongs to no tenant, and can act for all.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub operator: bool,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct IssuedKey {
    /// The secret, which the node shows only once.
    pub api_key: String,
    pub id: String,
    pub name: String,
    pub tenant_id: Option<String>,
    pub permissions: Vec<String>,
    /// Unix seconds.
    pub expires_at: Option<u64>,
}

/// Leaves out the secret.
impl fmt::Debug for IssuedKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("IssuedKey").field("id", &self.id).field("name", &self.name).finish_non_exhaustive()
    }
}

/// Times are in Unix seconds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Key {
    pub id: String,
    pub name: String,
    pub tenant_id: Option<String>,
    pub operator: bool,
    pub permissions: Vec<String>,
    pub scopes: Option<Vec<Scope>>,
    pub allowed_functions: Option<Vec<String>>,
    pub active: bool,
    pub created_at: u64,
    pub last_used: Option<u64>,
    pub expires_at: Option<u64>,
}

impl Client {
    /// Issues a key of the client's tenant. Each request makes a key, so none is repeated after an unknown outcome:
    /// look for the name in [`Client::list_keys`] then.
    pub fn create_key(&self, name: &str, options: &KeyOptions) -> Result<IssuedKey> {
        let mut body = json!(options);
        body["name"] = name.into();
        self.write().send(Call { idempotent: false, ..Call::post("/auth/keys", &body)? })?.json()
    }

    /// The keys of the client's tenant, or all for an operator who acts for nobody.
    pub fn list_keys(&self) -> Result<Vec<Key>> {
        self.all_pages("/auth/keys")
    }

    /// Also revokes the keys that this one created. Fails with [`crate::ErrorKind::NotFound`] if there is none.
    pub fn revoke_key(&self, key_id: &str) -> Result<()> {
        match self.write().send(Call::new(Method::DELETE, format!("/auth/keys/{}", path_segment(key_id)?))) {
            // An attempt whose response was lost has revoked it.
            Err(error) if error.outcome_unknown() && error.code() == Some("KEY_NOT_FOUND") => Ok(()),
            outcome => outcome.map(drop),
        }
    }
}
