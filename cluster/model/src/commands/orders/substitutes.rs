//! The refund of a cancelled substitute lists the goods that the buyer ordered and paid for, not those that were packed in their place.

use super::cancellation::CancelEffect;
use crate::commands::booking::lines::part_of;
use crate::commands::prelude::*;
use crate::tables::orders::rare::Substitution;

impl Inventory {
    /// Stores the paid-for goods of a cancellation's substitutes as the lines of its refund. An item's substitutes are cancelled first.
    pub(super) fn record_paid_for_lines(&mut self, ix: OrderSlot, effect: &CancelEffect<'_>) {
        let mut substitutions = self.orders.get(ix).tagged.rare.substitutions.clone();
        let (cancelled, refund) = match effect {
            _ if substitutions.is_empty() => return,
            CancelEffect::Refunded(plan) => (&plan.refund.lines, Some(&plan.refund)),
            CancelEffect::Unrefunded(plan) => (&plan.units.lines, None),
            CancelEffect::Unpaid => return,
        };
        let mut lines = cancelled.clone();
        // Go from newest to oldest, because a substitute may itself have been substituted.
        for substitution in substitutions.iter_mut().rev() {
            let parts = lines.into_iter().flat_map(|line| self.split_substituted(substitution, line));
            lines = parts.flatten().collect();
        }
        substitutions.retain(|substitution| substitution.packed > 0);
        let lines = self.current_lines(&lines);
        // If earlier refunds have listed all that was paid for, hold this one. Without lines or an amount it would mean the whole payment.
        if let Some(refund) = refund
            && lines.is_empty()
            && refund.shares.iter().all(|(_, amount)| amount.is_none())
        {
            self.hold_for_amount(ix, &refund.id);
        }
        let differs = !lines.is_empty() && lines != *cancelled;
        let paid_for = refund.filter(|_| differs).map(|refund| (refund.id.clone(), lines));
        self.change_order_tags(ix, |tags| {
            tags.rare.substitutions = substitutions;
            tags.rare.paid_for.extend(paid_for);
        });
    }

    /// Splits a cancelled line into the original goods for its substituted units, and its other units, and deducts the former from
    /// `substitution`. It rounds up: if 2 were packed in place of 3, cancelling 1 refunds 2 of the original item.
    fn split_substituted(&self, substitution: &mut Substitution, line: Line) -> [Option<Line>; 2] {
        let qty = substitution.packed.min(line.qty.get());
        let items = substitution.items.as_ref();
        let items = items.filter(|(packed, _)| self.final_id(packed) == self.final_id(&line.item));
        let Some((_, item)) = items.filter(|_| qty > 0) else { return [None, Some(line)] };
        let paid = (u128::from(substitution.paid) * u128::from(qty)).div_ceil(substitution.packed.into());
        let paid = u64::try_from(paid).expect("it is a part of what was paid");
        substitution.packed -= qty;
        substitution.paid -= paid;
        [part_of(&Line { item: item.clone(), ..line.clone() }, paid), part_of(&line, line.qty.get() - qty)]
    }
}
