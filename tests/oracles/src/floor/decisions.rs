//! Generates the requests of customers and head office, and applies their effects to the stores and the payment provider.

use super::act::{Act, Decision, Terms, Verdict};
use super::provider::PRICE;
use super::{Document, Floor, Kind};

impl Floor {
    pub(super) fn decide(&mut self) -> Option<Decision> {
        let (id, shelf, qty) = (self.new_id(), self.rng.usize(0..self.shelves.len()), self.rng.u64(1..=4));
        Some(match self.rng.u8(0..28) {
            0..3 => Decision::Reserve { id, shelf, qty },
            3..10 => {
                let deposit = if self.one_in(3) { PRICE / 2 } else { 0 };
                let terms = match self.rng.u8(0..6) {
                    0 => Terms::Unpaid,
                    1..3 => Terms::OnDelivery { deposit },
                    _ => Terms::Prepaid { deposit },
                };
                Decision::Order { id, shelf, qty: qty + 1, terms, is_patient: self.rng.bool() }
            }
            10..13 if self.shelves[shelf].has_intact(qty) => Decision::Block { id, shelf, qty },
            10..15 => Decision::Expect { id, shelf, qty: 2 * qty },
            15..18 => {
                let order = self.choose(|it| it.kind == Kind::Order && it.open > 0)?;
                let Document { shelf, open, .. } = *self.document(order);
                let can_race = self.is_settled(order) && self.shelves[shelf].has_intact(open);
                let racing = (can_race && !self.one_in(4)).then_some(shelf);
                Decision::Move { id, order, to: self.elsewhere(shelf), racing }
            }
            18..22 => {
                let order = self.choose(|it| it.kind == Kind::Order && it.open > 0)?;
                // Refund numbers restart at 1 in every order. An explicit amount need not match the units, as with a goodwill refund.
                let refund = Some(self.document(order).cancellations + 1).filter(|_| !self.one_in(4));
                let is_waived = self.one_in(6);
                let amount = (!is_waived && self.rng.bool()).then(|| self.rng.u64(1..=3) * PRICE);
                Decision::Cancel { id, order, is_whole: self.one_in(4), refund, amount, is_waived }
            }
            22..24 => {
                let order = self.choose(|it| it.awaits_cash)?;
                Decision::Collect { order, amount: self.provider.unpaid(order) }
            }
            24..26 => Decision::Pick { order: self.choose(|it| it.kind == Kind::Order && it.open > 0)? },
            _ => {
                let order = self.choose(|it| {
                    matches!(it.kind, Kind::Order | Kind::UnpaidOrder)
                        && !it.has_surplus_payment
                        && !it.awaits_cash
                })?;
                let cancels_first = self.document(order).kind == Kind::UnpaidOrder;
                Decision::SurplusPayment { order, amount: qty * PRICE, cancels_first }
            }
        })
    }

    /// Whether Holdfast and the store must agree on this hold, order or transfer: it is not disputed, none of its reports is a mistake,
    /// and all of them have been accepted.
    fn is_settled(&self, id: u64) -> bool {
        let has_mistake = self.reports.values().any(|it| it.is_mistake && it.document == Some(id));
        !has_mistake && !self.documents[&id].is_disputed && self.unbooked().all(|it| it.document != Some(id))
    }

    pub(super) fn settle(&mut self, decision: Decision, verdict: Verdict) -> Result<(), String> {
        let mut open = |id, kind, shelf, open| {
            self.documents.insert(id, Document { kind, shelf, open, ..Document::default() });
        };
        match (decision, verdict) {
            (
                Decision::Block { .. }
                | Decision::Expect { .. }
                | Decision::SurplusPayment { .. }
                | Decision::Collect { .. },
                Verdict::Refused,
            ) => {
                return Err(format!("{decision:?} was refused"));
            }
            (_, Verdict::Refused) => {}
            (Decision::Reserve { id, shelf, qty }, _) => open(id, Kind::Reservation, shelf, qty),
            (Decision::Order { id, shelf, terms: Terms::Unpaid, .. }, _) => {
                open(id, Kind::UnpaidOrder, shelf, 0);
            }
            (Decision::Order { id, shelf, qty, terms: Terms::Prepaid { deposit }, .. }, _) => {
                open(id, Kind::Order, shelf, qty);
                self.provider.open(id, qty * PRICE, qty * PRICE);
                self.note(if deposit > 0 { "deposit" } else { "single payment" });
            }
            (Decision::Order { id, shelf, qty, terms: Terms::OnDelivery { deposit }, .. }, _) => {
                open(id, Kind::Order, shelf, qty);
                self.document(id).awaits_cash = true;
                self.provider.open(id, qty * PRICE, deposit);
            }
            (Decision::Collect { order, amount }, _) => {
                self.provider.charge(order, amount);
                let order = self.document(order);
                order.awaits_cash = false;
                let has_goods = !order.at_home.is_empty();
                self.note(if has_goods { "cash after a handover" } else { "cash before a handover" });
            }
            (Decision::Pick { .. }, _) => self.note("pick"),
            (Decision::Block { id, shelf, qty }, _) => {
                open(id, Kind::Block, shelf, qty);
                self.shelves[shelf].quarantined += qty.cast_signed();
            }
            (Decision::Expect { id, shelf, qty }, _) => open(id, Kind::Transfer, shelf, qty),
            (Decision::Move { order, to, .. }, Verdict::Raced { has_moved, has_fulfilled }) => {
                return self.settle_race(order, has_moved.then_some(to), has_fulfilled);
            }
            // The store does not learn that the order has moved, and keeps fulfilling it from its own shelf.
            (Decision::Move { order, .. }, _) => self.dispute(order),
            (Decision::Cancel { order, amount, is_waived, .. }, Verdict::Cancelled { qty, is_total }) => {
                let situation = if self.document(order).awaits_cash {
                    self.provider.cancel_unpaid(order, qty, is_total && !is_waived);
                    self.document(order).awaits_cash = !is_total;
                    "cancellation before the cash"
                } else if is_waived {
                    self.provider.charge_back(order);
                    "chargeback"
                } else {
                    self.provider.cancel(order, qty, amount, is_total);
                    if amount.is_some() { "refund with an amount" } else { "refund without an amount" }
                };
                self.note(situation);
                self.document(order).cancellations += 1;
                if self.is_settled(order) && !self.one_in(4) {
                    self.document(order).open -= qty;
                } else {
                    self.dispute(order);
                }
            }
            (Decision::Cancel { .. }, _) => unreachable!("{verdict:?} is no verdict on a cancellation"),
            (Decision::SurplusPayment { order, amount, cancels_first }, _) => {
                self.document(order).has_surplus_payment = true;
                self.provider.charge_surplus(order, amount);
                self.note(if cancels_first { "payment after a cancellation" } else { "second payment" });
            }
        }
        Ok(())
    }

    fn dispute(&mut self, order: u64) {
        let order = self.document(order);
        (order.may_conflict, order.is_disputed) = (true, true);
    }

    fn settle_race(
        &mut self,
        order: u64,
        moved_to: Option<usize>,
        has_fulfilled: bool,
    ) -> Result<(), String> {
        let Document { shelf, open, .. } = *self.document(order);
        match (moved_to, has_fulfilled) {
            (Some(_), true) => {
                return Err(format!("a store fulfilled order {order} from another store's shelf"));
            }
            (Some(to), false) => {
                self.document(order).shelf = to;
                self.note("fulfillment overtaken by a move");
            }
            (None, true) => {
                assert!(self.move_goods(shelf, Act::Handover { order }, open), "the units were intact");
            }
            (None, false) => {}
        }
        Ok(())
    }
}
