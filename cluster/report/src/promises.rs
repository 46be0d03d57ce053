//! Follows each line of a deferred order from its commitment until it is kept, broken, moved, or withdrawn by the buyer.
//!
//! An order event follows the movements of its command, so those are collected and then judged together.

use std::collections::{BTreeMap, HashMap, HashSet};

use serde::{Deserialize, Serialize};

use holdfast_model::{
    Cause, ItemId, Movement, MovementKind, OrderEvent, OrderEventKind, OrderId, OrderStatus, ReasonCode,
    StoreId, UtcMillis, WEIGHED,
};

use crate::Lookup;
use crate::day::occurred;
use crate::shortages::Shortages;
use crate::store_day::Figure;
use crate::totals::Totals;

type Row = (StoreId, ItemId);

/// The summary's record of one order.
#[derive(Serialize, Deserialize)]
pub struct PromisedLines(Vec<(Row, Line)>);

#[derive(Default, Serialize, Deserialize)]
struct Line {
    open: i64,
    fulfilled: i64,
    is_broken: bool,
    /// Whether missing units went to another store. The promise is kept there, and not again by the units that stay.
    is_moved: bool,
    /// Whether it was committed before the first record, so that it may have more units than `open`.
    is_older: bool,
}

impl Line {
    const fn was_short(&self) -> bool {
        self.is_broken || self.is_moved
    }
}

/// The net effect of one command on a line.
#[derive(Default, Serialize, Deserialize)]
struct Change {
    /// The units that were committed, less those that were released.
    promised: i64,
    /// Negative for a reversal.
    fulfilled: i64,
    /// The units that were committed, as the remaining ones are again by an edit.
    committed: i64,
    was_oversold: bool,
    is_merge: bool,
    at: Option<UtcMillis>,
}

#[derive(Default)]
pub struct Promises {
    /// The open lines, and the broken and moved ones, so that reversing their fulfillment does not take back a kept promise.
    orders: HashMap<OrderId, Vec<(Row, Line)>>,
    /// The saved orders that have been read into `orders`. One that is no longer there has ended.
    loaded: HashSet<OrderId>,
    changed_order: Option<OrderId>,
    changes: BTreeMap<Row, Change>,
    shortages: Shortages,
}

impl Promises {
    /// Takes the orders that have changed since the last call, with `None` for those that have ended.
    pub fn take_orders(&mut self) -> Vec<(OrderId, Option<PromisedLines>)> {
        let (orders, loaded) = (std::mem::take(&mut self.orders), std::mem::take(&mut self.loaded));
        let ended = Vec::from_iter(loaded.into_iter().filter(|order| !orders.contains_key(order)));
        let open = orders.into_iter().map(|(order, lines)| (order, Some(PromisedLines(lines))));
        open.chain(ended.into_iter().map(|order| (order, None))).collect()
    }

    /// Encodes the movements that await their order event.
    pub fn pending(&self) -> Vec<u8> {
        holdfast_model::codec::encode(&(self.changed_order, Vec::from_iter(&self.changes)))
    }

    pub fn resume(pending: &[u8]) -> Option<Self> {
        let (changed_order, changes): (_, Vec<(Row, Change)>) =
            holdfast_model::codec::decode(pending).ok()?;
        Some(Self { changed_order, changes: changes.into_iter().collect(), ..Self::default() })
    }

    fn load(&mut self, order: OrderId, lookup: &impl Lookup) {
        if !self.orders.contains_key(&order)
            && !self.loaded.contains(&order)
            && let Some(PromisedLines(lines)) = lookup.saved_order(order)
        {
            self.orders.insert(order, lines);
            self.loaded.insert(order);
        }
    }

    pub fn note(&mut self, movement: &Movement, lookup: &impl Lookup) {
        self.shortages.note(movement);
        let Cause::Hold { order: Some(order), .. } = movement.cause else { return };
        let (promised, fulfilled) = match movement.kind {
            MovementKind::Committed => (movement.qty, 0),
            MovementKind::Released => (-movement.qty, 0),
            MovementKind::Confirmed => (0, movement.qty),
            MovementKind::Reversed => (0, -movement.qty),
            _ => return,
        };
        if self.changed_order.replace(order) != Some(order) {
            self.changes.clear();
        }
        let change = self.changes.entry((movement.store.clone(), movement.item.clone())).or_default();
        change.promised += promised;
        change.fulfilled += fulfilled;
        change.committed += promised.max(0);
        change.was_oversold |= promised < 0 && self.shortages.was_oversold(movement, lookup);
        change.is_merge |= movement.reason_code() == Some(ReasonCode::Merged);
        change.at = Some(occurred(movement));
    }

    /// A merge of items continues the promise under the new id.
    fn follow_merge(&mut self, order: OrderId, changes: &BTreeMap<Row, Change>) {
        let target = changes.iter().find(|(_, change)| change.committed > 0);
        let Some(((target, _), lines)) = target.zip(self.orders.get_mut(&order)) else { return };
        let merged = lines.extract_if(.., |(row, _)| changes.contains_key(row)).map(|(_, line)| line);
        let merged = merged.reduce(|one, other| Line {
            open: one.open + other.open,
            fulfilled: one.fulfilled + other.fulfilled,
            is_broken: one.is_broken || other.is_broken,
            is_moved: one.is_moved || other.is_moved,
            is_older: one.is_older || other.is_older,
        });
        lines.extend(merged.map(|line| (target.clone(), line)));
    }

    pub fn settle(&mut self, event: &OrderEvent, lookup: &impl Lookup, totals: &mut Totals) {
        // If committed units were cancelled, `LinesCancelled` follows.
        let is_preliminary = matches!(
            event.kind,
            OrderEventKind::Cancelled | OrderEventKind::ChargedBack | OrderEventKind::RefundWithdrawn
        );
        if self.changed_order != Some(event.order) || is_preliminary {
            return;
        }
        self.load(event.order, lookup);
        let mut changes = std::mem::take(&mut self.changes);
        // A hand-over before payment releases units without an order event. They had not been promised.
        if matches!(event.kind, OrderEventKind::Paid | OrderEventKind::Committed) {
            for change in changes.values_mut() {
                change.promised = change.committed;
            }
        }
        let is_committed = match event.kind {
            OrderEventKind::Fulfilled | OrderEventKind::LinesCancelled | OrderEventKind::Reversed => true,
            _ => {
                self.orders.contains_key(&event.order) || changes.values().any(|change| change.committed > 0)
            }
        };
        if !is_committed || event.status == OrderStatus::Placed {
            // An order whose payment was revoked is unpaid again, and nothing is promised to it.
            self.orders.remove(&event.order);
            return;
        }
        if changes.values().any(|change| change.is_merge) {
            return self.follow_merge(event.order, &changes);
        }
        let is_weighing = is_weighing(event, &changes);
        for change in changes.values_mut().filter(|change| is_weighing && change.committed > 0) {
            change.was_oversold = false;
        }
        let mut by_item = BTreeMap::<&ItemId, i128>::new();
        for ((_, item), change) in &changes {
            *by_item.entry(item).or_default() += i128::from(change.promised);
        }
        let has_substitute = by_item.values().any(|&units| units > 0);
        // If the records show which lines were short, the others were only cancelled with them.
        let blames_all = names_shortage(event)
            && !is_weighing
            && !changes.values().any(|change| change.promised < 0 && change.was_oversold);
        let mut lines = BTreeMap::from_iter(self.orders.remove(&event.order).unwrap_or_default());
        // A substitute, or the rest of a broken line in another store, is no new promise that could still be kept.
        let continues_broken = |item: &ItemId| {
            let mut reduced = changes.iter().filter(|(_, change)| change.promised < 0);
            reduced.any(|(row, change)| {
                let breaks_now = (change.was_oversold || blames_all) && by_item[&row.1] < 0;
                if row.1 == *item {
                    breaks_now || lines.get(row).is_some_and(|line| line.is_broken)
                } else {
                    breaks_now && by_item[item] > 0
                }
            })
        };
        let continued = Vec::from_iter(
            changes.iter().filter(|(row, change)| change.promised > 0 && continues_broken(&row.1)),
        );
        for (row, _) in continued {
            lines.entry(row.clone()).or_insert(Line { is_broken: true, ..Line::default() });
        }
        for (row, change) in &changes {
            let mut add =
                |figure, lines| totals.add(&row.0, change.at.unwrap_or(event.at_utc), figure, lines);
            // Reversing a fulfillment reopens a line that was kept.
            add(Figure::KEPT, -i64::from(change.fulfilled < 0 && !lines.contains_key(row)));
            let line = lines.entry(row.clone()).or_default();
            // A line that was committed before the first record has no known size, and ends with its first change unless that breaks it.
            line.is_older |= line.open + change.promised < change.fulfilled;
            line.open = (line.open + change.promised - change.fulfilled).max(0);
            line.fulfilled = (line.fulfilled + change.fulfilled).max(0);
            // Units that come back from another store bring the promise with them.
            line.is_moved &= change.promised <= 0 || by_item[&row.1] >= i128::from(change.promised);
            if change.promised < 0 && (change.was_oversold || blames_all) && !line.is_broken {
                if by_item[&row.1] >= 0 {
                    add(Figure::MOVED, i64::from(!line.is_moved));
                    line.is_moved = true;
                } else {
                    line.is_broken = true;
                    add(Figure::BROKEN, 1);
                    add(Figure::SUBSTITUTED, i64::from(has_substitute));
                }
            }
            add(Figure::KEPT, i64::from(line.open == 0 && line.fulfilled > 0 && !line.was_short()));
        }
        lines.retain(|_, line| line.open > 0 || (line.was_short() && (line.fulfilled > 0 || line.is_older)));
        if !lines.is_empty() {
            self.orders.insert(event.order, lines.into_iter().collect());
        }
    }
}

/// Whether an edit states real weights. Before model version 10, the store view called that a substitute for the same item.
fn is_weighing(event: &OrderEvent, changes: &BTreeMap<Row, Change>) -> bool {
    let Some(reason) = &event.reason else { return false };
    let mut changed = changes.values().filter(|change| change.promised != 0);
    let resizes_one_line =
        changed.next().is_some_and(|change| change.committed > 0) && changed.next().is_none();
    reason.as_str() == WEIGHED || (reason.as_str() == "substitute" && resizes_one_line)
}

/// Whether a picker says that goods were missing, whatever the records show.
fn names_shortage(event: &OrderEvent) -> bool {
    let code = event.reason.as_ref().and_then(|reason| ReasonCode::of_reason(reason.as_str()));
    matches!(code, Some(ReasonCode::ShortPick | ReasonCode::Substitute))
}
