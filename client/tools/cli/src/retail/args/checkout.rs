//! The options that holds, checkouts, payments and commits share.

use clap::{Args, ValueEnum};
use holdfast_sdk::model::{ExpectedLine, IfShort, ItemId};

use crate::duration;
use crate::retail::args::line_args::unless_empty;
use crate::retail::stock::sku::quantity;

/// The values of `--if-short`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Shortage {
    /// Take no goods that are gone.
    Refuse,
    /// Go ahead, and leave the row oversold.
    Accept,
}

impl From<Shortage> for IfShort {
    fn from(choice: Shortage) -> Self {
        match choice {
            Shortage::Refuse => Self::Refuse,
            Shortage::Accept => Self::Accept,
        }
    }
}

/// The checks of a checkout or a payment.
#[derive(Debug, Args)]
pub struct GoodsChecks {
    /// What to do if reserved goods are gone. By default, a checkout is refused and a payment is due for a refund
    #[arg(long, value_enum, ignore_case = true, value_name = "ACTION")]
    if_short: Option<Shortage>,
    /// A line of the basket that was priced, whatever its store. Repeat for each line. With another basket, a checkout is refused and a
    /// payment is due for a refund
    #[arg(long, value_name = "ITEM=QTY", value_parser = expected_line)]
    expect: Vec<ExpectedLine>,
}

impl GoodsChecks {
    /// The request's `ifShort` and `expectedLines`.
    pub fn into_fields(self) -> (Option<IfShort>, Option<Vec<ExpectedLine>>) {
        (self.if_short.map(Into::into), unless_empty(self.expect))
    }
}

/// The deadline of a new hold or order.
#[derive(Debug, Args)]
pub struct Lifetime {
    /// Time until it expires, such as 10m or 1h30m. A bare number is in seconds. Defaults to the cluster's defaultHoldTtlMs or, for an
    /// order, to the deadline of its cart or else defaultOrderTtlMs
    #[arg(long, value_name = "DURATION", value_parser = duration::ttl_seconds)]
    ttl: Option<u64>,
    /// Keep the units reserved without a deadline
    #[arg(long, conflicts_with = "ttl")]
    no_expiry: bool,
}

impl Lifetime {
    /// The request's `ttlSeconds` and `expires`.
    pub fn into_fields(self) -> (Option<u64>, Option<bool>) {
        (self.ttl, self.no_expiry.then_some(false))
    }
}

/// What a payment or a commit does with an expired order.
#[derive(Debug, Args)]
pub struct Reacquire {
    /// If the order has expired, try to take the stock again. This is the default
    #[arg(long)]
    reacquire: bool,
    /// Leave an expired order expired, even if its stock is still there
    #[arg(long, conflicts_with = "reacquire")]
    no_reacquire: bool,
}

impl Reacquire {
    /// The request's `reacquire`.
    pub fn into_field(self) -> Option<bool> {
        (self.reacquire || self.no_reacquire).then_some(self.reacquire)
    }
}

/// Parses an `ITEM=QTY` argument. The quantity follows the last equals sign.
fn expected_line(text: &str) -> Result<ExpectedLine, String> {
    let (item, qty) = text.rsplit_once('=').ok_or_else(|| format!("expected ITEM=QTY, got {text:?}"))?;
    Ok(ExpectedLine::new(item.parse::<ItemId>().map_err(|error| error.to_string())?, quantity(qty)?))
}
