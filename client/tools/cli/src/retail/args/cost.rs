//! The options that state a cost: an item's in the catalog, or a supplier's on an order or a receipt.

use clap::Args;
use holdfast_engines::cluster::known_items;
use holdfast_engines::output::failure::Failure;
use holdfast_files::money;
use holdfast_sdk::api::ItemCost;
use holdfast_sdk::model::{Currency, ItemId, Quantity, TransferId};
use holdfast_sdk::{Client, Error};

use crate::retail::stock::sku::quantity;

/// A cost, which is never rounded.
#[derive(Debug, Args)]
pub struct CostArgs {
    /// Cost of a piece, or of one whole unit such as a kg, as in 12.99 or 0.004
    #[arg(long, value_name = "AMOUNT")]
    cost: Option<String>,
    /// Number of pieces or whole units that the cost buys, such as 24 for a case [default: 1]
    #[arg(long, value_name = "N", value_parser = quantity, requires = "cost")]
    cost_per: Option<Quantity>,
    /// Currency of the cost, such as EUR [default: that of the item's cost, or else the only one in the catalog]
    #[arg(long, requires = "cost")]
    currency: Option<Currency>,
}

impl CostArgs {
    /// Returns the stated cost of `item`.
    pub async fn of_item(&self, client: &Client, item: &ItemId) -> Result<Option<ItemCost>, Failure> {
        if self.cost.is_none() {
            return Ok(None);
        }
        self.parse(match self.currency {
            Some(currency) => currency,
            None => usual_currency(client, item).await?,
        })
    }

    /// Returns the stated cost of a supplier's delivery.
    pub async fn of_delivery(&self, client: &Client, id: TransferId) -> Result<Option<ItemCost>, Failure> {
        if self.cost.is_none() {
            return Ok(None);
        }
        if let Some(currency) = self.currency {
            return self.parse(currency);
        }
        let delivery = client.get_transfer(id).await?;
        if let Some(ordered) = delivery.cost {
            return self.parse(ordered.currency);
        }
        let item = ItemId::new(delivery.item_id).map_err(|error| Error::Protocol(error.to_string()))?;
        self.of_item(client, &item).await
    }

    fn parse(&self, currency: Currency) -> Result<Option<ItemCost>, Failure> {
        let per = self.cost_per.unwrap_or(Quantity::ONE);
        let cost = self.cost.as_ref().map(|text| money::parse_cost(text, currency, per)).transpose();
        Ok(cost.map_err(|error| Failure::Usage(format!("--cost: {error}")))?.map(Into::into))
    }
}

async fn usual_currency(client: &Client, item: &ItemId) -> Result<Currency, Failure> {
    let own = match client.catalog_item(item).await {
        Err(Error::Refused(_)) => None,
        entry => entry?.cost,
    };
    if let Some(cost) = own {
        return Ok(cost.currency);
    }
    known_items::fetch(client, None).await?.currency_of(item).ok_or_else(|| {
        Failure::Usage("--cost needs --currency, because the catalog has no single currency".to_owned())
    })
}
