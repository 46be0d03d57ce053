//! The lists of lots that people read: a store's lots, its work for the day, and the stays of one lot.

use holdfast_api::time::rfc3339;
use holdfast_api::{
    Date, DateList, DateListRow, LabelLot, LotStay, LotTask, Money, StoreLot, lot_cause_name,
};
use holdfast_model::{Inventory, ItemId, LotCause, LotCode, Seq, StoreId, UtcMillis};

use super::DAY_MS;
use super::blocking::ItemRules;
use super::book::{LotBook, RowLots, decode};
use super::history::History;
use super::saving::{Stay, stay_keys};
use super::shelf::{Flow, Portion, THIRDS};
use crate::books::valued_entry;

/// How many days ahead the date list looks.
const HORIZON_DAYS: i64 = 7;

/// The weight of the units that may be left against those that are expected. Few sales make the expectation uncertain.
const WEIGHT_OF_MAX: f64 = 0.05;

/// A row's lots, with what the state says about its item.
pub struct Listing {
    row: RowLots,
    rules: ItemRules,
}

impl Listing {
    /// Joins a row with its item's [completed](LotBook::complete) rules.
    #[must_use]
    pub const fn new(row: RowLots, rules: ItemRules) -> Self {
        Self { row, rules }
    }

    /// The lots that may be left and expire by the day `expires_by`, by their dates. With `costs`, they have their values.
    #[must_use]
    pub fn lots(&self, expires_by: Option<Date>, costs: Option<&Inventory>) -> Vec<StoreLot> {
        let RowLots { store, item, shelf, blocks, .. } = &self.row;
        let is_listed = |it: &&Portion| {
            expires_by.is_none_or(|last| it.lot.expires_on.is_some_and(|date| date <= last.0))
        };
        let mut portions = Vec::from_iter(shelf.open_lots().filter(is_listed));
        portions.sort_by_key(|it| (it.lot.expires_on.is_none(), &it.lot));
        let tags =
            costs.filter(|_| !portions.is_empty()).map(|inventory| valued_entry(inventory, item).tagged);
        let value = |qty: u64| {
            tags.as_ref()
                .and_then(|tags| Some(Money::of(qty.cast_signed(), tags.exact_cost()?, tags.unit.as_ref())))
        };
        let listed = |Portion { lot, likely, max, .. }: &Portion| {
            let is_recalled = self.rules.recall_of(lot).is_some();
            let LabelLot { lot: code, expires_on, status, .. } =
                LabelLot::new(lot, is_recalled, self.rules.today, self.rules.min_shelf_life_days);
            StoreLot {
                store_id: store.clone(),
                item_id: item.clone(),
                lot: code,
                expires_on,
                likely_qty: *likely,
                max_qty: *max,
                blocked_qty: History::blocked(blocks, lot),
                status,
                likely_value: value(*likely),
                max_value: value(*max),
            }
        };
        portions.into_iter().map(listed).collect()
    }

    /// The units that a check today would probably find at or past their date. Those with days to spare count for less.
    fn urgency(&self, now: UtcMillis) -> f64 {
        let RowLots { shelf, blocks, .. } = &self.row;
        let days_unchecked = shelf.checked_at.map_or(i64::MAX, |at| (now.0 - at.0 + DAY_MS / 2) / DAY_MS);
        let urgency = |portion: &Portion| {
            let days = i64::from(portion.lot.expires_on?)
                - i64::from(self.rules.min_shelf_life_days)
                - self.rules.today;
            // A blocked lot is a task already. A check is not repeated today, and within the week only once the lot's date has come.
            let is_known = History::blocked(blocks, &portion.lot) > 0
                || days_unchecked == 0
                || (days > 0 && days_unchecked < HORIZON_DAYS);
            let units = portion.expected as f64 / THIRDS as f64 + WEIGHT_OF_MAX * portion.max as f64;
            (days <= HORIZON_DAYS && !is_known).then(|| units / 8_f64.powi(days.max(0) as i32))
        };
        shelf.open_lots().filter_map(urgency).sum()
    }

    fn tasks(&self, inventory: &Inventory) -> impl Iterator<Item = (LotCause, LotTask)> {
        self.row.blocks.iter().filter(|block| block.open > 0).filter_map(|block| {
            let stop =
                self.rules.recall_of(&block.lot).and_then(|code| inventory.stopped_lot(&self.row.item, code));
            let task = LotTask {
                hold_id: block.hold,
                item_id: self.row.item.clone(),
                lot: block.lot.code.clone(),
                expires_on: block.lot.expires_on.map(Date),
                qty: block.open,
                cause: lot_cause_name(block.cause?).to_owned(),
                reason: stop.and_then(|stop| stop.reason.as_ref()).map(ToString::to_string),
            };
            Some((block.cause?, task))
        })
    }

    /// Lists the `limit` most urgent of a store's `rows`, and their tasks. The caller adds the items that have had a date.
    #[must_use]
    pub fn date_list(
        store: StoreId,
        rows: &[Self],
        limit: usize,
        (now, today): (UtcMillis, Date),
        inventory: &Inventory,
    ) -> DateList {
        // A measured item counts in grams or the like, so its units are scaled to kilograms.
        let scale = |it: &Self| {
            10_f64.powi(
                inventory.item_tags(&it.row.item).unit.as_ref().map_or(0, |unit| unit.decimals().into()),
            )
        };
        let urgent = rows.iter().map(|it| (it.urgency(now), it)).filter(|(urgency, _)| *urgency > 0.0);
        let mut ranked = Vec::from_iter(urgent.map(|(urgency, it)| (urgency / scale(it), it)));
        ranked.sort_by(|one, other| other.0.total_cmp(&one.0));
        let listed = |(_, it): (f64, &Self)| DateListRow {
            item_id: it.row.item.clone(),
            on_hand: it.row.on_hand,
            lots: it.lots(None, None),
        };
        let mut tasks = Vec::from_iter(rows.iter().flat_map(|it| it.tasks(inventory)));
        tasks.sort_by_key(|(cause, task)| (*cause != LotCause::Recalled, std::cmp::Reverse(task.qty)));
        DateList {
            store_id: store,
            today,
            rows: ranked.into_iter().take(limit).map(listed).collect(),
            tasks: tasks.into_iter().map(|(_, task)| task).collect(),
            dated_item_ids: Vec::new(),
        }
    }
}

/// The stays of the lot `code` of `item`, each with its first movement. `saved` are the values under its [`stay_keys`].
#[must_use]
pub fn stays(
    book: &LotBook,
    (item, code): (&ItemId, &LotCode),
    saved: Vec<Stay>,
    now: UtcMillis,
) -> Vec<(LotStay, Seq)> {
    let unsaved = book.unsaved.stays.range(stay_keys(item, code)).map(|(_, stay)| stay.clone());
    let mut found =
        Vec::from_iter(saved.into_iter().chain(unsaved).map(|it| stay_of(&it.store, &it.portion, 0)));
    let rules =
        book.complete(item, ItemRules { recalled: vec![(code.clone(), Vec::new())], ..ItemRules::default() });
    let Some(known) = book.items.get(item) else { return found };
    for (store, row) in &known.rows {
        let RowLots { mut shelf, blocks, .. } = known.lots(store, item, now).expect("the item has the row");
        let (ended, lapsed) = (decode::<History>(&row.history).replay().forgotten, shelf.forget());
        let portions =
            ended.iter().chain(&lapsed).chain(shelf.lots()).filter(|it| rules.recall_of(&it.lot).is_some());
        found.extend(portions.map(|it| stay_of(store, it, History::blocked(&blocks, &it.lot))));
    }
    found
}

fn stay_of(store: &StoreId, portion: &Portion, blocked_qty: u64) -> (LotStay, Seq) {
    let flow = |flow: Flow| portion.flows[flow as usize];
    let stay = LotStay {
        store_id: store.clone(),
        expires_on: portion.lot.expires_on.map(Date),
        by_date: portion.lot.code.is_none(),
        from: rfc3339(portion.from.0),
        until: portion.until.map(rfc3339),
        reference: None,
        received_qty: flow(Flow::Received),
        transferred_in_qty: flow(Flow::TransferredIn),
        transferred_out_qty: flow(Flow::TransferredOut),
        sold_qty: flow(Flow::Sold),
        written_off_qty: flow(Flow::WrittenOff),
        likely_qty: portion.likely,
        max_qty: portion.max,
        blocked_qty,
    };
    (stay, portion.from.1)
}
