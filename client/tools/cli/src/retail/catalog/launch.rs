//! `holdfast catalog launch`: sets, shows and ends an item's start time and its limit per owner.

use clap::{ArgGroup, Args, Subcommand};
use comfy_table::Table;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::{or_blank, sparse_table};
use holdfast_sdk::Client;
use holdfast_sdk::api::{Launch, LaunchStatus, NewLaunch};
use holdfast_sdk::model::{ItemId, Owner, Quantity};

use crate::retail::args::occurred::{future_time, timestamp};
use crate::retail::stock::sku::quantity;

/// Subcommands of `holdfast catalog launch`.
#[derive(Debug, Subcommand)]
pub enum LaunchCommand {
    /// Create or change an item's launch. What the command leaves out stays as it is, as do the owners' counts
    ///
    /// Example: holdfast catalog launch set CONSOLE --starts-at 2030-03-01T09:00:00+01:00 --limit-per-owner 2
    Set(SetArgs),
    /// Show an item's launch, and how many owners have units
    Show {
        /// Item ID
        item: ItemId,
        /// Also show this owner's units, and how many more it may have
        #[arg(long)]
        owner: Option<Owner>,
    },
    /// End an item's launch, which puts it on sale without a limit and discards the owners' counts
    End {
        /// Item ID
        item: ItemId,
    },
}

/// Arguments of `holdfast catalog launch set`.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("change").required(true).multiple(true))]
pub struct SetArgs {
    /// Item ID
    item: ItemId,
    /// Refuse carts and orders before this time, in RFC 3339 format
    #[arg(long, value_name = "TIME", value_parser = future_time, group = "change")]
    starts_at: Option<String>,
    /// Remove the start time, so that the sale begins at once
    #[arg(long, conflicts_with = "starts_at", group = "change")]
    start_now: bool,
    /// Most units that one owner may hold and buy, in all stores and kits together
    #[arg(long, value_name = "QTY", value_parser = quantity, group = "change")]
    limit_per_owner: Option<Quantity>,
    /// Remove the limit
    #[arg(long, conflicts_with = "limit_per_owner", group = "change")]
    no_limit: bool,
}

impl LaunchCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let entry = match self {
            Self::Show { item, owner } => {
                return out.print(&client.launch(&item, owner.as_ref()).await?, table);
            }
            Self::Set(args) => {
                let current = client.launch(&args.item, None).await?.launch;
                client.set_launch(&args.item, &args.on_top_of(current.as_ref())?).await?
            }
            Self::End { item } => client.end_launch(&item).await?,
        };
        out.print(&entry, |entry| super::table(std::slice::from_ref(entry)))
    }
}

impl SetArgs {
    /// The request replaces both fields, so a new limit alone would otherwise start the sale.
    fn on_top_of(&self, current: Option<&Launch>) -> Result<NewLaunch, Failure> {
        let kept_start = current.filter(|_| !self.start_now).and_then(|launch| launch.starts_at.as_deref());
        let kept_limit = current.filter(|_| !self.no_limit).and_then(|launch| launch.limit_per_owner);
        let start = self.starts_at.as_deref().or(kept_start).map(timestamp).transpose();
        let mut launch = NewLaunch::new();
        launch.starts_at = start.map_err(|error| Failure::Usage(error.to_owned()))?;
        launch.limit_per_owner = self.limit_per_owner.or_else(|| Quantity::new(kept_limit?).ok());
        Ok(launch)
    }
}

/// Formats a launch for a cell of an item's entry.
pub fn summary(launch: &Launch) -> String {
    let start = launch.starts_at.as_ref().map_or_else(String::new, |time| format!("from {time}, "));
    match launch.limit_per_owner {
        Some(limit) => format!("{start}{limit} per owner"),
        None => format!("{start}no limit"),
    }
}

fn table(status: &LaunchStatus) -> Table {
    let line = vec![
        status.item_id.to_string(),
        status.launch.as_ref().map_or_else(|| "none".to_owned(), summary),
        if status.started { "yes" } else { "no" }.to_owned(),
        status.owners.to_string(),
        or_blank(status.owner_qty),
        or_blank(status.remaining),
    ];
    sparse_table(&["item", "launch", "started", "owners"], &["owner's units", "remaining"], vec![line])
}
