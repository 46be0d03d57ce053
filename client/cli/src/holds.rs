//! `holdfast reserve`, `confirm`, `release`, `extend` and `hold`: the commands for the life cycle of a hold.

use clap::{Args, Subcommand};
use holdfast_sdk::Client;
use holdfast_sdk::api::{ConfirmHold, Hold, LineBody, NewHold, ReleaseHold};
use holdfast_sdk::model::{HoldId, Owner, Reason};
use uuid::Uuid;

use crate::output::Output;
use crate::sku::quantity;
use crate::{CliResult, row_name, tables};

/// Arguments of `holdfast reserve`.
#[derive(Debug, Args)]
pub struct Reserve {
    /// Lines to reserve, each as STORE/ITEM=QTY
    ///
    /// IDs are literal, and the store ends at the first slash: 'Main Street/TEE/RED/M=2'. If the store's ID contains a slash,
    /// start with a slash and percent-encode the store: /North%2FEast/TEE/RED/M=2.
    #[arg(required = true, value_parser = line)]
    lines: Vec<LineBody>,
    /// Seconds until the hold expires. Without it, the hold never expires
    #[arg(long)]
    ttl: Option<u64>,
    /// Reserve as much of each line as is in stock, instead of refusing the whole hold
    #[arg(long)]
    allow_partial: bool,
    /// Owner of the hold, such as a customer or a basket
    #[arg(long)]
    owner: Option<Owner>,
    /// Hold ID, generated if omitted. Reuse it to retry safely
    #[arg(long)]
    id: Option<HoldId>,
}

/// Arguments of `holdfast confirm`.
#[derive(Debug, Args)]
pub struct Confirm {
    /// Hold ID
    hold: HoldId,
    /// Lines to confirm, each as STORE/ITEM=QTY (see reserve --help). Defaults to everything that is still reserved
    #[arg(value_parser = line)]
    lines: Vec<LineBody>,
    /// If the hold has expired, try to take the stock again
    #[arg(long)]
    reacquire: bool,
}

/// Arguments of `holdfast release`.
#[derive(Debug, Args)]
pub struct Release {
    /// Hold ID
    hold: HoldId,
    /// Lines to release, each as STORE/ITEM=QTY (see reserve --help). Defaults to everything that is still reserved
    #[arg(value_parser = line)]
    lines: Vec<LineBody>,
    /// Reason to record in the ledger
    #[arg(long)]
    reason: Option<Reason>,
}

/// Arguments of `holdfast extend`.
#[derive(Debug, Args)]
pub struct Extend {
    /// Hold ID
    hold: HoldId,
    /// New expiry, in seconds from now. A hold is never shortened
    ttl: u64,
}

/// Subcommands of `holdfast hold`.
#[derive(Debug, Subcommand)]
pub enum HoldCommand {
    /// Show a hold
    Get {
        /// Hold ID
        hold: HoldId,
    },
}

/// Parses a `STORE/ITEM=QTY` argument. The quantity follows the last equals sign.
pub fn line(text: &str) -> Result<LineBody, String> {
    let expected = || format!("expected STORE/ITEM=QTY, got {text:?}");
    let (row, qty) = text.rsplit_once('=').ok_or_else(expected)?;
    let (store_id, item_id) = row_name::parse(row)?;
    Ok(LineBody { store_id, item_id, qty: quantity(qty)? })
}

fn print(out: &Output, hold: &Hold) -> CliResult {
    out.print(hold, tables::hold)?;
    let left = match (hold.status.as_str(), hold.expires_in_ms) {
        ("HELD", Some(ms)) => format!(", {ms} ms left"),
        ("HELD", None) => ", no expiry".to_owned(),
        _ => String::new(),
    };
    out.line(&format!("{} {}{left}", hold.hold_id, hold.status))
}

impl Reserve {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Self { lines, ttl, allow_partial, owner, id } = self;
        let id = id.unwrap_or_else(|| HoldId::from_uuid(Uuid::now_v7()));
        let body = NewHold { lines, ttl_seconds: ttl, hold_id: Some(id), owner, allow_partial };
        let held = client.hold(body).await.map_err(|error| error.about(&format!("retry with --id {id}")))?;
        print(out, &held)
    }
}

impl Confirm {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let lines = (!self.lines.is_empty()).then_some(self.lines);
        let body = ConfirmHold { lines, reacquire: self.reacquire };
        print(out, &client.confirm(self.hold, &body).await?)
    }
}

impl Release {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let lines = (!self.lines.is_empty()).then_some(self.lines);
        let body = ReleaseHold { lines, reason: self.reason };
        print(out, &client.release(self.hold, &body).await?)
    }
}

impl Extend {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        print(out, &client.extend(self.hold, self.ttl).await?)
    }
}

impl HoldCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let Self::Get { hold } = self;
        print(out, &client.get_hold(hold).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_store_item_and_quantity() {
        let read = line("S1/A=B=3").unwrap();
        assert_eq!((read.store_id.as_str(), read.item_id.as_str(), read.qty.get()), ("S1", "A=B", 3));
        for bad in ["", "S1", "S1/A", "S1/A=", "S1/A=0", "S1/A=-1", "/A=1", "S1/=1", "S1/A\tB=1"] {
            assert!(line(bad).is_err(), "{bad}");
        }
    }
}
