//! Which requests Holdfast must accept, and which it must refuse.

use super::Shop;
use super::act::{Act, Cancellation, DeliveryAct, Flow, OrderAct, RefundTerms, Shipment, Supply, Verdict};
use super::orders::{Order, Stage};
use super::promises::goods_of;
use super::units::{Product, Units, shelf_of};

#[derive(Clone, Copy)]
pub(super) enum Expectation {
    Accept,
    /// With the violation that accepting would be.
    Refuse(&'static str),
    /// Holdfast may not know enough. What it promises is still checked against the shelf.
    Either,
}

use Expectation::{Accept, Either, Refuse};

const WRONG_STAGE: &str = "the order's stage does not allow the request";

impl Expectation {
    pub const fn only_if(is_possible: bool, violation: &'static str) -> Self {
        if is_possible { Accept } else { Refuse(violation) }
    }

    pub const fn surely_if(is_certain: bool) -> Self {
        if is_certain { Accept } else { Either }
    }

    const fn and(self, other: Self) -> Self {
        match (self, other) {
            (Refuse(_), _) | (_, Accept) => self,
            _ => other,
        }
    }
}

impl Shop {
    pub(super) fn expect(&self, act: &Act) -> Expectation {
        match *act {
            Act::PutSpare { takes_used_code } => {
                Expectation::only_if(!takes_used_code, "two items have one code")
            }
            Act::DeleteSpare => Expectation::only_if(self.has_spare_entry, "a missing entry was deleted"),
            Act::Move { flow: Flow::Lost, shelf, qty }
            | Act::Ship(Shipment { from: Some(shelf), qty, .. })
            | Act::Request(Shipment { from: Some(shelf), qty, .. }) => {
                Expectation::surely_if(self.free(shelf, None, Units::NONE) >= qty)
            }
            Act::ShipRequest { request, qty } => self.expect_of_request(request, qty),
            Act::ShipAstray { .. } => Refuse("goods were sent to an unknown store"),
            Act::Unblock { block, shelf, qty, write_off } => {
                Expectation::only_if(self.bins[&block].qty >= qty, "more left the bin than was in it")
                    .and(Expectation::surely_if(!write_off || self.is_known(shelf)))
            }
            Act::OnDelivery(id, act) => {
                let Some(delivery) = self.deliveries.get(&id) else { return Refuse("nothing was sent") };
                let is_possible = match act {
                    DeliveryAct::Arrive { qty: Some(qty), allows_excess } => {
                        !delivery.is_cancelled
                            && (allows_excess || qty <= delivery.in_transit + delivery.lost)
                    }
                    DeliveryAct::Cancel => delivery.in_transit > 0 && delivery.arrived == 0,
                    _ => delivery.in_transit > 0,
                };
                Expectation::only_if(is_possible, "the goods are not in transit")
            }
            Act::Place(ref it) => {
                Expectation::surely_if(self.can_supply(&it.lines, it.accept_until_ms, Units::NONE))
            }
            Act::OnOrder(id, ref act) => match self.orders.get(&id) {
                Some(order) => self.expect_of_order(id, order, act),
                None => Refuse("the order does not exist"),
            },
            _ => Accept,
        }
    }

    fn expect_of_order(&self, id: u64, order: &Order, act: &OrderAct) -> Expectation {
        let in_stage = |stages: &[Stage]| Expectation::only_if(stages.contains(&order.stage), WRONG_STAGE);
        let is_live = in_stage(&[Stage::Placed, Stage::Open]);
        let has_open = |units: Option<Units>| {
            let is_covered = order.open.covers(units.unwrap_or_default());
            in_stage(&[Stage::Open]).and(Expectation::only_if(is_covered, "more was taken than was promised"))
        };
        let supplies = |lines| Expectation::surely_if(self.can_supply(lines, None, order.open));
        match *act {
            OrderAct::EditCart(ref lines) => in_stage(&[Stage::Cart]).and(supplies(lines)),
            OrderAct::DropCart if order.has_ended() => Either,
            OrderAct::CheckOut if self.has_off_sale(order.open) => {
                Refuse("goods were ordered that are not on sale")
            }
            OrderAct::CheckOut => in_stage(&[Stage::Cart]).and(self.expect_goods(id)),
            OrderAct::DropCart | OrderAct::Pickup(_) => in_stage(&[Stage::Cart]),
            _ if order.is_cart => Refuse("a cart was taken for an order"),
            // The money has moved, whatever has become of the order.
            OrderAct::Pay(_) | OrderAct::Chargeback { .. } => Accept,
            OrderAct::RecordRefund { ref debt, ref key, .. }
                if order.provider.payout(debt, key.as_deref()).is_none() =>
            {
                Refuse("a refund that nobody owed was recorded")
            }
            // A report that overtakes another may be refused, and is then sent again.
            OrderAct::RecordRefund { .. }
            | OrderAct::FailRefund { .. }
            | OrderAct::Refund { is_paid: true, .. } => {
                Expectation::surely_if(order.provider.undelivered().all(|it| it == act))
            }
            OrderAct::Refund { amount, payment, .. } => order.account.expect_refund(amount, payment),
            OrderAct::ReleaseRefund { ref debt, amount: None } | OrderAct::DismissRefund(ref debt) => {
                Expectation::only_if(
                    order.shown.held.iter().any(|it| it.debt == *debt),
                    "the refund was not held",
                )
            }
            OrderAct::ReleaseRefund { .. } | OrderAct::Reroute | OrderAct::Substitute { .. } => Either,
            _ if !self.is_agreed(id) => Either,
            OrderAct::Commit if order.is_immediate => Refuse("an immediate order was committed"),
            OrderAct::Commit if order.stage == Stage::Open && order.is_withheld => Accept,
            OrderAct::Commit if order.may_reacquire() && !self.is_at_version_10 => self.expect_goods(id),
            OrderAct::Commit => in_stage(&[Stage::Placed]).and(self.expect_goods(id)),
            OrderAct::Extend { .. } => in_stage(&[Stage::Placed]),
            OrderAct::ReplaceLines(ref lines) => {
                let is_paid_for = order.stage == Stage::Placed || order.open.has_same_items(goods_of(lines));
                is_live
                    .and(Expectation::only_if(is_paid_for, "a paid order got other goods"))
                    .and(supplies(lines))
            }
            OrderAct::Cancel(Cancellation { units, terms, .. }) => {
                let goods = match (units, order.stage) {
                    (None, Stage::Placed) => Accept,
                    (None, Stage::Expired | Stage::Cancelled) => Either,
                    _ => has_open(units),
                };
                match terms {
                    RefundTerms::Priced(amount) if order.stage == Stage::Open => {
                        goods.and(order.account.expect_refund(amount, None))
                    }
                    RefundTerms::Priced(_) => goods.and(Either),
                    RefundTerms::ChargedBack { payment } => {
                        goods.and(Expectation::surely_if(!order.account.payment(payment).is_surplus))
                    }
                    _ => goods,
                }
            }
            OrderAct::Edit { seen_changes, .. } if seen_changes != order.changes => {
                Refuse("an edit overwrote a change that it had not seen")
            }
            OrderAct::Edit { open, forced, accept_until_ms, refund, version, .. } => {
                let more = order.unforced_growth(open, forced);
                is_live
                    .and(Expectation::surely_if(version.is_none() || version == order.shown.version))
                    .and(Expectation::surely_if(self.can_promise(more, accept_until_ms, Units::NONE)))
                    .and(refund.map_or(Accept, |amount| order.account.expect_refund(amount, None)))
            }
            OrderAct::Pick(part) => has_open(part.map(|(shelf, qty)| Units::on(shelf, qty))),
            OrderAct::HandOver { .. } if order.is_withheld => {
                Refuse("goods left for money that is known to be revoked")
            }
            OrderAct::HandOver { scope: Some(store), .. } if order.open.in_store(store) != order.open => {
                Refuse("a store fulfilled an order from another store's shelf")
            }
            OrderAct::HandOver { units, .. } if self.has_stopped(units.unwrap_or(order.open)) => {
                Refuse("stopped goods were handed over")
            }
            OrderAct::HandOver { units, scope } => {
                let is_certain = scope.is_none() && !self.may_seem_blocked(units.unwrap_or(order.open));
                has_open(units).and(Expectation::surely_if(is_certain))
            }
            OrderAct::Return { origin, qty, .. } => {
                Expectation::only_if(qty <= order.at_home[origin], "more came back than left")
            }
        }
    }

    /// Whether Holdfast may see only quarantined units on one of these shelves, because it has not heard of the others.
    pub(in crate::shop) fn may_seem_blocked(&self, units: Units) -> bool {
        units.lines().into_iter().any(|(shelf, _)| {
            !self.is_known(shelf)
                && (self.shelves[shelf].quarantined > 0 || !self.has_agreed_documents(shelf))
        })
    }

    /// Whether the act asks for what is so already, in which case Holdfast may treat it as a retry.
    pub(super) fn is_so_already(&self, act: &Act) -> bool {
        match *act {
            Act::SetGroup { group, ref stores } => self.groups[group] == *stores,
            Act::PutSpare { takes_used_code } => self.has_spare_entry && !takes_used_code,
            Act::SetLevel { shelf, level } => self.shelves[shelf].level == level,
            Act::ShipRequest { request, qty } => qty == 0 && !self.requests[&request].is_open,
            Act::OnDelivery(id, DeliveryAct::Redate(due_ms)) => {
                self.deliveries[&id].shipment.due_ms == due_ms
            }
            Act::OnDelivery(_, DeliveryAct::Arrive { qty: Some(_), .. }) => false,
            Act::OnDelivery(id, _) => self.deliveries[&id].in_transit == 0,
            Act::OnOrder(id, ref act) => self.orders.get(&id).is_some_and(|order| match *act {
                OrderAct::CheckOut => !order.is_cart,
                OrderAct::Commit => {
                    order.stage == Stage::Fulfilled || (order.stage == Stage::Open && !order.is_withheld)
                }
                OrderAct::Pay(tender) => !order.account.is_news(tender),
                OrderAct::DropCart | OrderAct::Cancel(Cancellation { units: None, .. }) => {
                    order.has_ended() || !self.is_agreed(id)
                }
                OrderAct::Chargeback { payment } => order.account.payment(payment).is_charged_back,
                _ if order.provider.is_acknowledged(act) => true,
                OrderAct::RecordRefund { ref debt, ref key, .. } => {
                    let payout = order.provider.payout(debt, key.as_deref());
                    payout.is_some_and(|it| it.is_recorded || it.has_failed || it.is_void)
                        || order.is_moot(debt)
                }
                OrderAct::FailRefund { ref debt, .. } => order.is_moot(debt),
                OrderAct::ReleaseRefund { ref debt, .. } | OrderAct::DismissRefund(ref debt) => {
                    order.shown.held.iter().all(|it| it.debt != *debt)
                }
                OrderAct::EditCart(ref lines) | OrderAct::ReplaceLines(ref lines) => {
                    self.booked_open(id).has_same_items(goods_of(lines))
                }
                OrderAct::Extend { .. } => order.stage == Stage::Placed,
                OrderAct::Pick(None) => order.picked == order.open || order.has_reports,
                OrderAct::Pick(Some((shelf, qty))) => order.picked[shelf] == qty || order.has_reports,
                OrderAct::Reroute => order.stage == Stage::Placed || !self.has_closed(order.shown.open),
                _ => false,
            }),
            _ => false,
        }
    }

    pub(super) fn note_verdict(&mut self, act: &Act, verdict: Verdict) {
        let is_refused = verdict == Verdict::Refused;
        if let Act::Place(purchase) = act
            && let [line] = purchase.lines[..]
            && let (Product::Item(item), Supply::Store(store)) = (line.product, line.from)
        {
            let due = self.due_in_time(shelf_of(store, item), purchase.accept_until_ms);
            self.situations.note("pre-sold delivery refused", is_refused && due >= line.qty.cast_signed());
        }
        self.situations.note("unknown store refused", matches!(act, Act::ShipAstray { .. }));
        let Act::OnOrder(id, act) = act else { return };
        let Some(order) = self.orders.get(id) else { return };
        let [tried, applied] = act.names();
        self.situations.note_of(order.state(), tried, true);
        self.situations.note_of(order.state(), applied, matches!(verdict, Verdict::Applied { .. }));
        self.situations.note("webhook twice", order.provider.is_acknowledged(act));
        let is_overtaking = order.provider.undelivered().skip(1).any(|it| it == act);
        self.situations.note("webhook overtakes another", is_overtaking);
        let (case, has_occurred) = match *act {
            OrderAct::HandOver { .. } if order.is_withheld => {
                ("handover after a revocation refused", !order.has_ended())
            }
            OrderAct::Edit { seen_changes, .. } if seen_changes != order.changes => {
                ("outdated edit refused", !order.has_ended())
            }
            OrderAct::Reroute => ("order stays in a closed store", self.has_closed(order.shown.open)),
            OrderAct::CheckOut if self.has_off_sale(order.open) => ("checkout off sale refused", true),
            OrderAct::CheckOut => ("short checkout refused", order.stage == Stage::Cart),
            OrderAct::Commit => ("short commit refused", order.stage == Stage::Placed && !order.is_immediate),
            OrderAct::HandOver { scope: None, .. } => {
                ("stopped handover refused", self.has_stopped(order.open))
            }
            OrderAct::Return { origin, qty, .. } => ("over-return refused", qty <= order.collected[origin]),
            OrderAct::HandOver { scope: Some(store), .. } => {
                ("fulfillment overtaken by a move", order.open.in_store(store).is_empty())
            }
            OrderAct::Cancel(Cancellation { terms: RefundTerms::Priced(amount), .. })
            | OrderAct::Edit { refund: Some(amount), .. } => {
                let is_excessive = matches!(order.account.expect_refund(amount, None), Refuse(_));
                ("excessive refund refused", order.state() == "Paid" && is_excessive)
            }
            _ => return,
        };
        self.situations.note(case, is_refused && has_occurred);
    }
}
