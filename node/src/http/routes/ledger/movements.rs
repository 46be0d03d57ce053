//! Handlers that read the ledger: all records, the history of a row or an order, and a row as of an earlier sequence.

use std::ops::Range;

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::routes::MovementRoute;
use holdfast_api::{ErrorCode, MovementPage, Problem, Run};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_model::{
    Actor, Description, ItemId, OrderEventKind, OrderId, Reference, RowView, RunId, Seq, StoreId,
};
use holdfast_replica::{LedgerError, LedgerKey, LedgerScan, Replica, ScanOrder};

use crate::blocking::blocking;
use crate::errors::of_ledger_error;
use crate::feed::in_history;
use crate::http::App;
use crate::http::paging::{MAX_INDEXED_RECORDS, RECORDS_PER_TURN, SCAN_TURNS, page_response};
use crate::http::read_path::{await_consistency, parse_query};
use crate::http::routes::inventory::{names, unknown_item};
use crate::http::routes::orders::find_order;

/// The most records scanned for one filtered page. At this limit the page ends early, with a cursor to continue from.
const MAX_SCANNED_RECORDS: usize = 100_000;

/// The movements that reserve an order's first lines are within this many records before its first event.
const MAX_PLACING_RECORDS: u64 = 10_000;

/// The routes that list ledger records and the history of a row or an order.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        MovementRoute::List => endpoint(movements),
        MovementRoute::History => endpoint(history),
        MovementRoute::Order => endpoint(order_history),
        MovementRoute::Run => endpoint(run),
    })
}

async fn run(State(app): State<App>, Path(run): Path<String>, uri: Uri) -> HandlerResult {
    let run = id(&run)?;
    await_consistency(&app, &parse_query(&uri, &[])?).await?;
    Ok(json(200, &find_run(&app, run)?))
}

fn find_run(app: &App, run: RunId) -> Result<Run, Problem> {
    let found = app.replica().read(|inventory| inventory.run_records(run));
    let detail = || format!("there is no run {run}: it has booked nothing, or is no longer retained");
    let (first, last) = found.ok_or_else(|| Problem::new(ErrorCode::UnknownRun, detail()))?;
    Ok(Run::new(run, first, last))
}

async fn movements(State(app): State<App>, principal: crate::auth::Principal, uri: Uri) -> HandlerResult {
    let params = parse_query(
        &uri,
        &[
            "after",
            "before",
            "limit",
            "storeId",
            "itemId",
            "reference",
            "documentNumber",
            "runId",
            "actor",
            "staff",
            "orderEvents",
            "supplierReturns",
        ],
    )?;
    let run = params.id::<RunId>("runId")?;
    let reference = params.id::<Reference>("reference")?;
    let number = params.id::<Reference>("documentNumber")?.map(|number| LedgerKey::document_number(&number));
    let (mut after, limit) = (Seq(params.number("after")?.unwrap_or(0)), params.limit()?);
    let before = params.number("before")?;
    let (store, item) = (params.id::<StoreId>("storeId")?, params.id::<ItemId>("itemId")?);
    let (actor, staff) = (params.id::<Actor>("actor")?, params.id::<Description>("staff")?);
    let returns = params.boolean("supplierReturns")?.then(|| LedgerKey::SupplierReturns(store.clone()));
    let has_order_events = params.boolean("orderEvents")?;
    if has_order_events && principal.stores().is_some() {
        let detail = "orderEvents needs access to all stores, because an order can have lines in several";
        return Err(Problem::new(ErrorCode::Forbidden, detail).into());
    }
    await_consistency(&app, &params).await?;
    let mut last = app.replica().applied_seq();
    if after > last {
        let detail = format!("the last sequence is {last}");
        return Err(Problem::new(ErrorCode::SeqAhead, detail).with("lastSeq", last.0).into());
    }
    if let Some(run) = run {
        let run = find_run(&app, run)?;
        (after, last) = (after.max(Seq(run.first_seq - 1)), Seq(run.last_seq));
    }
    let filter = RecordFilter {
        store,
        has_order_events,
        item,
        reference,
        number,
        returns,
        run,
        actor,
        staff,
        order: None,
    };
    let order = if before.is_some() { ScanOrder::NewestFirst } else { ScanOrder::OldestFirst };
    let seqs = after.next().0..last.next().0.min(before.unwrap_or(u64::MAX));
    let page = scan(&app, filter, order, seqs, limit).await?;
    respond(&app, page, principal.sees_costs()).await
}

async fn order_history(
    State(app): State<App>,
    principal: crate::auth::Principal,
    Path(order): Path<String>,
    uri: Uri,
) -> HandlerResult {
    let order = id(&order)?;
    let params = parse_query(&uri, &["before", "limit"])?;
    let (before, limit) = (params.number("before")?, params.limit()?);
    await_consistency(&app, &params).await?;
    // The order is read after this, so no record is newer than the state that decides who sees its money.
    let seqs = 1..app.replica().applied_seq().next().0.min(before.unwrap_or(u64::MAX));
    let mut view = find_order(&app, &principal, order).await?;
    let filter = RecordFilter { order: Some(order), ..RecordFilter::default() };
    let mut page = scan(&app, filter, ScanOrder::NewestFirst, seqs, limit).await?;
    if let Some(scope) = principal.stores() {
        view.restrict_to(scope);
        let is_shared = view.detail.is_some_and(|detail| detail.tagged.has_other_stores);
        page.found =
            page.found.into_iter().filter_map(|record| in_history(record, scope, is_shared)).collect();
    }
    respond(&app, page, principal.sees_costs()).await
}

async fn scan(
    app: &App,
    filter: RecordFilter,
    order: ScanOrder,
    remaining: Range<u64>,
    limit: usize,
) -> Result<PageScan, Problem> {
    let mut page = PageScan { filter, order, limit, remaining, found: Vec::new(), scanned: 0, indexed: 0 };
    while !page.is_done() {
        let turn = SCAN_TURNS.acquire().await;
        let step = move |replica: &Replica| {
            let _turn = turn;
            page.advance(replica).map(|()| page)
        };
        page = read_ledger(app, step).await?;
    }
    Ok(page)
}

async fn respond(app: &App, page: PageScan, shows_costs: bool) -> HandlerResult {
    let (next, found) = (page.next(), page.found);
    let lines = found.iter().map(lines_of).sum();
    let version_10_after = app.feed().version_10_after();
    page_response(app, lines, move || MovementPage::of(&found, next, version_10_after, shows_costs)).await
}

#[derive(Default)]
struct RecordFilter {
    store: Option<StoreId>,
    /// Whether `store` also selects the events of the orders that have a line there.
    has_order_events: bool,
    item: Option<ItemId>,
    reference: Option<Reference>,
    number: Option<LedgerKey>,
    returns: Option<LedgerKey>,
    run: Option<RunId>,
    actor: Option<Actor>,
    staff: Option<Description>,
    order: Option<OrderId>,
}

impl RecordFilter {
    fn matches(&self, record: &holdfast_model::Record) -> bool {
        let is_of_store = |store| match record.store() {
            Some(own) => own == store,
            None => self.has_order_events && record.concerned_stores().any(|other| other == store),
        };
        self.store.as_ref().is_none_or(is_of_store)
            && self.item.as_ref().is_none_or(|item| Some(item) == record.item())
            && self.reference.as_ref().is_none_or(|reference| Some(reference) == reference_of(record))
            && self.number.iter().chain(&self.returns).all(|key| key.matches(record))
            && (self.run.is_none() || self.run == run_of(record))
            && (self.order.is_none() || self.order == record.order())
            && self.actor.as_ref().is_none_or(|actor| Some(actor) == record.actor())
            && self.staff.as_ref().is_none_or(|staff| Some(staff) == record.staff())
    }

    /// The key that is likely to have the fewest records.
    fn key(&self) -> Option<LedgerKey> {
        let keys = [
            self.order.map(LedgerKey::Order),
            self.reference.clone().map(LedgerKey::Reference),
            self.number.clone(),
            self.returns.clone(),
            self.staff.clone().map(LedgerKey::Staff),
            self.store.clone().map(LedgerKey::Store),
            self.run.map(LedgerKey::Run),
            self.actor.clone().map(LedgerKey::Actor),
        ];
        keys.into_iter().flatten().next()
    }
}

/// A page of `GET /movements` while it is being read.
struct PageScan {
    filter: RecordFilter,
    order: ScanOrder,
    limit: usize,
    remaining: Range<u64>,
    found: Vec<holdfast_model::Record>,
    scanned: usize,
    indexed: usize,
}

impl PageScan {
    fn is_done(&self) -> bool {
        self.remaining.is_empty()
            || self.found.len() == self.limit
            || self.scanned >= MAX_SCANNED_RECORDS
            || self.indexed >= MAX_INDEXED_RECORDS
    }

    /// Reads for one turn.
    fn advance(&mut self, replica: &Replica) -> Result<(), LedgerError> {
        let turn_end = self.scanned + self.indexed + RECORDS_PER_TURN;
        while !self.is_done() && self.scanned + self.indexed < turn_end {
            // Reads grow with the number of records that the filter has rejected.
            let rejected = self.scanned - self.found.len();
            let count = (self.limit - self.found.len() + rejected).min(MAX_SCANNED_RECORDS - self.scanned);
            let (records, remaining) = match self.read(replica, count.min(RECORDS_PER_TURN)) {
                // Like a row's history, such a list ends where the ledger begins.
                Err(LedgerError::Compacted { oldest }) if self.order == ScanOrder::NewestFirst => {
                    self.remaining.start = oldest.0;
                    continue;
                }
                records => records?,
            };
            self.scanned += records.len();
            let placing = records.iter().find(|record| self.filter.order.is_some() && is_placing(record));
            let start = placing.map_or(0, |record| record.seq().0.saturating_sub(MAX_PLACING_RECORDS));
            let matching = records.into_iter().filter(|record| self.filter.matches(record));
            self.found.extend(matching.take(self.limit - self.found.len()));
            match (self.found.get(self.limit - 1), self.order) {
                (None, _) => self.remaining = remaining,
                (Some(last), ScanOrder::OldestFirst) => self.remaining.start = last.seq().next().0,
                (Some(last), ScanOrder::NewestFirst) => self.remaining.end = last.seq().0,
            }
            self.remaining.start = self.remaining.start.max(start);
        }
        Ok(())
    }

    /// Reads up to `count` candidates. Also returns the sequence numbers that remain after them.
    fn read(
        &mut self,
        replica: &Replica,
        count: usize,
    ) -> Result<(Vec<holdfast_model::Record>, Range<u64>), LedgerError> {
        let key = self.filter.key();
        let mut scan = LedgerScan::new(key.as_slice(), self.remaining.clone(), self.order);
        let records = replica.scan_ledger(&mut scan, count)?;
        self.indexed += scan.indexed;
        Ok((records, scan.remaining))
    }

    /// The `after` or `before` of the next page, if there is one.
    fn next(&self) -> Option<u64> {
        (!self.remaining.is_empty()).then(|| match self.order {
            ScanOrder::OldestFirst => self.remaining.start - 1,
            ScanOrder::NewestFirst => self.remaining.end,
        })
    }
}

fn is_placing(record: &holdfast_model::Record) -> bool {
    matches!(record, holdfast_model::Record::Order(event) if event.kind == OrderEventKind::Placed)
}

fn lines_of(record: &holdfast_model::Record) -> usize {
    let holdfast_model::Record::Order(event) = record else { return 1 };
    1 + event.detail.as_ref().map_or(0, |detail| detail.lines.len())
}

fn run_of(record: &holdfast_model::Record) -> Option<RunId> {
    let holdfast_model::Record::Movement(movement) = record else { return None };
    movement.tagged()?.run
}

/// The external reference of a movement, or of the order that an `ORDER_PLACED` event announces.
pub fn reference_of(record: &holdfast_model::Record) -> Option<&Reference> {
    match record {
        holdfast_model::Record::Movement(movement) => movement.reference.as_ref(),
        holdfast_model::Record::Order(event) => event.reference.as_ref(),
    }
}

async fn history(
    State(app): State<App>,
    principal: crate::auth::Principal,
    path: Path<(String, String)>,
    uri: Uri,
) -> HandlerResult {
    let shows_costs = principal.sees_costs();
    let (store, item) = names(&path)?;
    let params = parse_query(&uri, &["before", "limit"])?;
    let (before, limit) = (params.number("before")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let row = app.replica().read(|inventory| inventory.row(&store, &item));
    let last = row.ok_or_else(|| unknown_item(&store, &item))?.last_seq;
    let from = match before {
        None => Some(last),
        Some(before) => {
            let upto = Seq(before.saturating_sub(1));
            let look = move |replica: &Replica| match replica.at(last, upto) {
                // A history that goes back further than the ledger simply ends.
                Err(LedgerError::Compacted { .. }) => Ok(None),
                found => found,
            };
            read_ledger(&app, look).await?.map(|movement| movement.seq)
        }
    };
    let found = match from {
        None => Vec::new(),
        Some(from) => read_ledger(&app, move |replica| replica.history(from, limit)).await?,
    };
    let next = found.last().filter(|movement| movement.prev_seq > Seq(0)).map(|movement| movement.seq.0);
    let records = Vec::from_iter(found.into_iter().map(holdfast_model::Record::Movement));
    let version_10_after = app.feed().version_10_after();
    page_response(&app, records.len(), move || {
        MovementPage::of(&records, next, version_10_after, shows_costs)
    })
    .await
}

/// Reads the ledger on a blocking thread.
pub async fn read_ledger<T: Send + 'static>(
    app: &App,
    read: impl FnOnce(&Replica) -> Result<T, LedgerError> + Send + 'static,
) -> Result<T, Problem> {
    let replica = app.replica().clone();
    blocking(move || read(&replica)).await?.map_err(|error| of_ledger_error(&error))
}

/// Responds with a stock row as it was right after the record `seq`. `row` is the row's current state, and `last` is the ledger's
/// last sequence number at the moment `row` was read.
pub async fn row_at(app: &App, row: RowView, last: Seq, seq: Seq) -> HandlerResult {
    if seq > last {
        let detail = format!("the last sequence is {last}");
        return Err(Problem::new(ErrorCode::SeqAhead, detail).with("lastSeq", last.0).into());
    }
    let last_of_row = row.last_seq;
    let found = read_ledger(app, move |replica| replica.at(last_of_row, seq)).await?;
    let movement = found.ok_or_else(|| unknown_item(&row.row.store, &row.row.item))?;
    Ok(json(
        200,
        &serde_json::json!({
            "storeId": movement.store, "itemId": movement.item, "atSeq": seq.0,
            "available": movement.available, "reserved": movement.reserved, "onHand": movement.on_hand(),
            "version": movement.version, "lastSeq": movement.seq.0,
        }),
    ))
}
