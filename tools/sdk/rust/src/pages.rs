//! Lists that the node sends in pages.

use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::wire::{Call, add_param};
use crate::{Client, Result};

#[derive(Deserialize)]
struct Page<Item> {
    #[serde(rename = "tenants", alias = "keys", alias = "reports")]
    items: Vec<Item>,
    next_cursor: Option<String>,
}

impl Client {
    /// The items of every page. Even an empty page can have a successor.
    pub(crate) fn all_pages<Item: DeserializeOwned>(&self, target: &str) -> Result<Vec<Item>> {
        let mut all = Vec::new();
        let mut next = target.to_owned();
        loop {
            let page: Page<Item> = self.send(Call::get(next))?.json()?;
            all.extend(page.items);
            let Some(cursor) = page.next_cursor else { return Ok(all) };
            next = target.to_owned();
            add_param(&mut next, "cursor", &cursor);
        }
    }
}
