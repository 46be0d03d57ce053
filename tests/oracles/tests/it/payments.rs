//! The reports of one payment leave it with the same status and amount in every order of arrival.

use holdfast_api as api;
use holdfast_model::PaymentOutcome::{Authorized, Failed, Pending, Revoked, Succeeded};
use holdfast_model::{
    Amount, Checkout, ClusterTime, Command, CommandOptions, Entry, Fact, FactKind, FulfillmentMode, Goods,
    Inventory, Line, MODEL_VERSION, Occurred, OrderAction, PaymentOutcome, Quantity, Replay,
};
use holdfast_oracles::commands::{keyless, parsed};
use holdfast_oracles::sequence::{hold, order};

/// An outcome, and an amount in cents.
type Report = (PaymentOutcome, Option<u64>);

/// The amount of the success lies between those of the authorizations. Two successes with different amounts would conflict.
const REPORTS: [Report; 9] = [
    (Pending, Some(500)),
    (Failed, None),
    (Failed, Some(600)),
    (Authorized, None),
    (Authorized, Some(700)),
    (Authorized, Some(1000)),
    (Succeeded, None),
    (Succeeded, Some(800)),
    (Revoked, Some(900)),
];

/// Every sequence of up to this many reports is tried, repeats included.
const MAX_REPORTS: u32 = 4;

const TTL_MS: u64 = 1000;

/// What happens to the order before the first report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Situation {
    Placed,
    Expired,
    SoldOut,
    Cancelled,
    PaidOtherwise,
}

#[derive(Debug, Clone, Copy)]
struct Case {
    mode: FulfillmentMode,
    is_deposit: bool,
    situation: Situation,
}

/// The `status`, `amountMinor` and `captured` of a payment.
type Shown = (String, Option<u64>, Option<bool>);

fn on_order(action: OrderAction) -> Command {
    Command::Order { order: order(1), action }
}

fn pay(id: &str, (outcome, cents): Report, is_deposit: bool) -> Command {
    let mut options = CommandOptions::default();
    (options.partial, options.tagged.merge) = (is_deposit, true);
    let amount = cents.map(|cents| Amount::new(cents, parsed("EUR")).unwrap());
    on_order(OrderAction::Pay { payment: parsed(id), outcome, amount, reacquire: true }).with_options(options)
}

impl Case {
    /// Applies the reports to a new order. None may be refused, and the audit must pass.
    fn play(self, reports: &[Report]) -> Option<Shown> {
        let line = Line { store: parsed("S"), item: parsed("A"), qty: Quantity::ONE };
        let Line { store, item, qty } = line.clone();
        let mut checkout = Checkout::new(Goods::Lines { hold: hold(1), lines: vec![line.into()] }, self.mode);
        checkout.ttl_ms = Some(TTL_MS);
        let mut setup = vec![
            Command::RaiseModelVersion { to: MODEL_VERSION },
            Command::CreateSku { store: store.clone(), item: item.clone(), opening: 1 },
            on_order(OrderAction::Checkout(Box::new(checkout))),
        ];
        setup.extend(match self.situation {
            Situation::Placed | Situation::Expired => None,
            Situation::SoldOut => {
                Some(Fact::new(store, item, FactKind::Sale(qty), Occurred::Unstated).into_command())
            }
            Situation::Cancelled => Some(on_order(OrderAction::Cancel { reason: None })),
            Situation::PaidOtherwise => Some(pay("other", (Succeeded, Some(1000)), false)),
        });
        let commands = reports.iter().map(|&report| pay("p", report, self.is_deposit)).collect();
        let later_ms = if self.situation == Situation::Expired { TTL_MS } else { 0 };
        let (mut state, mut replay) = (Inventory::new(), Replay::default());
        for (at_ms, commands) in [(0, setup), (later_ms, commands)] {
            let requests = commands.into_iter().map(keyless).collect();
            let applied =
                state.apply_unasked(&Entry { stamp: ClusterTime(at_ms), utc_offset_ms: Some(0), requests });
            assert_eq!(applied.replies, [], "{self:?}: {reports:?}");
            for record in &applied.records {
                assert_eq!(replay.apply(record), Ok(()), "{self:?}: {reports:?}");
            }
        }
        assert_eq!(state.freeze().audit_with(&replay).violations, [], "{self:?}: {reports:?}");
        let payments = api::Order::from(&state.order(order(1)).unwrap()).payments;
        payments
            .into_iter()
            .find(|it| it.payment_id == "p")
            .map(|it| (it.status, it.amount_minor, it.captured))
    }

    /// What the payment must show. It depends only on which reports there are.
    fn expected(self, reports: &[Report]) -> Option<Shown> {
        let highest = |outcome| reports.iter().filter(|it| it.0 == outcome).map(|it| it.1).max();
        let (authorized, succeeded) = (highest(Authorized), highest(Succeeded));
        if highest(Revoked).is_some() {
            return Some(("REVOKED".to_owned(), None, None));
        }
        if authorized.or(succeeded).is_none() {
            return highest(Failed).map(|_| ("FAILED".to_owned(), None, None));
        }
        let is_due = match self.situation {
            Situation::Placed => false,
            Situation::Expired => self.is_deposit,
            // An immediate order looks for its goods only once the money has arrived.
            Situation::SoldOut => {
                !self.is_deposit && (succeeded.is_some() || self.mode == FulfillmentMode::Deferred)
            }
            Situation::Cancelled => true,
            Situation::PaidOtherwise => !self.is_deposit,
        };
        let status = match succeeded {
            _ if is_due => "REFUND_DUE",
            Some(_) => "ACCEPTED",
            None => "AUTHORIZED",
        };
        Some((
            status.to_owned(),
            succeeded.flatten().or(authorized.flatten()),
            succeeded.is_none().then_some(false),
        ))
    }
}

fn check_every_order_of_arrival(mode: FulfillmentMode, is_deposit: bool) {
    use Situation::{Cancelled, Expired, PaidOtherwise, Placed, SoldOut};
    let sequences = (1..=MAX_REPORTS).flat_map(|length| {
        (0..REPORTS.len().pow(length)).map(move |number| {
            Vec::from_iter(
                (0..length).map(|place| REPORTS[number / REPORTS.len().pow(place) % REPORTS.len()]),
            )
        })
    });
    for reports in sequences {
        for situation in [Placed, Expired, SoldOut, Cancelled, PaidOtherwise] {
            let case = Case { mode, is_deposit, situation };
            assert_eq!(case.play(&reports), case.expected(&reports), "{case:?}: {reports:?}");
        }
    }
}

#[test]
fn reports_of_a_payment_for_a_deferred_order_commute() {
    check_every_order_of_arrival(FulfillmentMode::Deferred, false);
}

#[test]
fn reports_of_a_payment_for_an_immediate_order_commute() {
    check_every_order_of_arrival(FulfillmentMode::Immediate, false);
}

#[test]
fn reports_of_a_deposit_commute() {
    check_every_order_of_arrival(FulfillmentMode::Deferred, true);
    check_every_order_of_arrival(FulfillmentMode::Immediate, true);
}
