//! Cypher statements on the tenant's graph.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::wire::Call;
use crate::{Client, Error, Result, Write};

#[derive(Clone, Debug, Default)]
pub struct CypherOptions {
    /// The node stops the statement after this long.
    pub timeout: Option<Duration>,
    /// A statement that writes fails with [`crate::ErrorKind::PermissionDenied`].
    pub read_only: bool,
}

/// What a Cypher statement changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Counters {
    pub nodes_created: u64,
    pub nodes_deleted: u64,
    pub relationships_created: u64,
    pub relationships_deleted: u64,
    pub properties_set: u64,
    pub labels_added: u64,
    pub labels_removed: u64,
    pub indexes_added: u64,
    pub indexes_removed: u64,
    pub constraints_added: u64,
    pub constraints_removed: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CypherResult {
    pub columns: Vec<String>,
    /// A value for each column. Nodes, relationships and paths are objects.
    pub rows: Vec<Vec<Value>>,
    #[serde(alias = "stats")]
    pub counters: Counters,
}

/// A place in a Cypher statement. Lines and columns count from 1, and columns count `char`s.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    pub line: usize,
    pub column: usize,
    /// The number of bytes before it.
    pub offset: usize,
}

impl Client {
    /// Runs one statement on the tenant's graph, as one transaction. `params` is an object, or null for none. An error
    /// in the statement has an [`Error::position`].
    pub fn cypher(&self, query: &str, params: &Value, options: &CypherOptions) -> Result<CypherResult> {
        self.write().cypher(query, params, options)
    }
}

impl Write<'_> {
    /// See [`Client::cypher`].
    pub fn cypher(self, query: &str, params: &Value, options: &CypherOptions) -> Result<CypherResult> {
        #[derive(Serialize)]
        struct Body<'a> {
            query: &'a str,
            #[serde(skip_serializing_if = "Value::is_null")]
            params: &'a Value,
            #[serde(skip_serializing_if = "Option::is_none")]
            timeout_ms: Option<u128>,
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            read_only: bool,
        }
        let &CypherOptions { timeout, read_only } = options;
        if timeout.is_some_and(|timeout| timeout.is_zero()) {
            return Err(Error::argument("the timeout must be positive"));
        }
        let body = Body { query, params, timeout_ms: timeout.map(|timeout| timeout.as_millis().max(1)), read_only };
        let call = Call { deadline_is_final: true, ..Call::post("/cypher", &body)? };
        let response = if read_only { self.client.send(call) } else { self.send(call) };
        response?.json()
    }
}
