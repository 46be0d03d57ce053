//! Reads the rows and the recent ledger that every plan starts from.

use std::collections::{BTreeSet, HashSet};
use std::time::Duration;

use holdfast_planner::History;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::api::{ErrorCode, Row};
use holdfast_sdk::model::{StoreId, TradingState, UtcMillis};
use holdfast_sdk::{Client, Error};

use super::cohorts;
use super::documents::Terms;
use super::left_out::LeftOut;
use super::listing::Listing;
use super::ordered::{Ordered, reference_prefix};
use super::past_sales::{SalesFile, SalesOptions, SalesReport};
use super::requests;
use crate::clock;
use crate::cluster::known_items;
use crate::cluster::ledger_scan::LedgerScan;
use crate::output::Output;
use crate::output::failure::Failure;

/// The length of a day in a plan.
pub const DAY_SECONDS: u64 = 86_400;
/// A plan from less would take away the buffers of most rows, only because their sales are trimmed.
const MIN_TRIMMED_HISTORY_MS: i64 = 6 * 86_400_000;

/// The default of `--history`.
const DEFAULT_HISTORY_DAYS: u64 = 90;
/// The number of other stores from which a store borrows estimates, unless `--peers` is given.
const DEFAULT_PEERS: usize = 3;
/// One store's plan of transfers reads up to this many members of its groups, unless `--peers` is given.
const MAX_DEFAULT_DONORS: usize = 20;

/// What a plan learns from.
#[derive(Debug)]
pub struct Input {
    /// Plan only this store.
    pub store: Option<StoreId>,
    /// The number of other stores from which a store borrows estimates.
    pub peers: Option<usize>,
    /// How much of the ledger and of `sales` to learn from, up to 730d.
    pub history: Duration,
    /// A file of past sales to learn from.
    pub sales: SalesOptions,
}

/// The purpose of a plan, which decides the checks on its input and the rows that it reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Suggest,
    /// Requested transfers count, and the items' suppliers and costs are read.
    SuggestDeliveries,
    /// Like `SuggestDeliveries`. One store's peers are also its only donors.
    SuggestTransfers,
    /// A ledger that is trimmed too far to learn from is an error.
    ApplyBuffers,
    /// The rows of untracked or stopped items and of closed stores are read too, because they may have buffers from an earlier plan.
    ClearBuffers,
}

impl Purpose {
    const fn replenishes(self) -> bool {
        matches!(self, Self::SuggestDeliveries | Self::SuggestTransfers)
    }
}

/// Reads the history of one cohort of stores after another.
pub struct Reader<'a> {
    input: &'a Input,
    client: &'a Client,
    scan: LedgerScan<'a>,
    start: UtcMillis,
    has_found_start: bool,
    /// The untracked items.
    unplanned: HashSet<String>,
    /// The cohorts still to read. `None` stands for all that the scan selects.
    cohorts: std::vec::IntoIter<Option<Vec<StoreId>>>,
    sales: Option<SalesFile>,
    /// The result of reading the file of sales, once its cohort is read.
    pub sales_report: Option<SalesReport>,
    pub left_out: LeftOut,
    pub paused_stores: BTreeSet<String>,
    /// The items' suppliers and costs, for a plan of replenishment.
    pub terms: Terms,
    pub units: known_items::Units,
    /// The orders of the day's earlier plans, for a plan of replenishment.
    pub ordered: Ordered,
    purpose: Purpose,
}

impl Input {
    pub(super) fn selects(&self, store: &str) -> bool {
        self.store.as_ref().is_none_or(|wanted| wanted.as_str() == store)
    }

    /// Whether it differs from the default in more than the store.
    pub(super) fn is_customised(&self) -> bool {
        self.peers.is_some()
            || self.sales.sales.is_some()
            || self.history.as_secs() != DEFAULT_HISTORY_DAYS * DAY_SECONDS
    }

    /// Opens the ledger, and returns whether the API key may read all stores.
    pub(super) async fn open_scan<'a>(&self, client: &'a Client) -> Result<(LedgerScan<'a>, bool), Failure> {
        match LedgerScan::open(client, None, None).await {
            Err(Error::Refused(problem)) if problem.code == ErrorCode::Forbidden => {
                if self.store.is_none() {
                    return Err(Failure::Check(
                        "this API key may not read all stores; pass --store".to_owned(),
                    ));
                }
                Ok((LedgerScan::open(client, self.store.clone(), None).await?, false))
            }
            scan => Ok((scan?, true)),
        }
    }

    pub(super) async fn open<'a>(
        &'a self,
        client: &'a Client,
        out: &Output,
        listing: &Listing,
        purpose: Purpose,
    ) -> Result<Reader<'a>, Failure> {
        let (scan, reads_all_stores) = self.open_scan(client).await?;
        let sales = self.sales.read(client, out, self.store.as_ref(), listing).await?;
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
        let replenishes = purpose.replenishes();
        let (mut left_out, mut paused_stores) = (LeftOut::default(), BTreeSet::new());
        let (mut unplanned, mut terms, mut units) =
            (HashSet::new(), Terms::default(), known_items::Units::default());
        if purpose != Purpose::ClearBuffers {
            let off_sale = client.off_sale().await?;
            left_out = LeftOut::new(&off_sale, self);
            let paused = off_sale.stores.iter().filter(|store| store.trading_state == TradingState::Paused);
            paused_stores.extend(paused.map(|store| store.store_id.to_string()));
            known_items::for_each(client, self.store.as_ref(), |entry| {
                unplanned.extend((!entry.tracked).then(|| entry.item_id.to_string()));
                units.add(&entry);
                if replenishes {
                    terms.add(entry);
                }
            })
            .await?;
        }
        // A file of sales is in memory as a whole, and its end is chosen once for all stores.
        let is_divisible = reads_all_stores && (self.store.is_some() || sales.is_none());
        let cohorts =
            if is_divisible { self.cohorts(client, out, purpose, &left_out).await? } else { vec![None] };
        let cohorts = cohorts.into_iter();
        Ok(Reader {
            input: self,
            client,
            scan,
            start,
            has_found_start: false,
            unplanned,
            cohorts,
            sales,
            sales_report: None,
            left_out,
            paused_stores,
            terms,
            units,
            ordered: Ordered::new(reference_prefix(now)),
            purpose,
        })
    }

    async fn cohorts(
        &self,
        client: &Client,
        out: &Output,
        purpose: Purpose,
        left_out: &LeftOut,
    ) -> Result<Vec<Option<Vec<StoreId>>>, Error> {
        let mut stores = Vec::from_iter(
            client.stocked_stores().await?.into_iter().map(|store| (store.store_id, store.rows)),
        );
        stores.retain(|(store, rows)| *rows > 0 && !left_out.is_closed(store.as_str()));
        let mut peers = self.peers.unwrap_or(DEFAULT_PEERS);
        let cohorts = match &self.store {
            None => cohorts::divide(&stores, peers),
            Some(store) => {
                let groups = client.groups().await?;
                let own = groups.iter().filter(|group| group.store_ids.contains(store));
                let mut mates = Vec::from_iter(own.flat_map(|group| &group.store_ids).cloned());
                mates.sort();
                mates.dedup();
                mates.retain(|mate| mate != store && !left_out.is_closed(mate.as_str()));
                if purpose == Purpose::SuggestTransfers {
                    peers = self.peers.unwrap_or(mates.len().clamp(DEFAULT_PEERS, MAX_DEFAULT_DONORS));
                    let donors = if groups.is_empty() { stores.len().saturating_sub(1) } else { mates.len() };
                    if donors > peers && stores.iter().any(|(id, _)| id == store) {
                        out.note(&format!(
                            "warning: transfers come from only {peers} of the {donors} stores that could ship to {store}; raise --peers, or plan without --store"
                        ));
                    }
                }
                vec![cohorts::around(&stores, store, &mates, peers)]
            }
        };
        Ok(cohorts.into_iter().map(|cohort| (cohort.len() < stores.len()).then_some(cohort)).collect())
    }
}

impl Reader<'_> {
    /// The rows and the lines of the sales file that the plan has not used.
    pub const fn findings(&self) -> (&LeftOut, Option<&SalesReport>) {
        (&self.left_out, self.sales_report.as_ref())
    }

    /// Reads the next cohort, or returns `None` after the last.
    pub async fn next(&mut self, out: &Output) -> Result<Option<History>, Failure> {
        let Some(cohort) = self.cohorts.next() else { return Ok(None) };
        let (mut history, mut has_rows) = (History::new(self.start), false);
        if let Some(stores) = &cohort {
            for store in stores {
                self.scan.select_store(store.clone());
                has_rows |= self.add_selected(&mut history, Some(store), out).await?;
            }
        } else {
            has_rows = self.add_selected(&mut history, None, out).await?;
        }
        if let Some(store) = self.input.store.as_ref().filter(|_| !has_rows) {
            return Err(Failure::Check(format!("the store {store} has no rows")));
        }
        if let Some(mut sales) = self.sales.take() {
            sales.cohort = cohort;
            self.sales_report = Some(sales.add_to(&mut history, clock::now(), out)?);
        }
        Ok(Some(history))
    }

    /// Adds the rows and the records that the scan selects, which are those of `store` if that is given. Returns whether any row is one to
    /// plan.
    async fn add_selected(
        &mut self,
        history: &mut History,
        store: Option<&StoreId>,
        out: &Output,
    ) -> Result<bool, Error> {
        // A request that is shipped before the rows are read then counts twice, which is better than not at all.
        let requests = if self.purpose.replenishes() {
            requests::list_open(self.client, store).await?
        } else {
            Vec::new()
        };
        // This precedes the rows, so that a line that is ordered in between is never ordered again.
        if self.purpose.replenishes() && store.is_none_or(|store| self.input.selects(store.as_str())) {
            self.ordered.read(self.client, store.or(self.input.store.as_ref()), &requests).await?;
        }
        let add = |has_rows: &mut bool, row: &Row| {
            let is_selected = self.input.selects(&row.store_id);
            *has_rows |= is_selected;
            if !self.unplanned.contains(&row.item_id) && self.left_out.admits(row, is_selected) {
                history.set_row(row);
            }
            if let Some(sales) = &mut self.sales {
                sales.note_row(&row.store_id, &row.item_id);
            }
        };
        let has_rows = self.scan.rows(|| false, add).await?;
        let is_read = |end: &str| store.is_none_or(|store| store.as_str() == end);
        for request in requests {
            if is_read(&request.to_store_id) {
                history.add_request_to(&request.to_store_id, &request.item_id, request.qty);
            }
            if is_read(&request.from_store_id) {
                history.add_request_from(&request.from_store_id, &request.item_id);
            }
        }
        if !std::mem::replace(&mut self.has_found_start, true) {
            self.scan.skip_to(self.start).await?;
        }
        let add = |record: &_| {
            if self.sales.as_mut().is_none_or(|sales| sales.admits(record)) {
                history.add(record);
            }
        };
        self.scan.clone().records(out, add).await?;
        Ok(has_rows)
    }
}
