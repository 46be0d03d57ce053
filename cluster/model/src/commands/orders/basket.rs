//! Compares two baskets by their total quantity of each stocked item. Kits count as their components, and stores are ignored.

use crate::commands::holds::basket::{Basket, HoldRequest};
use crate::commands::prelude::*;
use crate::tables::catalog::Components;
use crate::{ChangedTotal, ExpectedLine};

/// A stocked item and a quantity of it. A list may name the same item more than once.
type Units = (ItemId, u128);

impl Inventory {
    /// Refuses if the cart or order hold `ix` has other goods than the `expected` lines, if any, which the caller has priced.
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

    /// Refuses if the item totals of `expected` and `actual` differ. `kits` has the components of each kit as it was ordered.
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
        let expected = self.stocked_units(expected, kits).into_iter().map(renamed);
        compare_totals(order, expected, actual.map(renamed))
    }

    /// Expands each kit among `items` into its components: those in `ordered`, as of the order's time, or else those in the catalog.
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

/// Refuses with `TotalsChanged`, which lists the items whose `requested` total differs from their `open` total.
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

/// Hashes the lines of a new order's hold. The hash omits the owner and the time to live, so that it is comparable with [`NewLines`].
pub struct OrderedLines<'a, 'b>(pub OrderId, pub &'a Basket<'b>);

impl Content for OrderedLines<'_, '_> {
    fn hash(&self, order: LineOrder) -> u64 {
        let request = HoldRequest::for_order(self.0, HoldId::from_uuid(uuid::Uuid::nil()), None, None);
        let fixed = self.1.fixed_hash(&request, order);
        fixed.unwrap_or_else(|| content_hash(&(self.0, order.of(self.1.sourced))))
    }
}

/// Hashes a request to replace an order's lines, so that its retry is recognised.
pub struct NewLines<'a, 'b>(pub OrderId, pub &'a Basket<'b>);

impl Content for NewLines<'_, '_> {
    fn sent_hash(&self) -> SentHash {
        self.1.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        self.1.terms.mix(OrderedLines(self.0, self.1).hash(order))
    }
}
