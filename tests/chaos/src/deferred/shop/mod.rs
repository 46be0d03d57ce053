//! A web shop that is written as a new user would write it: its checkout has no optional field, so the cluster chooses every ID,
//! deadline and rule. It passes on whatever its payment provider reports, and pays whatever an order shows as due.
//!
//! No sequential model predicts its responses. `check::deferred::money` compares the ledger with the provider's books instead.

mod provider;
mod steps;

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_sdk::api::Order;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::Response;
use super::clients::{STEP_INTERVAL, Shared, UNIT_PRICE, one_in};
use crate::history::Event;
use provider::{Provider, State};
pub use steps::{DueRefund, Outcome, Settlement, ShopEvent, ShopRequest, Step};

/// The default deadline of carts and unpaid orders. It is short, so that many expire within a round.
const DEADLINE: Duration = Duration::from_secs(2);

/// The number of turns in which anything may happen to an order.
const RANDOM_TURNS: usize = 8;

/// The most turns for finishing an order. A correct cluster needs fewer than half of them.
const FINISHING_TURNS: usize = 30;

/// What the shop sometimes leaves uncaptured without any cancellation, in minor units.
const DISCOUNT: u64 = 100;

/// The cluster settings that the shop needs, as the body of `PUT /config`.
#[must_use]
pub fn settings() -> Value {
    json!({"defaultHoldTtlMs": DEADLINE.as_millis(), "defaultOrderTtlMs": DEADLINE.as_millis()})
}

/// Serves one buyer after another until the workload is stopped.
pub(super) async fn run(shared: Arc<Shared>) {
    while !shared.is_stopped() {
        let (number, provider) = (shared.new_id(), Provider::default());
        let (order, is_expired, shelf, handed_over, waived) = Default::default();
        let purchase =
            Purchase { shared: &shared, number, provider, order, is_expired, shelf, handed_over, waived };
        purchase.run().await;
    }
}

/// One order on a stock row of its own. A method that returns `None` ends the purchase early.
struct Purchase<'a> {
    shared: &'a Shared,
    number: u64,
    provider: Provider,
    order: Option<String>,
    is_expired: bool,
    /// The units that are really on the shelf.
    shelf: u64,
    handed_over: u64,
    /// See [`Settlement::waived`].
    waived: u64,
}

impl Purchase<'_> {
    async fn run(mut self) -> Option<()> {
        let qty = fastrand::u64(2..=4);
        self.check_out(qty).await?;
        if one_in(4) {
            sleep(DEADLINE).await;
        }
        if one_in(5) {
            let sale = self.sell_at_till();
            self.send_all(sale).await?;
        }
        self.provider.charge(self.shared.new_id(), qty * UNIT_PRICE);
        for _ in 0..RANDOM_TURNS {
            let order = self.read_order().await?;
            let mut steps = if one_in(2) { self.pay_refunds(&order) } else { Vec::new() };
            steps.extend(self.act(&order));
            steps.extend(self.provider.deliveries(2));
            self.send_all(steps).await?;
        }
        for _ in 0..FINISHING_TURNS {
            let order = self.read_order().await?;
            let mut steps = self.pay_refunds(&order);
            if self.provider.unreported.is_empty() {
                steps.extend(self.finish(&order));
            }
            if steps.is_empty() && self.provider.unreported.is_empty() {
                break;
            }
            steps.extend(self.provider.deliveries(1));
            self.send_all(steps).await?;
        }
        let Self { handed_over, waived, .. } = self;
        let (order, kept, unreported) = (self.order?, self.provider.kept(), self.provider.unreported);
        let settlement = Settlement { order, handed_over, kept, waived, unreported };
        self.shared.record(Event::Shop(ShopEvent::Settled(settlement)));
        Some(())
    }

    async fn check_out(&mut self, qty: u64) -> Option<()> {
        self.shelf = qty + fastrand::u64(..=1);
        self.send_all([Step::Stock(self.shelf)]).await?;
        let cart = self.send_all([Step::FillCart(qty)]).await?[0]["holdId"].as_str()?.to_owned();
        if one_in(10) {
            sleep(DEADLINE).await;
        }
        let clicks = vec![Step::CheckOut(cart); fastrand::usize(1..=2)];
        let bodies = self.send_all(clicks).await?;
        self.order = Some(bodies[0]["orderId"].as_str()?.to_owned());
        Some(())
    }

    /// Lets the buyer, the store or the provider do one thing, whatever the order's status.
    fn act(&mut self, order: &Order) -> Option<Step> {
        let (open, id) = (order.lines[0].reserved, self.shared.new_id());
        let payment = self.provider.payments.len() - 1;
        // Without this bias, few revocations would find an order of which some units have left, and few hand-overs would follow.
        if order.withheld && one_in(2) {
            return self.hand_over(1);
        }
        if self.handed_over > 0 && open > 0 && one_in(4) {
            self.waived += self.provider.revoke(payment);
            return None;
        }
        match fastrand::u32(..20) {
            0..=5 => return self.hand_over(open.min(1)),
            6..=8 => return self.cancel(order, open.min(1)),
            9 if self.handed_over == 0 => return Some(Step::Cancel { id, part: None }),
            10 => return self.sell_at_till(),
            11..=13 => self.capture(order, payment),
            14..=15 => self.waived += self.provider.revoke(payment),
            16..=17 => self.waived += self.provider.refund_by_staff(payment, id, UNIT_PRICE / 2),
            // The buyer pays again after a revocation, and sometimes without a reason.
            18..=19 if self.provider.payments[payment].state == State::Empty || one_in(3) => {
                let line = &order.lines[0];
                self.provider.charge(id, (line.granted - line.released).max(1) * UNIT_PRICE);
            }
            _ => {}
        }
        None
    }

    /// Does the next thing that an order needs in order to end, given that the cluster knows of all of its payments.
    fn finish(&mut self, order: &Order) -> Option<Step> {
        if let Some(payment) = self.provider.payments.iter().position(|it| it.state == State::Authorized) {
            self.capture(order, payment);
            return None;
        }
        let open = order.lines[0].reserved;
        match order.status.as_str() {
            "PLACED" => Some(Step::Cancel { id: self.shared.new_id(), part: None }),
            "PAID" if self.shelf > 0 && !one_in(3) => self.hand_over(open),
            _ => self.cancel(order, open),
        }
    }

    fn sell_at_till(&self) -> Option<Step> {
        (self.shelf > 0).then(|| Step::TillSale { id: self.shared.new_id(), qty: self.shelf.min(2) })
    }

    fn hand_over(&self, most: u64) -> Option<Step> {
        let qty = most.min(self.shelf);
        (qty > 0).then(|| Step::HandOver { id: self.shared.new_id(), qty })
    }

    /// Cancels units for their price, or for what is left of the payment.
    ///
    /// It waits while a payment is on its way, which would buy fewer units than it was for. Only `expectedLines` prevents that.
    fn cancel(&self, order: &Order, qty: u64) -> Option<Step> {
        let known = order.payments.iter().filter(|it| it.status != "FAILED").count();
        let accepted = order.payments.iter().find(|it| ["AUTHORIZED", "ACCEPTED"].contains(&&*it.status));
        let rest = accepted.map_or(0, |payment| {
            let refunds = order.refunds.iter().filter(|it| it.payment_id == payment.payment_id);
            let refunded = refunds.filter_map(|it| it.amount_minor).sum();
            payment.amount_minor.unwrap_or_default().saturating_sub(refunded)
        });
        let part = Some((qty, rest.min(qty * UNIT_PRICE)));
        (qty > 0 && known == self.provider.payments.len())
            .then(|| Step::Cancel { id: self.shared.new_id(), part })
    }

    /// Captures an authorized payment. The shop mostly deducts the refunds that wait for the capture, and otherwise pays them later.
    fn capture(&mut self, order: &Order, index: usize) {
        let payment = &self.provider.payments[index];
        if payment.state != State::Authorized {
            return;
        }
        let waiting = order.refunds.iter().filter(|it| it.payment_id == payment.id);
        let deducted = if one_in(3) { 0 } else { waiting.filter_map(|it| it.amount_minor).sum() };
        let discount = if one_in(5) { DISCOUNT } else { 0 };
        self.waived += discount;
        self.provider.capture(index, payment.amount.saturating_sub(deducted + discount));
    }

    /// Sends the order's due refunds to the provider. Returns the requests that record those which it accepts.
    fn pay_refunds(&mut self, order: &Order) -> Vec<Step> {
        let is_all_reported = self.provider.unreported.is_empty();
        let mut records = Vec::new();
        for (refund, is_void) in due_refunds(order) {
            if is_void {
                self.provider.void(&refund.payment);
                records.push(Step::Voided(refund));
            } else if self.provider.refund(&refund) {
                records.push(Step::RefundPaid(refund));
            } else {
                let order = order.order_id.clone();
                self.shared.record(Event::Shop(ShopEvent::RefundRefused { order, refund, is_all_reported }));
            }
        }
        self.provider.unreported.extend_from_slice(&records);
        records
    }

    async fn read_order(&mut self) -> Option<Order> {
        while !self.shared.is_stopped() {
            sleep(STEP_INTERVAL).await;
            if let Some(body) = self.shared.read_order(self.order.as_ref()?).await {
                let order = Order::deserialize(body).expect("the body is an order");
                self.is_expired = order.status == "EXPIRED";
                return Some(order);
            }
        }
        None
    }

    /// Sends requests concurrently until each has a definite response, and returns the bodies of those.
    async fn send_all(&mut self, steps: impl IntoIterator<Item = Step>) -> Option<Vec<Value>> {
        let requests = join_all(steps.into_iter().map(|step| self.send(step))).await;
        let mut bodies = Vec::new();
        for (request, body) in requests {
            if let Response::Acknowledged { .. } = request.response {
                self.provider.acknowledge(&request.step);
                if let Step::TillSale { qty, .. } | Step::HandOver { qty, .. } = request.step {
                    self.shelf -= qty;
                }
                if let Step::HandOver { qty, .. } = request.step {
                    self.handed_over += qty;
                }
            }
            self.shared.record(Event::Shop(ShopEvent::Request(request)));
            bodies.push(body);
        }
        (!self.shared.is_stopped()).then_some(bodies)
    }

    async fn send(&self, step: Step) -> (ShopRequest, Value) {
        let encoded = step.encode(self.number, self.order.as_deref().unwrap_or_default());
        sleep(Duration::from_millis(fastrand::u64(..4))).await;
        let started = self.shared.history.now();
        let (response, body) = loop {
            let node = fastrand::usize(..self.shared.api.count());
            match self.shared.exchange(None, node, encoded.clone()).await {
                (Response::Unknown | Response::Rejected(_), _) if self.shared.is_stopped() => {
                    break (Response::Unknown, Value::Null);
                }
                (Response::Unknown, _) => {}
                (Response::Rejected(_), _) => sleep(STEP_INTERVAL).await,
                definite => break definite,
            }
        };
        let mut payments = body["payments"].as_array().into_iter().flatten();
        let subject = match &step {
            Step::Report { payment, .. } => payments.find(|it| it["paymentId"] == *payment),
            _ => None,
        };
        let request = ShopRequest {
            purchase: self.number,
            order: body["orderId"].as_str().map(str::to_owned).or_else(|| self.order.clone()),
            was_expired: self.is_expired,
            cause: subject.unwrap_or(&body)["cause"].as_str().map(str::to_owned),
            step,
            started,
            ended: self.shared.history.now(),
            response,
        };
        (request, body)
    }
}

/// The refunds that a shop must send now, each with whether it is the void of an authorization.
fn due_refunds(order: &Order) -> impl Iterator<Item = (DueRefund, bool)> {
    let due =
        |payment: &String, refund: Option<&String>, key: &Option<String>, amount: Option<u64>| DueRefund {
            payment: payment.clone(),
            refund: refund.cloned(),
            key: key.as_ref().or(refund).unwrap_or(payment).clone(),
            amount: amount.expect("the shop states every amount"),
        };
    let payments = order.payments.iter().filter(|it| it.status == "REFUND_DUE").map(move |it| {
        (due(&it.payment_id, None, &it.idempotency_key, it.amount_minor), it.captured == Some(false))
    });
    let parts = order.refunds.iter().filter(|it| it.status == "REFUND_DUE" && it.captured != Some(false));
    payments.chain(parts.map(move |it| {
        (due(&it.payment_id, Some(&it.refund_id), &it.idempotency_key, it.amount_minor), false)
    }))
}
