//! `holdfast catalog stop-sale` and `orders`: takes an item off sale everywhere, and lists the orders that a recall has to reach.

use clap::Args;
use comfy_table::Table;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::{or_blank, sparse_table};
use holdfast_engines::output::{Output, quantity};
use holdfast_sdk::api::{CatalogItem, ItemOrder, NewStopSale};
use holdfast_sdk::model::{ItemId, LotCode, Reason};
use holdfast_sdk::{Client, Error, OrderStage};
use serde::Serialize;

use crate::retail::args::occurred::rfc3339_time;

/// Arguments of `holdfast catalog stop-sale`.
#[derive(Debug, Args)]
pub struct StopArgs {
    /// The reason that staff see, such as the number of a recall
    #[arg(long)]
    reason: Reason,
    #[command(flatten)]
    orders: OrderArgs,
}

/// Arguments of `holdfast catalog orders`.
#[derive(Debug, Args)]
pub struct OrderArgs {
    /// Item ID
    pub item: ItemId,
    /// List only the shipped orders whose units were booked from this time on, in RFC 3339 format [default: all that the ledger has]
    #[arg(long, value_name = "TIME", value_parser = rfc3339_time)]
    since: Option<String>,
    /// Maximum number of orders in each table. -o json always has all of them
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

/// An item's orders, in the shape of `-o json`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Orders {
    open_orders: Vec<ItemOrder>,
    shipped_orders: Vec<ItemOrder>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ledger_starts_at: Option<String>,
}

/// A stopped item's entry, with its orders.
#[derive(Serialize)]
struct Recall<'a> {
    #[serde(flatten)]
    entry: &'a CatalogItem,
    #[serde(flatten)]
    orders: &'a Orders,
}

impl StopArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let item = &self.orders.item;
        let entry = client.stop_sale(item, &NewStopSale::new(self.reason)).await?;
        out.line(&super::table(std::slice::from_ref(&entry)).to_string())?;
        let orders = self.orders.read(client, None).await.map_err(|error| {
            Failure::Check(format!("the sale of {item} is stopped, but its orders were not read: {error}; run holdfast catalog orders"))
        })?;
        if out.is_json() {
            return out.json(&Recall { entry: &entry, orders: &orders });
        }
        out.line("")?;
        self.orders.print(out, &orders)
    }
}

impl OrderArgs {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let orders = self.read(client, None).await?;
        if out.is_json() { out.json(&orders) } else { self.print(out, &orders) }
    }

    /// Reads the open orders first, so that one which is shipped meanwhile is in both lists and not in neither.
    pub async fn read(&self, client: &Client, lot: Option<&LotCode>) -> Result<Orders, Error> {
        let read = async |stage: OrderStage| match lot {
            Some(lot) => client.lot_orders(&self.item, lot, &stage).await,
            None => client.item_orders(&self.item, &stage).await,
        };
        let open = read(OrderStage::Open).await?;
        let stage = self.since.clone().map_or(OrderStage::Shipped, OrderStage::ShippedSince);
        let shipped = read(stage).await?;
        Ok(Orders {
            open_orders: open.orders,
            shipped_orders: shipped.orders,
            ledger_starts_at: shipped.ledger_starts_at,
        })
    }

    pub fn print(&self, out: &Output, orders: &Orders) -> CliResult {
        for (stage, lines) in [("open", &orders.open_orders), ("shipped", &orders.shipped_orders)] {
            out.line(&format!("{stage}: {}", quantity(lines.len(), "order line", "order lines")))?;
            if !lines.is_empty() {
                out.line(&format!("{}\n", table(&lines[..lines.len().min(self.limit)])))?;
            }
            if lines.len() > self.limit {
                out.note(&format!("showing the first {}; raise --limit to see more", self.limit));
            }
        }
        if let Some(start) = &orders.ledger_starts_at {
            out.note(&format!(
                "warning: the ledger is trimmed, so orders that were shipped before {start} are missing"
            ));
        }
        Ok(())
    }
}

fn table(orders: &[ItemOrder]) -> Table {
    let line = |order: &ItemOrder| {
        vec![
            order.order_id.as_ref().unwrap_or(&order.hold_id).clone(),
            or_blank(order.status.as_ref()),
            order.store_id.clone(),
            order.item_id.clone(),
            order.qty.to_string(),
            or_blank(order.returned.as_ref()),
            or_blank(order.reference.as_ref()),
            or_blank(order.owner.as_ref()),
            or_blank(order.shipped_at.as_ref()),
        ]
    };
    let always = ["order or hold", "status", "store", "item", "qty"];
    sparse_table(
        &always,
        &["returned", "reference", "owner", "shipped at"],
        orders.iter().map(line).collect(),
    )
}
