//! Lists that the node sends in pages.

use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::wire::{Call, add_param};
use crate::{Client, Result};

#[derive(Deserialize)]
pub(crate) struct Page<Item> {
    #[serde(rename = "tenants", alias = "keys", alias = "reports")]
    pub items: Vec<Item>,
    /// The ids of the tenants that the node had to leave out.
    #[serde(default)]
    pub unavailable: Vec<String>,
    next_cursor: Option<String>,
}

impl Client {
    /// Every page, joined into one. Even an empty page can have a successor.
    pub(crate) fn read_pages<Item: DeserializeOwned>(&self, target: &str) -> Result<Page<Item>> {
        let mut all: Page<Item> = self.send(Call::get(target))?.json()?;
        while let Some(cursor) = all.next_cursor {
            let mut next = target.to_owned();
            add_param(&mut next, "cursor", &cursor);
            let page: Page<Item> = self.send(Call::get(next))?.json()?;
            all.items.extend(page.items);
            all.unavailable.extend(page.unavailable);
            all.next_cursor = page.next_cursor;
        }
        Ok(all)
    }

    pub(crate) fn all_pages<Item: DeserializeOwned>(&self, target: &str) -> Result<Vec<Item>> {
        Ok(self.read_pages(target)?.items)
    }
}
