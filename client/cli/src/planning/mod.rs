//! `holdfast plan`, and `holdfast report`, which shows what the plans achieve.

mod counts;
mod input;
mod listing;
mod past_sales;
mod replenishment;
mod report;
mod safety_stock;

use clap::Subcommand;
use holdfast_sdk::Client;

pub use self::report::ReportArgs;
use crate::output::Output;
use crate::output::failure::CliResult;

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
    SafetyStock(safety_stock::SafetyStockArgs),
    /// List the rows most worth counting today, and open a stocktake of them in each store
    ///
    /// A store whose last planned stocktake is still open gets no other.
    ///
    /// Example: holdfast plan counts --store S1 --rows 30
    Counts(counts::CountsArgs),
    /// Suggest transfers and deliveries for the rows with too few days of cover
    ///
    /// It changes nothing. If the cluster has groups, transfers stay within them.
    ///
    /// Example: holdfast plan replenishment --min-cover 3d --cover 7d --to order.csv
    Replenishment(replenishment::ReplenishmentArgs),
}

impl PlanCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        match self {
            Self::SafetyStock(args) => args.run(client, out).await,
            Self::Counts(args) => args.run(client, out).await,
            Self::Replenishment(args) => args.run(client, out).await,
        }
    }
}
