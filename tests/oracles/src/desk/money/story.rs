//! Runs one order against the state machine, as the shop and as the order service.

use std::collections::BTreeMap;

use fastrand::Rng;
use holdfast_model::{
    Amount, Command, MODEL_VERSION, OrderStatus, OrderView, Owed, Refusal, Reply, SHOP_FLOOR_VERSION,
    notice_id,
};

use super::buyer::{Act, Buyer, Operation};
use super::provider::Size;
use super::requests::{self, DueRefund, ORDER, TTL_MS, due_refunds, number};
use crate::floor::requests::{keyless, order};
use crate::leader::{Leader, MIDNIGHT_MS};

const STEPS: u64 = 24;

/// Openings that take an order to its later states before a random operation ends it.
const OPENINGS: [&[Operation]; 8] = [
    &[],
    &[Operation::Deposit],
    &[Operation::Deposit, Operation::Refund, Operation::Extend, Operation::RecordRefund],
    &[Operation::Deposit, Operation::Refund, Operation::Extend, Operation::Chargeback],
    &[Operation::Deposit, Operation::Commit, Operation::HandOver],
    &[Operation::Deposit, Operation::Pay],
    &[Operation::Pay],
    &[Operation::Pay, Operation::CancelUnpriced, Operation::Deposit],
];

pub struct Story<'a> {
    rng: Rng,
    now_ms: i64,
    buyer: Buyer,
    leader: Leader,
    /// The same order under model version 7, for as long as both versions treat it alike.
    released: Option<Leader>,
    /// The refunds that the provider has paid, with their amounts, until they are recorded.
    in_flight: Vec<(DueRefund, u64)>,
    situations: &'a mut BTreeMap<String, u64>,
    pub applied: Vec<Act>,
}

fn view_of(leader: &Leader) -> OrderView {
    leader.inventory.order(order(ORDER)).expect("the order is recent")
}

fn without_version(mut view: OrderView) -> OrderView {
    view.detail.get_or_insert_default().tagged.version = None;
    view
}

/// The payment and the amount of each refund, withdrawn or not.
fn shares(view: &OrderView) -> Vec<(usize, Option<u64>)> {
    let refunds = view.detail.iter().flat_map(|it| it.refunds.iter().chain(&it.tagged.withdrawn_refunds));
    refunds.map(|it| (number(&it.payment), it.amount.map(Amount::minor_units))).collect()
}

impl<'a> Story<'a> {
    pub fn new(seed: u64, situations: &'a mut BTreeMap<String, u64>) -> Self {
        let mut rng = Rng::with_seed(seed);
        let buyer = Buyer::new(&mut rng);
        let open = |version| {
            let mut leader = Leader::new(seed);
            leader.commit_all(requests::opening(version, &buyer), MIDNIGHT_MS);
            leader
        };
        let (leader, released) = (open(MODEL_VERSION), Some(open(SHOP_FLOOR_VERSION)));
        Self {
            rng,
            now_ms: MIDNIGHT_MS,
            buyer,
            leader,
            released,
            in_flight: Vec::new(),
            situations,
            applied: Vec::new(),
        }
    }

    pub fn run(&mut self) -> Result<(), String> {
        let mut opening = OPENINGS[self.rng.usize(0..OPENINGS.len())].iter().copied();
        let has_chargebacks = self.rng.bool();
        for id in 1..=STEPS {
            match opening
                .next()
                .or_else(|| Operation::ALL.get(self.rng.usize(0..=Operation::ALL.len())).copied())
            {
                None => self.pass_deadline()?,
                Some(Operation::RecordRefund) => self.record_refund()?,
                Some(Operation::Chargeback | Operation::CancelChargedBack) if !has_chargebacks => {}
                Some(operation) => self.act(id, operation)?,
            }
            if self.rng.u8(0..4) == 0 {
                self.send_refund()?;
            }
        }
        while self.send_refund()? || !self.in_flight.is_empty() {
            self.record_refund()?;
        }
        self.leader.audit();
        self.judge()
    }

    fn state(&self) -> String {
        match view_of(&self.leader).status {
            OrderStatus::Paid if self.buyer.is_immediate => "Paid and immediate".to_owned(),
            OrderStatus::Fulfilled if !self.buyer.is_paid => "Fulfilled and unpaid".to_owned(),
            status => format!("{status:?}"),
        }
    }

    fn note(&mut self, state: &str, case: &str, has_occurred: bool) {
        if has_occurred {
            *self.situations.entry(format!("{state}: {case}")).or_default() += 1;
        }
    }

    /// Commits a command and checks the order's version. Returns the reply, and whether the order has changed.
    fn commit(&mut self, command: &Command) -> Result<(Reply, bool), String> {
        let before = view_of(&self.leader);
        let reply = self.leader.commit(vec![keyless(command.clone())], self.now_ms).remove(0);
        let after = view_of(&self.leader);
        let (old, new) = (before.version(), after.version());
        let has_changed = without_version(before) != without_version(after);
        if new < old
            || (new > old) != has_changed
            || (has_changed && (reply.replayed || reply.result.is_err()))
        {
            return Err(format!("{command:?} took the version from {old:?} to {new:?} with {reply:?}"));
        }
        Ok((reply, has_changed))
    }

    /// Sends a write, at times first from an outdated read, and at times twice. Returns whether it was accepted and had an effect.
    fn write(&mut self, act: Act, command: &Command) -> Result<(bool, bool), String> {
        let (state, version) =
            (self.state(), view_of(&self.leader).version().ok_or("the order has no version")?);
        let expecting = |version| command.clone().with_tagged(|options| options.if_version = version);
        if self.rng.u8(0..4) == 0 {
            let (reply, _) = self.commit(&expecting(Some(version - 1)))?;
            if reply.result.is_ok() && !reply.replayed {
                return Err(format!("{act:?} was accepted from an outdated read"));
            }
            self.note(
                &state,
                "outdated write refused",
                reply.result == Err(Refusal::VersionConflict { current_version: version }),
            );
        }
        let command = expecting(self.rng.bool().then_some(version));
        let (reply, has_changed) = self.commit(&command)?;
        if reply.result.is_err() && self.buyer.must_be_accepted(act) {
            return Err(format!("{act:?} was refused: {reply:?}"));
        }
        if has_changed && self.rng.u8(0..4) == 0 {
            let (retry, has_effect) = self.commit(&command)?;
            let needs_key = matches!(act.operation, Operation::Extend | Operation::Pick);
            if has_effect || (retry.result.is_err() && !needs_key) {
                return Err(format!("the retry of {act:?} got {retry:?}"));
            }
        }
        self.note(&state, &format!("{:?} tried", act.operation), true);
        self.note(&state, &format!("{:?} applied", act.operation), has_changed);
        self.applied.extend(has_changed.then_some(act));
        Ok((reply.result.is_ok(), has_changed))
    }

    fn act(&mut self, id: u64, operation: Operation) -> Result<(), String> {
        let Some(act) = self.buyer.draw(operation, &mut self.rng) else { return Ok(()) };
        let command = requests::of(id, act, self.buyer.open, self.buyer.hides_amounts && self.rng.bool());
        let (state, due_before) = (self.state(), due_refunds(&view_of(&self.leader)));
        let (is_accepted, has_changed) = self.write(act, &command)?;
        self.compare_with_release(command, is_accepted)?;
        if !has_changed {
            return Ok(());
        }
        self.buyer.follow(act);
        if matches!(operation, Operation::Chargeback | Operation::CancelChargedBack) {
            let is_hit = |refund: &DueRefund| Some(refund.payment) == act.payment;
            self.note(&state, "refund withdrawn", due_before.iter().any(is_hit));
            self.note(
                &state,
                "chargeback with a refund in flight",
                self.in_flight.iter().any(|(it, _)| is_hit(it)),
            );
        }
        Ok(())
    }

    fn compare_with_release(&mut self, command: Command, is_accepted: bool) -> Result<(), String> {
        let Some(mut released) = self.released.take() else { return Ok(()) };
        let was_accepted = released.commit(vec![keyless(command.clone())], self.now_ms)[0].result.is_ok();
        if was_accepted && !is_accepted {
            return Err(format!("only model version 7 accepts {command:?}"));
        }
        self.note(&self.state(), "compared with version 7", was_accepted);
        let is_alike =
            was_accepted == is_accepted && shares(&view_of(&released)) == shares(&view_of(&self.leader));
        self.released = is_alike.then_some(released);
        Ok(())
    }

    fn pass_deadline(&mut self) -> Result<(), String> {
        self.now_ms += 2 * TTL_MS.cast_signed();
        if self.commit(&Command::Tick)?.1 {
            self.buyer.cancel_unpriced(self.buyer.open);
        }
        Ok(())
    }

    /// Sends a due refund to the provider, perhaps not for the first time. Returns whether there was one.
    fn send_refund(&mut self) -> Result<bool, String> {
        let due = due_refunds(&view_of(&self.leader));
        if due.is_empty() != self.leader.inventory.orders_with_refund_due(None, 1).items.is_empty() {
            return Err(format!("the list of orders with a refund due disagrees with {due:?}"));
        }
        if let Some(refund) = due.iter().find(|it| self.buyer.provider.payments[it.payment].is_charged_back) {
            return Err(format!("{refund:?} would be sent after its chargeback"));
        }
        // Without a cap, only the order of the refunds keeps one without an amount from taking what an earlier one was promised.
        let chosen = if self.buyer.hides_amounts { due.into_iter().next() } else { self.rng.choice(due) };
        let Some(refund) = chosen else { return Ok(false) };
        let paid = self.buyer.provider.refund(refund.key.clone(), refund.payment, refund.size)?;
        self.note(
            &self.state(),
            "rest of a payment sent",
            matches!(refund.size, Size::Open { price: None, cap: Some(_) }),
        );
        if self.in_flight.iter().all(|(known, _)| known.owed != refund.owed) {
            self.in_flight.push((refund, paid));
        }
        Ok(true)
    }

    /// Records a refund in flight as paid. If the provider has priced it, its amount is reported at once, afterwards or never.
    fn record_refund(&mut self) -> Result<(), String> {
        let Some(position) = self.rng.choice(0..self.in_flight.len()) else { return Ok(()) };
        let (DueRefund { owed, payment, size, .. }, amount) = self.in_flight.remove(position);
        let act = Act { operation: Operation::RecordRefund, qty: None, amount, payment: Some(payment) };
        let is_reported = matches!((&owed, size), (Owed::Refund(_), Size::Open { .. })) && self.rng.bool();
        if !is_reported || self.rng.bool() {
            self.write(act, &requests::record(owed.clone(), None))?;
            self.note(&self.state(), "amount recorded afterwards", is_reported);
        }
        if is_reported {
            self.write(act, &requests::record(owed, Some(amount)))?;
            self.buyer.provider.payments[payment].unreported -= amount;
        }
        Ok(())
    }

    fn judge(&mut self) -> Result<(), String> {
        let has_notice =
            |code| self.leader.inventory.dead_letter(notice_id(code, &order(ORDER).to_string())).is_some();
        let payments = &self.buyer.provider.payments;
        if payments.iter().any(|it| it.is_charged_back && it.refunded > 0)
            && !has_notice("refunded_and_charged_back")
        {
            return Err("nobody is told that a payment was both refunded and charged back".to_owned());
        }
        let shares = shares(&view_of(&self.leader));
        let superseded =
            shares.iter().filter_map(|&(id, amount)| amount.filter(|_| payments[id].is_charged_back)).sum();
        let ending = self.buyer.judge(superseded, has_notice("refund_capped"))?;
        *self.situations.entry(format!("ends {ending:?}")).or_default() += 1;
        Ok(())
    }
}
