//! The promises that the goods can bear, and who waits for goods that are not there.

use super::act::{Supply, Wanted};
use super::orders::{Order, Stage};
use super::units::{Product, Units};
use super::{Checked, Shop, ensure};

impl Shop {
    /// The intact units on a shelf less those that customers and other stores have been promised. It is negative while orders wait.
    pub(in crate::shop) fn unpromised(&self, shelf: usize) -> i64 {
        self.shelves[shelf].intact()
            - self.requested(shelf).cast_signed()
            - self.orders.values().map(|it| it.claim(shelf)).sum::<u64>().cast_signed()
    }

    /// The units that a customer who waits until `until_ms` can expect. Nobody can rely on a late delivery.
    pub(super) fn due_in_time(&self, shelf: usize, until_ms: Option<i64>) -> i64 {
        self.incoming(shelf, &|due| due >= Some(self.now_ms) && due <= until_ms)
    }

    /// What Holdfast must know that it can promise to a customer who has the units `own` already.
    fn promisable(&self, shelf: usize, until_ms: Option<i64>, own: Units) -> u64 {
        if self.is_on_sale(shelf) { self.free(shelf, until_ms, own) } else { 0 }
    }

    /// Likewise, whether or not the goods are on sale.
    pub(super) fn free(&self, shelf: usize, until_ms: Option<i64>, own: Units) -> u64 {
        if !self.is_known(shelf) {
            return 0;
        }
        (self.unpromised(shelf) + own[shelf].cast_signed() + self.due_in_time(shelf, until_ms))
            .max(0)
            .cast_unsigned()
    }

    pub(super) fn can_promise(&self, units: Units, until_ms: Option<i64>, own: Units) -> bool {
        units.map(&|shelf, _| self.promisable(shelf, until_ms, own)).covers(units)
    }

    /// The units of a line in each store that may supply it.
    pub(super) fn choices(&self, line: &Wanted) -> Vec<Units> {
        let stores = match &line.from {
            Supply::Store(store) => std::slice::from_ref(store),
            Supply::Group { group, .. } => &self.groups[*group][..],
        };
        stores.iter().map(|&store| line.product.units(store, line.qty)).collect()
    }

    pub(super) fn can_supply(&self, lines: &[Wanted], until_ms: Option<i64>, own: Units) -> bool {
        lines.iter().all(|line| {
            let mut choices = self.choices(line).into_iter();
            if may_split(line) {
                let free =
                    choices.map(|units| units.map(&|shelf, _| self.promisable(shelf, until_ms, own)).total());
                return free.sum::<u64>() >= line.qty;
            }
            choices.any(|units| self.can_promise(units, until_ms, own))
        })
    }

    /// Checks that `granted` is what `lines` ask for, from where they allow.
    pub(super) fn check_sourcing(&mut self, lines: &[Wanted], granted: Units) -> Checked {
        ensure(granted.has_same_items(goods_of(lines)), "the promised goods are not the wanted ones")?;
        for line in lines {
            let chosen = if let Product::Item(item) = line.product { granted.of_item(item) } else { granted };
            let choices = self.choices(line);
            if !choices.contains(&chosen) {
                let allowed = choices.into_iter().fold(Units::NONE, |sum, units| sum + units);
                ensure(may_split(line) && allowed.covers(chosen), "a line may not come from these shelves")?;
                self.situations.note("line split between stores", true);
            }
        }
        Ok(())
    }

    /// Checks that further units can be promised to a customer.
    pub(super) fn check_promise(&mut self, more: Units, until_ms: Option<i64>) -> Checked {
        ensure(!self.has_off_sale(more), "goods were promised that are not on sale")?;
        self.check_free(more, until_ms)
    }

    /// Checks that nobody else has been promised these units.
    pub(super) fn check_free(&mut self, more: Units, until_ms: Option<i64>) -> Checked {
        for (shelf, qty) in more.lines() {
            if self.is_known(shelf) {
                self.situations.note("promise checked against the shelf", true);
                ensure(qty <= self.free(shelf, until_ms, Units::NONE), "a unit is promised twice")?;
            }
        }
        Ok(())
    }

    /// Hands out a shelf's goods: the picked units, and then to each order in turn, which on an oversold shelf means unpaid orders last.
    /// Then lets the dated deliveries arrive until `order` has its units. Returns the units that it waited for, and until when.
    pub(super) fn waiting(&self, order: &Order, shelf: usize) -> (u64, Option<i64>) {
        let unpicked = order.open[shelf] - order.picked[shelf];
        if unpicked == 0 {
            return (0, None);
        }
        let turn =
            |it: &Order| (self.shelves[shelf].is_flagged && it.stage == Stage::Placed, it.queued[shelf]);
        let served = self
            .orders
            .values()
            .map(|other| if turn(other) <= turn(order) { other.open[shelf] } else { other.picked[shelf] });
        let left = self.shelves[shelf].units - served.sum::<u64>().cast_signed();
        if left >= 0 {
            return (0, None);
        }
        let suffices = |by: &i64| left + self.incoming(shelf, &|due| due.is_some_and(|due| due <= *by)) >= 0;
        let dates =
            self.deliveries.values().filter(|it| it.shipment.to == shelf).filter_map(|it| it.shipment.due_ms);
        (left.unsigned_abs().min(unpicked), dates.filter(suffices).min())
    }
}

/// A kit is never split, whatever its line says.
fn may_split(line: &Wanted) -> bool {
    matches!(line.from, Supply::Group { may_split: true, .. }) && line.product != Product::Kit
}

/// The goods of `lines`, as if the first store supplied them all.
pub(super) fn goods_of(lines: &[Wanted]) -> Units {
    lines.iter().fold(Units::NONE, |sum, line| sum + line.product.units(0, line.qty))
}
