//! Compares baskets by their totals of each stocked item, whatever the stores.

use std::collections::BTreeMap;

use crate::commands::holds::basket::{Basket, HoldRequest};
use crate::commands::{Content, LineOrder, SentHash, content_hash};
use crate::tables::HoldSlot;
use crate::tables::catalog::Components;
use crate::{ChangedTotal, ExpectedLine, HoldId, Inventory, ItemId, OrderId, Refusal};

/// A stocked item and some of its units. An item may repeat.
type Units = (ItemId, u128);

impl Inventory {
    /// Refuses a cart, or the hold of an unpaid order, that has other goods than those which were priced.
    #[inline]
    pub(crate) fn check_expected_hold(
        &self,
        order: OrderId,
        expected: &[ExpectedLine],
        ix: HoldSlot,
    ) -> Result<(), Refusal> {
        if expected.is_empty() {
            return Ok(());
        }
        let hold = self.holds.get(ix);
        let held = hold.lines.iter().map(|line| {
            (self.items.text(self.rows.get(line.row).item).clone(), u128::from(line.granted - line.released))
        });
        self.compare_expected(order, expected, self.kits_of(hold), held)
    }

    /// Like [`Self::check_expected_hold`], for the lines of a new order.
    pub(super) fn check_expected_basket(
        &self,
        order: OrderId,
        expected: &[ExpectedLine],
        basket: &Basket<'_>,
    ) -> Result<(), Refusal> {
        if expected.is_empty() {
            return Ok(());
        }
        self.compare_expected(order, expected, &[], self.stocked_units(basket.items(), &[]).into_iter())
    }

    fn compare_expected(
        &self,
        order: OrderId,
        expected: &[ExpectedLine],
        kits: &[(ItemId, Components)],
        actual: impl Iterator<Item = Units>,
    ) -> Result<(), Refusal> {
        // An item may have been renamed since the basket was filled or priced.
        let renamed = |(item, qty): Units| (self.final_id(&item).clone(), qty);
        let expected = expected.iter().map(|line| (self.final_id(&line.item_id), line.qty.get()));
        compare_totals(
            order,
            self.stocked_units(expected, kits).into_iter().map(renamed),
            actual.map(renamed),
        )
    }

    /// Replaces each kit among `items` with its components: those that it had when it was `ordered`, or else today's.
    pub(super) fn stocked_units<'a>(
        &self,
        items: impl Iterator<Item = (&'a ItemId, u64)>,
        ordered: &[(ItemId, Components)],
    ) -> Vec<Units> {
        let ordered = BTreeMap::from_iter(ordered.iter().map(|(kit, parts)| (self.final_id(kit), parts)));
        let mut units = Vec::new();
        for (item, qty) in items {
            let qty = u128::from(qty);
            match ordered.get(item).map(|&parts| parts.clone()).or_else(|| self.stocked_components(item)) {
                Some(parts) => {
                    units.extend(parts.iter().map(|(part, per)| (part.clone(), qty * u128::from(per.get()))));
                }
                None => units.push((item.clone(), qty)),
            }
        }
        units
    }
}

/// Refuses `requested` units whose total of any item differs from that of the `open` ones.
pub(super) fn compare_totals(
    order: OrderId,
    requested: impl IntoIterator<Item = Units>,
    open: impl Iterator<Item = Units>,
) -> Result<(), Refusal> {
    let mut totals: BTreeMap<ItemId, (u128, u128)> = BTreeMap::new();
    for (item, qty) in requested {
        totals.entry(item).or_default().0 += qty;
    }
    for (item, qty) in open {
        totals.entry(item).or_default().1 += qty;
    }
    let capped = |total: u128| u64::try_from(total).unwrap_or(u64::MAX);
    let changed = totals.into_iter().filter(|(_, (requested, open))| requested != open);
    let items = Vec::from_iter(changed.map(|(item, (requested, open))| ChangedTotal {
        item,
        requested: capped(requested),
        open: capped(open),
    }));
    if items.is_empty() { Ok(()) } else { Err(Refusal::TotalsChanged { order, items, omitted: 0 }) }
}

/// The lines of a new order's hold. Without the owner and the time to live, they can be compared with [`NewLines`].
pub struct OrderedLines<'a, 'b>(pub OrderId, pub &'a Basket<'b>);

impl Content for OrderedLines<'_, '_> {
    fn hash(&self, order: LineOrder) -> u64 {
        let request = HoldRequest::for_order(self.0, HoldId::from_uuid(uuid::Uuid::nil()), None, None);
        self.1
            .fixed_hash(&request, order)
            .unwrap_or_else(|| content_hash(&(self.0, order.of(self.1.sourced))))
    }
}

/// The lines that replace those of an order.
pub struct NewLines<'a, 'b>(pub OrderId, pub &'a Basket<'b>);

impl Content for NewLines<'_, '_> {
    fn sent_hash(&self) -> SentHash {
        self.1.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        self.1.terms.mix(OrderedLines(self.0, self.1).hash(order))
    }
}
