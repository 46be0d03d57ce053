//! `holdfast replay --deferred`: sells the baskets as deferred orders from overlapping groups of stores, and follows each order
//! through fulfillment, cancellation and return.
//!
//! The replay keeps its own physical shelves, which are the oracle: it counts them into the cluster while paid orders wait, and
//! finally compares them with the cluster's rows and orders.

mod account;
mod buyers;
mod network;
mod orders;
mod shelves;
mod tally;

use std::collections::BTreeMap;
use std::time::Instant;

use holdfast_sdk::Client;
use holdfast_sdk::model::MAX_TOTAL;
use serde_json::Value;

use self::account::Account;
use self::network::Network;
use self::orders::Shop;
use self::shelves::Shelves;
use self::tally::Report;
use super::baskets::{Baskets, RowKey};
use super::{ReplayOptions, audit_and_finish, open_rows};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};

/// Quantities by row.
type Units = BTreeMap<RowKey, u64>;

/// The options of a replay with deferred fulfillment.
#[derive(Debug)]
pub struct DeferredOptions {
    /// Sell the baskets as deferred orders.
    pub is_enabled: bool,
    /// Percentage of paid orders that move open units to other stores, where these have stock.
    pub move_percent: f64,
    /// Percentage of paid orders that cancel some or all of their open units.
    pub cancel_percent: f64,
    /// Percentage of fulfilled orders that return some units.
    pub return_percent: f64,
    /// Percentage of paid orders that have one of their shelves counted while they wait.
    pub count_percent: f64,
}

/// Stocks the stores, plays the baskets and reports. `input` describes how the file was read.
pub async fn run(
    args: &ReplayOptions,
    client: &Client,
    out: &Output,
    found: &Baskets,
    lines_rejected: u64,
    input: Value,
) -> CliResult {
    check_demand(found)?;
    let network = Network::new();
    let purchases = network::purchases(&found.baskets);
    let opening = network.opening(&purchases, args.share, args.seed);
    let order_client =
        args.orders.as_ref().map_or_else(|| Ok(client.clone()), |address| client.of([address]))?;
    for (group, stores) in network.groups() {
        client.set_group(group, &stores).await?;
    }
    open_rows(client, out, &opening).await?;

    let shop = Shop::new(client.clone(), order_client, network, Shelves::new(&opening));
    let (bar, started) = (out.progress(purchases.len() as u64, "orders"), Instant::now());
    let played = buyers::play(&shop, &purchases, args, &bar).await;
    let elapsed = started.elapsed();
    bar.finish_and_clear();
    played?;

    let (shelves, tally) = shop.close();
    let report = Report { found, lines_rejected, tally: &tally, elapsed };
    out.line(&format!("{}\n", report.table()))?;
    let account = Account::fetch(client, &opening, &shelves, &tally).await;
    for table in account.iter().flat_map(Account::tables) {
        out.line(&format!("{table}\n"))?;
    }
    let mut told = report.value();
    told["account"] = account.as_ref().map_or(Value::Null, Account::value);
    audit_and_finish(client, out, told, input, account.and_then(|account| account.check())).await
}

/// Bounds the total demand, so that no sum of units in this mode can overflow an `i64`, even at the largest `--share`.
fn check_demand(found: &Baskets) -> CliResult {
    let lines = found.baskets.iter().flat_map(|basket| &basket.lines);
    let demand: u128 = lines.map(|line| u128::from(line.qty.get())).sum();
    if demand > u128::from(MAX_TOTAL) {
        return Err(Failure::Usage(format!(
            "the baskets have {demand} units in total, and --deferred accepts at most {MAX_TOTAL}; check the quantity column"
        )));
    }
    Ok(())
}
