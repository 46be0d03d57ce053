//! Reduces the ledger to a few sums for each row. Times are in days since the start of the history.

use std::collections::BTreeSet;

use holdfast_api::{Movement, OrderEvent, Record, Row, time};
use holdfast_model::{ReasonCode, UtcMillis};

use crate::row_history::{RowHistory, STEADY_SALES, Stock};
use crate::row_table::RowTable;
use crate::sales::{Sale, Source, Trade};
use crate::trading::{DAY_MS, StoreHistory, Timeline};

/// A file and the ledger can differ by this much about the time of one sale.
const CLOCK_SKEW_DAYS: f64 = 15.0 / 1440.0;

/// What became of a sale from a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PastSale {
    /// Plans learn from it.
    Added,
    /// The ledger has the row's till sales of that time.
    AlreadyBooked,
    /// It occurred before the history starts.
    TooOld,
    /// The store has no row of the item.
    UnknownRow,
}

/// The first half of a merge in one store: the goods have left the old row.
struct Departure {
    movement: Movement,
    /// Whether the merge has created the target's row.
    is_rename: bool,
}

/// The statistics of a ledger from which plans are made.
pub struct History {
    pub(crate) timeline: Timeline,
    pub(crate) table: RowTable<RowHistory>,
    pub(crate) stores: Vec<StoreHistory>,
    /// The releases of the last order that had any, as store, item and units. An edit says only afterwards why they happened.
    released: (Option<String>, Vec<(String, String, u64)>),
    /// The first record of the last command that matched a fact with its document.
    rebooking: Option<u64>,
    /// Whether an immediate order's sale has been booked at another time, and its reversal at the old time is next.
    is_redating: bool,
    /// The sequence numbers of returns. The reversal of a receipt does not say whether it was one.
    returns: BTreeSet<u64>,
    departure: Option<Box<Departure>>,
}

impl History {
    /// The longest history, within which the weights of recent sales cannot overflow.
    pub const MAX_DAYS: u64 = 730;

    /// A history that ignores what occurred before `start`. Every record that was committed since then must be added.
    #[must_use]
    pub fn new(start: UtcMillis) -> Self {
        Self {
            timeline: Timeline(start),
            table: RowTable::default(),
            stores: Vec::new(),
            released: Default::default(),
            rebooking: None,
            is_redating: false,
            returns: BTreeSet::new(),
            departure: None,
        }
    }

    pub(crate) fn day_of(&self, time: Option<UtcMillis>) -> f64 {
        time.map_or(0.0, |time| self.timeline.day(time)).min(2.0 * Self::MAX_DAYS as f64)
    }

    /// Notes a row's current state. Only such rows are planned.
    pub fn set_row(&mut self, row: &Row) {
        let (_, known) = self.table.entry(&row.store_id, &row.item_id);
        known.stock = (!row.retired).then(|| Stock {
            on_hand: row.on_hand,
            available: row.available,
            incoming: row.incoming,
            safety_stock: row.safety_stock,
            minimum: row.safety_stock.saturating_sub(row.planned_buffer.unwrap_or(0)),
            ranking_buffer: row.ranking_buffer.unwrap_or(0),
            above_level: row.low_stock_at.map_or(0, |level| u32::try_from(level + 1).unwrap_or(u32::MAX)),
            is_oversold: row.oversold,
            is_requested: false,
        });
        self.stores.resize_with(self.table.stores.len(), StoreHistory::default);
    }

    /// Counts the units of a requested transfer as incoming at its destination. Call it after [`Self::set_row`].
    pub fn add_request_to(&mut self, store: &str, item: &str, qty: u64) {
        if let Some(stock) = self.stock_mut(store, item) {
            stock.incoming += qty;
        }
    }

    /// Notes that a requested transfer reserves units of a row. Call it after [`Self::set_row`].
    pub fn add_request_from(&mut self, store: &str, item: &str) {
        if let Some(stock) = self.stock_mut(store, item) {
            stock.is_requested = true;
        }
    }

    fn stock_mut(&mut self, store: &str, item: &str) -> Option<&mut Stock> {
        self.table.get_mut(store, item)?.1.stock.as_mut()
    }

    /// Adds the next record of the ledger, or of one store's part of it.
    pub fn add(&mut self, record: &Record) {
        match record {
            Record::Movement(movement) => self.add_movement(movement),
            Record::Order(event) => self.add_order_event(event),
        }
    }

    /// Adds a till sale that was never booked, or a return if `qty` is negative. Call it after the rows and the ledger are added, with
    /// the sales in any order and none in the future. Midnight in UTC stands for an unknown time on that date.
    ///
    /// From a row's first till sale in the ledger to its last, only the ledger counts.
    pub fn add_past_sale(&mut self, store: &str, item: &str, at: UtcMillis, qty: i64) -> PastSale {
        let (day, is_timed) = (self.day_of(Some(at)), at.0 % DAY_MS != 0);
        if day < 0.0 {
            return PastSale::TooOld;
        }
        let Some((key, row)) = self.table.get_mut(store, item) else { return PastSale::UnknownRow };
        let hour_of = |day| self.timeline.hour(day);
        let is_booked =
            row.trade.as_ref().and_then(|trade| trade.booked_span()).is_some_and(|(first, last)| {
                if is_timed {
                    (first - CLOCK_SKEW_DAYS..=last + CLOCK_SKEW_DAYS).contains(&day)
                } else {
                    (hour_of(first) / 24..=hour_of(last) / 24).contains(&(hour_of(day) / 24))
                }
            });
        if is_booked {
            return PastSale::AlreadyBooked;
        }
        let day = if is_timed { day } else { day + 0.5 };
        let sale = Sale {
            source: Source::File,
            day,
            hour: hour_of(day),
            is_timed,
            units: qty.unsigned_abs() as f64,
        };
        if qty > 0 {
            row.sell(sale);
            self.stores[key.store()].add(sale);
        } else if qty < 0 {
            row.trade.get_or_insert_default().take_back(sale);
        }
        PastSale::Added
    }

    /// A store's old sales may be loaded after its rows were created. The rows of its first day, and those in a file of sales, are
    /// then as old as its oldest sale, and not as their own first one, which would make a slow seller look fast. A steady seller
    /// that starts late is a new item.
    pub(crate) fn backdate_opening_rows(&mut self) {
        let mut stores = vec![(f64::MAX, f64::MAX); self.stores.len()];
        for (key, row) in self.table.rows().filter(|(_, row)| row.stock.is_some() || row.trade.is_some()) {
            let (opened, oldest) = &mut stores[key.store()];
            (*opened, *oldest) = (opened.min(row.created().unwrap_or(0.0)), oldest.min(row.since));
        }
        for (key, row) in self.table.rows_mut() {
            let (opened, oldest) = stores[key.store()];
            let (sales, selling_days) =
                (row.reported_sales(), row.last_sale().map_or(0.0, |last| last - row.since));
            let is_new =
                sales.min(sales * (row.since - oldest - 1.0) / selling_days.max(1.0)) >= STEADY_SALES;
            let is_opening = row.created().is_some_and(|created| created < opened + 1.0);
            if !is_new && (is_opening || row.trade.as_deref().is_some_and(Trade::is_in_file)) {
                row.since = row.since.min(oldest);
            }
        }
    }

    fn add_movement(&mut self, movement: &Movement) {
        let occurred = time::parse(movement.occurred_at.as_ref().unwrap_or(&movement.at));
        let (day, kind) =
            (self.day_of(occurred), movement.reversed_kind.as_ref().unwrap_or(&movement.kind).as_str());
        let (is_rebooking, is_redating) = self.follow_match(movement);
        // The balances within a rebooking last no time, and a count from before the history says nothing about the days since.
        let is_timeless = is_rebooking || (kind == "COUNTED" && day < 0.0);
        let balance_day = if is_timeless { self.day_of(time::parse(&movement.at)) } else { day };
        let is_return = self.follow_return(movement);
        let sale = |source, units: i64| Sale {
            source,
            day,
            hour: self.timeline.hour(day),
            is_timed: true,
            units: units as f64,
        };
        let (key, row) = self.table.entry(&movement.store_id, &movement.item_id);
        if key.store() == self.stores.len() {
            self.stores.push(StoreHistory::default());
        }
        let is_coded = |code: ReasonCode| movement.reason_code.as_deref() == Some(code.name());
        if is_coded(ReasonCode::Merged) {
            return self.follow_merge(movement, day.max(0.0));
        }
        if movement.goods_moved() != 0 {
            row.trade.get_or_insert_default().changed_at = occurred;
        }
        if kind == "COUNTED" {
            row.count(movement, day, self.timeline);
        }
        let evidence = (row.seen, row.added_unseen);
        match kind {
            _ if day < 0.0 => {}
            "CREATED" => row.create(day),
            // An import before model version 9 booked a negative balance as a sale, which only its undo reverses.
            "SOLD" if movement.run_id.is_some() => {}
            _ if movement.is_of_negative_balance() => {}
            "POLICY" if is_coded(ReasonCode::SaleStopped) => row.set_stopped(true, self.timeline),
            "POLICY" if is_coded(ReasonCode::SaleResumed) => row.set_stopped(false, self.timeline),
            "POLICY" if is_coded(ReasonCode::StoreOpened) => {
                self.stores[key.store()].open(self.timeline.hour(day));
            }
            "POLICY" if is_coded(ReasonCode::StorePaused) || is_coded(ReasonCode::StoreClosed) => {
                self.stores[key.store()].pause(self.timeline.hour(day));
            }
            "SOLD" | "CONFIRMED" => {
                let source = if kind == "SOLD" && !is_redating { Source::Till } else { Source::Order };
                let sale = sale(source, -movement.goods_moved());
                row.sell(sale);
                self.stores[key.store()].add(sale);
            }
            "RECEIVED" | "TRANSFER_IN" => {
                if is_return {
                    row.trade.get_or_insert_default().take_back(sale(Source::Till, movement.qty));
                }
                if day >= row.seen {
                    row.added_unseen = row.added_unseen.saturating_add(movement.qty).max(0);
                }
            }
            "RELEASED" if movement.order_id.is_some() => {
                if self.released.0 != movement.order_id {
                    self.released = (movement.order_id.clone(), Vec::new());
                }
                self.released.1.push((
                    movement.store_id.clone(),
                    movement.item_id.clone(),
                    movement.qty.unsigned_abs(),
                ));
            }
            _ => {}
        }
        if matches!(movement.kind.as_str(), "COUNTED" | "RELEASED")
            && movement.reason.as_deref().and_then(ReasonCode::of_reason) == Some(ReasonCode::ShortPick)
        {
            row.pick_short(day);
        }
        row.follow_balance(movement, balance_day.max(0.0), self.timeline);
        if is_rebooking || movement.withdraws_count() {
            (row.seen, row.added_unseen) = evidence;
        }
    }

    /// Moves a row's history along with its goods. In each store, a merge first adjusts the old row and then the target's.
    fn follow_merge(&mut self, movement: &Movement, day: f64) {
        // A trimmed ledger may begin with the second half of a merge.
        let departure = self.departure.take().filter(|it| {
            let first = &it.movement;
            (&first.store_id, &first.at, &first.reason)
                == (&movement.store_id, &movement.at, &movement.reason)
        });
        self.departure = match (movement.kind.as_str(), departure) {
            ("ADJUSTED", None) => Some(Box::new(Departure { movement: movement.clone(), is_rename: false })),
            ("ADJUSTED", Some(departure)) => {
                let old = self.table.entry(&movement.store_id, &departure.movement.item_id).1.remove(day);
                let (_, target) = self.table.entry(&movement.store_id, &movement.item_id);
                if departure.is_rename {
                    target.inherit(old);
                } else {
                    target.absorb(old, self.timeline);
                }
                target.follow_balance(movement, day, self.timeline);
                None
            }
            ("CREATED", Some(mut departure)) => {
                departure.is_rename = true;
                Some(departure)
            }
            (_, departure) => departure,
        };
    }

    /// Whether a movement is a return or reverses one.
    fn follow_return(&mut self, movement: &Movement) -> bool {
        if movement.receipt_kind.as_deref() == Some("RETURN") {
            self.returns.insert(movement.seq);
            return true;
        }
        movement.reverses_seq.is_some_and(|seq| self.returns.contains(&seq))
    }

    /// Whether a movement is part of a match, which moves no goods, and whether it only changes the time of an immediate order's sale.
    fn follow_match(&mut self, movement: &Movement) -> (bool, bool) {
        let (command, mut is_redating) = (Some(movement.first_seq.unwrap_or(movement.seq)), false);
        if movement.reason_code.as_deref() == Some(ReasonCode::Matched.name()) {
            let is_sale = movement.kind == "SOLD";
            is_redating = std::mem::replace(&mut self.is_redating, is_sale) || is_sale;
            self.rebooking = command;
        }
        (self.rebooking == command, is_redating)
    }

    fn add_order_event(&mut self, event: &OrderEvent) {
        let is_substitution =
            event.reason.as_deref().and_then(ReasonCode::of_reason) == Some(ReasonCode::Substitute);
        if is_substitution && event.kind == "ORDER_LINES_REPLACED" {
            return;
        }
        let (_, released) = std::mem::take(&mut self.released);
        for (store, item, qty) in released.iter().filter(|_| is_substitution && event.kind == "ORDER_EDITED")
        {
            if !event
                .lines
                .iter()
                .any(|line| (&line.store_id, &line.item_id) == (store, item) && line.qty >= *qty)
            {
                let day = self.day_of(time::parse(&event.at));
                self.table.entry(store, item).1.pick_short(day);
            }
        }
    }
}
