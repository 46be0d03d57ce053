//! `holdfast catalog`: manages the names, barcodes and components of items.

use std::slice;

use clap::{Args, Subcommand};
use comfy_table::Table;
use holdfast_sdk::api::{CatalogCode, CatalogDeletion, CatalogEntry, CatalogItem, Component, ItemCode};
use holdfast_sdk::model::{Code, ItemId, ItemName, Quantity};
use holdfast_sdk::{CatalogQuery, Client};
use serde::Serialize;
use serde_json::json;

use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::{one_row, or_blank, sparse_table};
use crate::retail::paging;
use crate::retail::sku::quantity;

/// Subcommands of `holdfast catalog`.
#[derive(Debug, Subcommand)]
pub enum CatalogCommand {
    /// Create or replace an item's entry. What the command leaves out is removed
    ///
    /// Example: holdfast catalog put MUG --name 'Blue mug' --code 4006381333931 --pack MUG-CASE=12
    ///
    /// Example: holdfast catalog put GIFT-SET --component MUG=2 --component TEA=1
    Put(PutArgs),
    /// Show an item's entry
    Get {
        /// Item ID
        item: ItemId,
    },
    /// Find items by barcode or by the words of their names
    ///
    /// A single word that is an item's barcode finds that item. No match is not an error.
    ///
    /// Example: holdfast catalog find blue mu
    Find(FindArgs),
    /// List entries, in the order in which they were first put
    List(ListArgs),
    /// Delete an item's entry, which frees its barcodes. Its rows stay
    Delete {
        /// Item ID
        item: ItemId,
        /// The change corrects a mistake, so it also applies to events that occurred earlier and arrive late
        #[arg(long)]
        correction: bool,
    },
}

/// Arguments of `holdfast catalog put`.
#[derive(Debug, Args)]
pub struct PutArgs {
    /// Item ID
    item: ItemId,
    /// Name that people know the item by
    #[arg(long)]
    name: Option<ItemName>,
    /// Barcode of one unit. May be repeated
    #[arg(long)]
    code: Vec<Code>,
    /// Barcode of several units, such as a case. May be repeated
    #[arg(long, value_name = "CODE=QTY", value_parser = pack)]
    pack: Vec<ItemCode>,
    /// Item that is part of this kit, with its units in one kit. May be repeated
    #[arg(long, value_name = "ITEM=QTY", value_parser = component)]
    component: Vec<Component>,
    /// The change corrects a mistake, so it also applies to events that occurred earlier and arrive late
    #[arg(long)]
    correction: bool,
}

/// Arguments of `holdfast catalog find`.
#[derive(Debug, Args)]
pub struct FindArgs {
    /// Words, each of which starts a word of the item's name, or one barcode
    #[arg(required_unless_present = "code")]
    words: Vec<String>,
    /// Find only the item with this barcode. Any form of a GTIN finds it
    #[arg(long, conflicts_with_all = ["words", "kits"])]
    code: Option<Code>,
    #[command(flatten)]
    list: ListArgs,
}

/// Arguments of `holdfast catalog list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// List only kits
    #[arg(long)]
    kits: bool,
    /// Maximum number of items to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

/// An entry that was found by a barcode.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ScannedItem {
    #[serde(flatten)]
    entry: CatalogItem,
    code_qty: Quantity,
}

/// Parses `CODE=QTY`. The quantity follows the last equals sign.
fn pack(text: &str) -> Result<ItemCode, String> {
    let (code, qty) = text.rsplit_once('=').ok_or("expected CODE=QTY")?;
    let mut pack = ItemCode::new(code.parse::<Code>().map_err(|error| error.to_string())?);
    pack.qty = Some(quantity(qty)?);
    Ok(pack)
}

/// Parses `ITEM=QTY`. The quantity follows the last equals sign.
fn component(text: &str) -> Result<Component, String> {
    let (item, qty) = text.rsplit_once('=').ok_or("expected ITEM=QTY")?;
    Ok(Component::new(item.parse::<ItemId>().map_err(|error| error.to_string())?, quantity(qty)?))
}

impl CatalogCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let entry = match self {
            Self::Put(PutArgs { item, name, code, pack, component, correction }) => {
                let mut entry = CatalogEntry::new();
                entry.codes = code.into_iter().map(ItemCode::new).chain(pack).collect();
                (entry.name, entry.components, entry.correction) = (name, component, correction);
                client.put_catalog_item(item, entry).await?
            }
            Self::Get { item } => client.catalog_item(&item).await?,
            Self::Find(args) => return args.run(client, out).await,
            Self::List(args) => return args.run(client, out, None).await,
            Self::Delete { item, correction } => {
                let mut body = CatalogDeletion::new();
                body.correction = correction;
                client.delete_catalog_item_with(&item, &body).await?;
                return out
                    .print(&json!({"itemId": item}), |_| one_row(&["deleted"], vec![item.to_string()]));
            }
        };
        out.print(&entry, |entry| table(slice::from_ref(entry)))
    }
}

impl FindArgs {
    async fn run(self, client: &Client, out: &Output) -> CliResult {
        let code = self.code.or_else(|| match &self.words[..] {
            [word] => word.parse().ok(),
            _ => None,
        });
        if let Some(code) = &code
            && let Some((entry, code_qty)) = client.item_with_code(code).await?
            && !(self.list.kits && entry.components.is_empty())
        {
            out.print(&[ScannedItem { entry, code_qty }], |[found]| table(slice::from_ref(&found.entry)))?;
            return out.line(&format!("units per scan: {}", code_qty.get()));
        }
        match self.words.join(" ").parse::<ItemName>() {
            Ok(words) if !self.words.is_empty() => self.list.run(client, out, Some(words)).await,
            Err(error) if code.is_none() => Err(Failure::Usage(format!("invalid words: {error}"))),
            // An unknown code that cannot be part of a name.
            _ => out.print(&[][..], table),
        }
    }
}

impl ListArgs {
    async fn run(self, client: &Client, out: &Output, words: Option<ItemName>) -> CliResult {
        let mut query = CatalogQuery::default();
        (query.words, query.kits) = (words, self.kits);
        let found = paging::collect(paging::one_more(self.limit), async |after, size| {
            (query.after, query.limit) = (after, Some(size));
            client.catalog(&query).await.map(|page| (page.items, page.next))
        });
        paging::print(out, &found.await?, self.limit, table)
    }
}

/// Formats entries, with packs and components in the notation of the arguments.
fn table(entries: &[CatalogItem]) -> Table {
    let code = |code: &CatalogCode| match code.qty.get() {
        1 => code.code.to_string(),
        qty => format!("{}={qty}", code.code),
    };
    let line = |entry: &CatalogItem| {
        let components = entry.components.iter().map(|part| format!("{}={}", part.item_id, part.qty.get()));
        vec![
            entry.item_id.to_string(),
            or_blank(entry.name.as_ref()),
            Vec::from_iter(entry.codes.iter().map(code)).join(" "),
            Vec::from_iter(components).join(" "),
        ]
    };
    sparse_table(&["item", "name"], &["codes", "components"], entries.iter().map(line).collect())
}
