//! The arguments of `holdfast plan`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::planning::{
    self, CountsOptions, DAY_SECONDS, ReplenishmentOptions, SafetyStockOptions, SalesOptions,
};
use holdfast_files::columns::PastSalesArgs;
use holdfast_planner::History;
use holdfast_sdk::Client;
use holdfast_sdk::api::RankBy;
use holdfast_sdk::model::{MAX_STOCKTAKE_ITEMS, StoreId};

use crate::duration;

/// Subcommands of `holdfast plan`.
#[derive(Debug, Subcommand)]
pub enum PlanCommand {
    /// Show a buffer for each row with its reason, and set it with --apply
    ///
    /// The buffer covers what tills take before an order is picked, and what has gone missing since the last count. All of it ranks the
    /// stores of a group, and a part is withheld from sale. The plan says first how much that is. A safety stock
    /// that a person set is never lowered. Run it nightly; running it again is harmless.
    ///
    /// Example: holdfast plan safety-stock --time-to-pick 2h --apply
    SafetyStock(SafetyStockArgs),
    /// List the rows most worth counting today, and open a stocktake of them in each store
    ///
    /// The rows come from each store's count list. With --sales, --peers, another --history or more than 1,000 rows, the command
    /// ranks them itself, by fewer signs. A store whose last planned stocktake is still open gets no other.
    ///
    /// Example: holdfast plan counts --store S1 --rows 30
    Counts(CountsArgs),
    /// Suggest transfers and deliveries for the rows with too few days of cover, or at their reorder level
    ///
    /// It changes nothing without --request-transfers. If the cluster has groups, transfers stay within them. Deliveries are totalled
    /// by supplier. Closed stores and stopped items are left out.
    ///
    /// Example: holdfast plan replenishment --min-cover 3d --cover 7d --to order.csv
    Replenishment(ReplenishmentArgs),
}

impl PlanCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        match self {
            Self::SafetyStock(args) => args.into_options().run(client, out).await,
            Self::Counts(args) => args.into_options().run(client, out).await,
            Self::Replenishment(args) => args.into_options().run(client, out).await,
        }
    }
}

/// Arguments of `holdfast plan safety-stock`.
#[derive(Debug, Args)]
pub struct SafetyStockArgs {
    /// Accepted chance that a row's last sellable unit is missing at the pick, such as 0.05 or 5%. Lower values break fewer promises
    /// and refuse more orders. If it is given without --max-withheld, the whole buffer is withheld [default: 3.5%]
    #[arg(long, value_parser = risk)]
    risk: Option<f64>,
    /// Largest share of a row's stock to withhold from sale, such as 0.25 or 25%. The rest of its buffer only ranks stores
    /// [default: 10%, or no limit with --risk]
    #[arg(long, value_name = "PERCENT", value_parser = max_withheld)]
    max_withheld: Option<f64>,
    /// Withhold nothing, and use the buffers only to rank the stores of a group
    #[arg(long, conflicts_with = "max_withheld")]
    rank_only: bool,
    /// Usual time from an order to its pick, up to 30d
    #[arg(long, default_value = "1h", value_name = "DURATION", value_parser = period_up_to::<30>)]
    time_to_pick: Duration,
    /// Set the safety stocks and the ranking buffers
    #[arg(long)]
    apply: bool,
    /// Plan no buffers of either kind, which leaves only the safety stocks that people set
    #[arg(long, conflicts_with_all = ["risk", "time_to_pick", "max_withheld", "rank_only", "sales"])]
    clear: bool,
    #[command(flatten)]
    input: Input,
    #[command(flatten)]
    listing: Listing,
}

impl SafetyStockArgs {
    pub fn into_options(self) -> SafetyStockOptions {
        SafetyStockOptions {
            risk: self.risk,
            max_withheld: self.max_withheld,
            rank_only: self.rank_only,
            time_to_pick: self.time_to_pick,
            apply: self.apply,
            clear: self.clear,
            input: self.input.into_options(),
            listing: self.listing.into_options(),
        }
    }
}

/// Arguments of `holdfast plan counts`.
#[derive(Debug, Args)]
pub struct CountsArgs {
    /// Number of rows that each store should count
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u16).range(1..=MAX_STOCKTAKE_ITEMS as i64))]
    rows: u16,
    /// Rank the rows by the units that are likely to be wrong, or by their cost
    #[arg(long, default_value = "units", value_parser = ["units", "value"])]
    rank_by: String,
    /// Open blind stocktakes, whose counters do not see the book figures
    #[arg(long)]
    blind: bool,
    /// Only list the rows, and open no stocktake
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    input: Input,
    #[command(flatten)]
    listing: Listing,
}

impl CountsArgs {
    pub fn into_options(self) -> CountsOptions {
        CountsOptions {
            rows: self.rows,
            rank_by: if self.rank_by == "value" { RankBy::Value } else { RankBy::Units },
            blind: self.blind,
            dry_run: self.dry_run,
            input: self.input.into_options(),
            listing: self.listing.into_options(),
        }
    }
}

/// Arguments of `holdfast plan replenishment`.
#[derive(Debug, Args)]
pub struct ReplenishmentArgs {
    /// Replenish a row whose available and incoming units last less than this. Allow for the time until goods arrive
    #[arg(long, default_value = "3d", value_name = "DURATION", value_parser = period_up_to::<365>)]
    min_cover: Duration,
    /// Fill it up to this much demand
    #[arg(long, default_value = "7d", value_name = "DURATION", value_parser = period_up_to::<365>)]
    cover: Duration,
    /// Suggest only deliveries from suppliers
    #[arg(long)]
    no_transfers: bool,
    /// Request the suggested transfers, with one reference for each route. Their units stay on hand until staff ship them
    #[arg(long, conflicts_with = "no_transfers")]
    request_transfers: bool,
    #[command(flatten)]
    input: Input,
    #[command(flatten)]
    listing: Listing,
}

impl ReplenishmentArgs {
    pub fn into_options(self) -> ReplenishmentOptions {
        ReplenishmentOptions {
            min_cover: self.min_cover,
            cover: self.cover,
            no_transfers: self.no_transfers,
            request_transfers: self.request_transfers,
            input: self.input.into_options(),
            listing: self.listing.into_options(),
        }
    }
}

#[derive(Debug, Args)]
struct Input {
    /// Plan only this store. Its rows still borrow estimates from its peers, if the API key may read them
    #[arg(long)]
    store: Option<StoreId>,
    /// Number of other stores from which a store borrows estimates. More cost time and memory [default: 3; for one store's
    /// transfers, up to 20 members of its groups]
    #[arg(long, value_name = "COUNT")]
    peers: Option<u16>,
    /// How much of the ledger and of --sales to learn from, up to 730d
    #[arg(long, default_value = "90d", value_name = "DURATION", value_parser = period_up_to::<{ History::MAX_DAYS }>)]
    history: Duration,
    #[command(flatten)]
    sales: SalesArgs,
}

impl Input {
    fn into_options(self) -> planning::Input {
        planning::Input {
            store: self.store,
            peers: self.peers.map(usize::from),
            history: self.history,
            sales: self.sales.into_options(),
        }
    }
}

#[derive(Debug, Args)]
struct SalesArgs {
    /// Also learn from the sales in this file, without booking them. It has a date or time, a store, an item and a quantity per line:
    /// CSV, JSON Lines, a JSON array, xlsx or Parquet. Text may be gzipped. For a file without stores, pass --store
    #[arg(long, value_name = "FILE")]
    sales: Option<PathBuf>,
    /// Plan today's stock from the file's sales before this date or time, such as 2026-04-07, as if they had just occurred and in
    /// place of the ledger's [default: now, or the end of an old file if the ledger has no sales]
    #[arg(long, value_name = "TIME", requires = "sales")]
    as_of: Option<String>,
    #[command(flatten)]
    reading: PastSalesArgs,
}

impl SalesArgs {
    fn into_options(self) -> SalesOptions {
        SalesOptions { sales: self.sales, as_of: self.as_of, reading: self.reading }
    }
}

#[derive(Debug, Args)]
struct Listing {
    /// Maximum number of lines to show. It does not limit the plan
    #[arg(long, default_value_t = 100)]
    limit: usize,
    /// Write every line to this file: .csv, .xlsx, .jsonl or .parquet
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
}

impl Listing {
    fn into_options(self) -> planning::Listing {
        planning::Listing { limit: self.limit, to: self.to }
    }
}

/// Parses a duration with a unit.
fn period_up_to<const DAYS: u64>(text: &str) -> Result<Duration, String> {
    let period = duration::period(text)?;
    if period.as_secs() > DAYS * DAY_SECONDS { Err(format!("must be at most {DAYS}d")) } else { Ok(period) }
}

fn fraction(text: &str) -> Option<f64> {
    let (number, scale) = text.strip_suffix('%').map_or((text, 1.0), |percent| (percent, 100.0));
    number.trim().parse::<f64>().ok().map(|number| number / scale)
}

fn risk(text: &str) -> Result<f64, &'static str> {
    fraction(text)
        .filter(|risk| (0.001..=0.5).contains(risk))
        .ok_or("expected a chance from 0.001 to 0.5, or from 0.1% to 50%")
}

fn max_withheld(text: &str) -> Result<f64, &'static str> {
    fraction(text)
        .filter(|share| (0.0..=1.0).contains(share))
        .ok_or("expected a share from 0 to 1, or from 0% to 100%")
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        args: SafetyStockArgs,
    }

    #[test]
    fn a_plan_is_capped_unless_only_a_risk_is_given() {
        for (flags, cap) in [
            ("", Some(0.1)),
            ("--risk 5%", Some(1.0)),
            ("--risk 5% --max-withheld 25%", Some(0.25)),
            ("--risk 5% --rank-only", Some(0.0)),
            ("--max-withheld 25", None),
            ("--max-withheld NaN", None),
            ("--max-withheld 5% --rank-only", None),
            ("--clear --rank-only", None),
            ("--as-of 2011-04-26", None),
        ] {
            let parsed = Flags::try_parse_from(format!("plan {flags}").split_whitespace());
            assert_eq!(
                parsed.ok().map(|flags| flags.args.into_options().policy().max_withheld),
                cap,
                "{flags}"
            );
        }
    }
}
