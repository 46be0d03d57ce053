//! Checkouts and returns under model versions 5 and 6.

use crate::commands::holds::basket::HoldRequest;
use crate::commands::prelude::*;

impl Inventory {
    /// Makes a cart the hold of a new order. Its released units count as cancelled, and its deadline may become earlier.
    pub(crate) fn adopt_cart_as_it_is(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &HoldRequest<'_>,
        terms: &Terms<'_>,
    ) -> Result<u64, Refusal> {
        let ix = self.find_cart_to_adopt(step, request, terms)?;
        let place = self.holds.get(ix).last_seq;
        self.change_hold(ix, |hold| {
            hold.order = request.order;
            hold.owner = request.owner.or(hold.owner.as_ref()).cloned();
        });
        let deadline = self.checkout_deadline(ix, request);
        if deadline.at.is_some() {
            self.set_deadline(step, by, ix, deadline);
        }
        Ok(place)
    }

    /// Refuses a return to a store that has no row for an item. The refusal of an over-return takes precedence.
    pub(crate) fn check_return_has_rows(
        &self,
        ix: OrderSlot,
        lines: &[Line],
        to: Option<&StoreId>,
    ) -> Result<(), Refusal> {
        self.check_returnable(ix, &merge_lines(lines)?)?;
        self.units_on_rows(&merge_lines(&self.arriving_lines(lines, to)?)?).map(drop)
    }
}
