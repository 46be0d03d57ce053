//! Records when an order's payment, fulfillments and returns occurred, for reports that arrive late. If an item left from several stores
//! and a return does not say from which, these times decide to which store's hand-over the return is *attributed*.

use crate::Return;
use crate::commands::prelude::*;

/// The units that have left a row with an order and not come back.
#[derive(Default)]
struct Outstanding {
    units: u64,
    /// How many of them left after the return that is being attributed.
    later: u64,
}

type Origins = BTreeMap<ItemId, BTreeMap<StoreId, Outstanding>>;

impl Inventory {
    /// Records `occurred_at` for each fulfillment, and each payment of an immediate order, in `step.records[first..]`.
    pub(crate) fn note_occurrence(&mut self, step: &Step, first: usize, occurred_at: UtcMillis) {
        if !self.rules().pending_matches || occurred_at > self.clock.utc().0 {
            return;
        }
        for record in &step.records[first..] {
            let Record::Order(event) = record else { continue };
            let Some(ix) = self.orders.find(event.order) else {
                debug_assert!(false, "an order stays in memory during its command");
                continue;
            };
            if event.kind == OrderEventKind::Fulfilled {
                self.record_part_time(ix, event.seq, occurred_at);
            } else if event.kind == OrderEventKind::Paid && !self.orders.get(ix).is_deferred() {
                let owner = self.owner_of_order(ix);
                self.recent_mut().payment_times().set_for(owner, event.order, occurred_at);
            }
        }
    }

    /// Records when the fulfillment or return with the order event `event` occurred, if attribution needs it, and reattributes the returns.
    pub(crate) fn record_part_time(&mut self, ix: OrderSlot, event: Seq, occurred_at: UtcMillis) {
        if self.has_split_item(ix) {
            let owner = self.owner_of_order(ix);
            self.recent_mut().part_times().set_for(owner, event, occurred_at);
        }
        if self.has_split_item(ix) || self.orders.get(ix).tagged.has_early_returns {
            self.reattribute_returns(ix);
        }
    }

    /// Whether an order takes some item from several stores.
    fn has_split_item(&self, ix: OrderSlot) -> bool {
        let mut items = BTreeSet::new();
        !self.holds.get(self.hold_of(ix)).lines.iter().all(|line| items.insert(self.rows.get(line.row).item))
    }

    /// Reattributes an order's returns to the stores that their units left from, and updates `has_early_returns`. No goods move.
    pub(crate) fn reattribute_returns(&mut self, ix: OrderSlot) {
        let returns = self.attributed_returns(ix);
        if returns != self.orders.get(ix).returns() {
            self.change_order(ix, |order| order.detail.get_or_insert_default().returns = returns);
        }
        let has_early_returns = self.has_early_returns(self.orders.get(ix).id);
        if has_early_returns != self.orders.get(ix).tagged.has_early_returns {
            self.change_order(ix, |order| order.tagged.has_early_returns = has_early_returns);
        }
    }

    /// Recomputes which store each return's units left from, by replaying the timed fulfillments and returns in order of occurrence.
    fn attributed_returns(&self, ix: OrderSlot) -> Vec<Return> {
        let order = self.orders.get(ix);
        let mut origins = Origins::new();
        let mut returns = order.returns().to_vec();
        if returns.is_empty() {
            return returns;
        }
        for line in self.holds.get(self.hold_of(ix)).lines.iter() {
            let RowKey { store, item } = self.row_key(line.row);
            origins.entry(item).or_default().insert(store, Outstanding { units: line.confirmed, later: 0 });
        }
        let time_of = |seq| self.recent.part_times().get(seq).copied();
        // A return without a recorded time keeps its stores. The others are attributed below, oldest first.
        let mut timed_returns = BTreeMap::new();
        for part in &mut returns {
            match time_of(part.seq) {
                Some(time) => _ = timed_returns.insert((time, part.id.clone()), part),
                None => adjust(&mut origins, &part.lines, |it, qty| it.units = it.units.saturating_sub(qty)),
            }
        }
        // All timed fulfillments start as `later`, and stop being so when the replay reaches their time.
        let mut later =
            Vec::from_iter(order.fulfillments().iter().filter_map(|it| Some((time_of(it.seq)?, &it.lines))));
        later.sort_by_key(|&(time, _)| std::cmp::Reverse(time));
        for (_, lines) in &later {
            adjust(&mut origins, lines, |it, qty| it.later += qty);
        }
        for ((time, _), part) in timed_returns {
            while let Some((_, lines)) = later.pop_if(|(left_at, _)| *left_at <= time) {
                adjust(&mut origins, lines, |it, qty| it.later -= qty);
            }
            let by_item = part.lines.chunk_by(|one, next| one.item == next.item);
            part.lines = by_item.flat_map(|lines| attribute(&mut origins, lines, part.to.as_ref())).collect();
        }
        returns
    }
}

/// Calls `update` with the quantity of each line, and the outstanding units of its item and store.
fn adjust(origins: &mut Origins, lines: &[Line], update: impl Fn(&mut Outstanding, u64)) {
    for Line { store, item, qty } in lines {
        update(origins.entry(item.clone()).or_default().entry(store.clone()).or_default(), qty.get());
    }
}

/// Divides the returned `lines` of one item among the stores that it left from. Prefers units that had left before the return, and then
/// those of the store `to` which they came back. Units that match no hand-over stay with the first line's store.
fn attribute(origins: &mut Origins, lines: &[Line], to: Option<&StoreId>) -> Vec<Line> {
    let item = &lines[0].item;
    debug_assert!(lines.iter().all(|line| line.item == *item), "the lines are of one item");
    let mut rest: u64 = lines.iter().map(|line| line.qty.get()).sum();
    let stores = origins.entry(item.clone()).or_default();
    let mut taken = BTreeMap::<StoreId, u64>::new();
    for (had_left, is_own) in [(true, true), (true, false), (false, true), (false, false)] {
        for (store, out) in stores.iter_mut().filter(|(store, _)| (Some(*store) == to) == is_own) {
            let qty = rest.min(out.units.saturating_sub(if had_left { out.later } else { 0 }));
            rest -= qty;
            out.units -= qty;
            *taken.entry(store.clone()).or_default() += qty;
        }
    }
    *taken.entry(lines[0].store.clone()).or_default() += rest;
    let line = |(store, qty)| Some(Line { store, item: item.clone(), qty: Quantity::new(qty).ok()? });
    let mut lines = Vec::from_iter(taken.into_iter().filter_map(line));
    lines.sort_by_key(|line| Some(&line.store) != to);
    lines
}
