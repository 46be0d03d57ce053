//! Reads the rows and the recent ledger that every plan starts from.

use std::collections::HashSet;
use std::time::Duration;

use holdfast_planner::History;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::api::{ErrorCode, Row};
use holdfast_sdk::model::{StoreId, UtcMillis};
use holdfast_sdk::{Client, Error};

use super::listing::Listing;
use super::past_sales::{SalesOptions, SalesReport};
use crate::clock;
use crate::cluster::known_items;
use crate::cluster::ledger_scan::LedgerScan;
use crate::output::Output;
use crate::output::failure::Failure;

/// The length of a day in a plan.
pub const DAY_SECONDS: u64 = 86_400;
/// A plan from less would take away the buffers of most rows, only because their sales are trimmed.
const MIN_TRIMMED_HISTORY_MS: i64 = 6 * 86_400_000;

/// What a plan learns from.
#[derive(Debug)]
pub struct Input {
    /// Plan only this store.
    pub store: Option<StoreId>,
    /// How much of the ledger and of `sales` to learn from, up to 730d.
    pub history: Duration,
    /// A file of past sales to learn from.
    pub sales: SalesOptions,
}

/// The purpose of a plan, which decides the checks on its input and the rows that it reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Suggest,
    /// A ledger that is trimmed too far to learn from is an error.
    ApplyBuffers,
    /// The rows of untracked items are read too, because they may have buffers from an earlier plan.
    ClearBuffers,
}

impl Input {
    pub(super) fn selects(&self, store: &str) -> bool {
        self.store.as_ref().is_none_or(|wanted| wanted.as_str() == store)
    }

    pub(super) async fn read(
        &self,
        client: &Client,
        out: &Output,
        listing: &Listing,
        purpose: Purpose,
    ) -> Result<(History, Option<SalesReport>), Failure> {
        let mut scan = match LedgerScan::open(client, None, None).await {
            Err(Error::Refused(problem)) if problem.code == ErrorCode::Forbidden => {
                if self.store.is_none() {
                    return Err(Failure::Check(
                        "this API key may not read all stores; pass --store".to_owned(),
                    ));
                }
                LedgerScan::open(client, self.store.clone(), None).await?
            }
            scan => scan?,
        };
        let mut sales = self.sales.read(client, out, self.store.as_ref(), listing).await?;
        let now = clock::now();
        let mut start = UtcMillis(now.0 - self.history.as_millis() as i64);
        // A file of sales stands in for the part of the ledger that is trimmed.
        if let Some(oldest) = scan.trimmed_until.filter(|&oldest| oldest > start && sales.is_none()) {
            if purpose == Purpose::ApplyBuffers && now.0 - oldest.0 < MIN_TRIMMED_HISTORY_MS {
                return Err(Failure::Check(format!(
                    "the ledger is trimmed, and reaches back only to {}, so nothing was changed; to apply a plan from so little, pass a --history that short",
                    rfc3339(oldest)
                )));
            }
            out.note(&format!(
                "warning: the ledger is trimmed, so the plan learns only from the time since {}",
                rfc3339(oldest)
            ));
            start = oldest;
        }
        let mut unplanned = HashSet::new();
        if purpose != Purpose::ClearBuffers {
            known_items::for_each(client, self.store.as_ref(), |entry| {
                unplanned.extend((!entry.tracked).then(|| entry.item_id.to_string()));
            })
            .await?;
        }
        let mut has_rows = false;
        let add = |history: &mut History, row: &Row| {
            has_rows |= self.selects(&row.store_id);
            if !unplanned.contains(&row.item_id) {
                history.set_row(row);
            }
            if let Some(sales) = &mut sales {
                sales.note_row(&row.store_id, &row.item_id);
            }
        };
        let mut history = scan.rows(|| History::new(start), add).await?;
        if let Some(store) = self.store.as_ref().filter(|_| !has_rows) {
            return Err(Failure::Check(format!("the store {store} has no rows")));
        }
        scan.skip_to(start).await?;
        scan.records(out, |record| {
            if sales.as_mut().is_none_or(|sales| sales.admits(record)) {
                history.add(record);
            }
        })
        .await?;
        let report = sales.map(|sales| sales.add_to(&mut history, now, out)).transpose()?;
        Ok((history, report))
    }
}
