//! The buyer has paid for what was ordered, so the refund of a cancelled substitute names those goods.

use super::cancellation::CancelEffect;
use crate::commands::booking::lines::part_of;
use crate::tables::OrderSlot;
use crate::tables::orders::rare::Substitution;
use crate::{Inventory, Line};

impl Inventory {
    /// Records what was paid for the units of a cancellation. Substitutes are the first units of their item to be cancelled.
    pub(super) fn price_substitutes(&mut self, ix: OrderSlot, effect: &CancelEffect<'_>) {
        let mut substitutions = self.orders.get(ix).tagged.rare.substitutions.clone();
        let (cancelled, refund) = match effect {
            CancelEffect::Refunded(plan) if !substitutions.is_empty() => {
                (&plan.refund.lines, Some(&plan.refund))
            }
            CancelEffect::Unrefunded(plan) if !substitutions.is_empty() => (&plan.units.lines, None),
            _ => return,
        };
        let mut lines = cancelled.clone();
        // A substitute may have been replaced in turn.
        for substitution in substitutions.iter_mut().rev() {
            lines = lines.into_iter().flat_map(|line| self.paid_part(substitution, line)).flatten().collect();
        }
        substitutions.retain(|it| it.packed > 0);
        let lines = self.current_lines(&lines);
        // Earlier refunds have named all that was paid for, and one without lines or an amount would mean the whole payment.
        if let Some(refund) =
            refund.filter(|it| lines.is_empty() && it.shares.iter().all(|(_, amount)| amount.is_none()))
        {
            self.hold_for_amount(ix, &refund.id);
        }
        let paid_for =
            refund.filter(|_| !lines.is_empty() && lines != *cancelled).map(|it| (it.id.clone(), lines));
        self.change_order_tags(ix, |tags| {
            tags.rare.substitutions = substitutions;
            tags.rare.paid_for.extend(paid_for);
        });
    }

    /// Splits a line into what was paid for its substitutes, rounded up, and its other units.
    fn paid_part(&self, substitution: &mut Substitution, line: Line) -> [Option<Line>; 2] {
        let qty = substitution.packed.min(line.qty.get());
        let items = substitution
            .items
            .as_ref()
            .filter(|(packed, _)| self.final_id(packed) == self.final_id(&line.item));
        let Some((_, item)) = items.filter(|_| qty > 0) else { return [None, Some(line)] };
        let paid = (u128::from(substitution.paid) * u128::from(qty)).div_ceil(substitution.packed.into());
        let paid = u64::try_from(paid).expect("it is a part of what was paid");
        substitution.packed -= qty;
        substitution.paid -= paid;
        [part_of(&Line { item: item.clone(), ..line.clone() }, paid), part_of(&line, line.qty.get() - qty)]
    }
}
