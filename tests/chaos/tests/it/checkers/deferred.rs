//! The checkers of the deferred workload accept a correct history, and report the right violation for one with a planted fault.

use holdfast_chaos::check::{Report, check};
use holdfast_chaos::deferred::{
    Action, Attempt, Caller, Decision, FIRST_ID, Group, RefundTerms, Request, Response, Units,
};
use holdfast_chaos::history::Event;
use serde_json::Value;

use super::story::MS;

const OFFICE: Caller = Caller::HeadOffice;
const EAST: Caller = Caller::Store(0);
const WEST: Caller = Caller::Store(1);

/// The order that every scenario starts with, and its units before and after a move.
const ORDER: u64 = FIRST_ID + 4;
const IN_EAST: Units = [4, 0, 0, 0];
const IN_WEST: Units = [0, 0, 4, 0];

const ONE_UNIT: Option<Units> = Some([1, 0, 0, 0]);
const FULFIL_ALL: Action = Action::Fulfil { order: ORDER, lines: None, is_dated: false, if_open: None };
const FULFIL_ONE: Action = Action::Fulfil { order: ORDER, lines: ONE_UNIT, is_dated: false, if_open: None };
const MOVE_WEST: Action = Action::Move { order: ORDER, lines: IN_WEST };

const fn cancel_one(refund: RefundTerms) -> Action {
    Action::Cancel { order: ORDER, lines: ONE_UNIT, refund }
}

const fn pay(order: u64, accepts_short: bool) -> Action {
    Action::Pay { order, amount: 2000, accepts_short }
}

/// The history and the ledger of a correct cluster that serves one request at a time.
#[derive(Default)]
struct Scenario {
    attempts: Vec<Attempt>,
    ledger: Vec<Value>,
    group: Group,
}

impl Scenario {
    /// Four rows of 10 units, and an order of 4 units in the east store that was paid with 4000.
    fn paid() -> Self {
        let mut scenario = Self::default();
        for row in 0..4 {
            scenario.send(OFFICE, Action::Create { row, opening: 10 });
        }
        scenario.send(OFFICE, Action::Place { lines: IN_EAST });
        scenario.send(OFFICE, Action::Pay { order: ORDER, amount: 4000, accepts_short: false });
        scenario
    }

    /// Places two orders of 2 units on the last row, and blocks all but 3 of its units.
    fn oversell(&mut self) -> [u64; 2] {
        let orders = [(); 2].map(|()| self.send(OFFICE, Action::Place { lines: [0, 0, 0, 2] }).id);
        self.send(WEST, Action::Block { row: 3, qty: 7 });
        orders
    }

    fn request(&self, caller: Caller, action: Action) -> Request {
        Request { id: FIRST_ID + self.attempts.len() as u64, group: FIRST_ID, caller, action }
    }

    fn send(&mut self, caller: Caller, action: Action) -> Request {
        let request = self.request(caller, action);
        self.serve(request);
        request
    }

    fn serve(&mut self, request: Request) {
        let decision;
        (decision, self.group) = self.group.apply(&request);
        let open = self.group.visible_units(&request);
        let response = match decision {
            Decision::Applied(records) => {
                self.append(records);
                Response::Acknowledged { replayed: false, open }
            }
            Decision::Replayed => Response::Acknowledged { replayed: true, open },
            Decision::Refused(code) => refused(code),
        };
        self.record(request, response);
    }

    fn append(&mut self, records: Vec<Value>) {
        for mut record in records {
            record["seq"] = (self.ledger.len() + 1).into();
            self.ledger.push(record);
        }
    }

    /// Adds an attempt to the history without applying its request to the model or the ledger.
    fn record(&mut self, request: Request, response: Response) {
        let started = 2 * MS * self.attempts.len() as u64;
        self.attempts.push(Attempt { request, node: 0, started, ended: started + MS, response });
    }

    fn last_attempt(&mut self) -> &mut Attempt {
        self.attempts.last_mut().unwrap()
    }

    /// Makes the last attempt start together with the one before it.
    fn overlap_last_two(&mut self) {
        self.last_attempt().started -= 2 * MS;
    }

    fn last_record(&mut self, kind: &str) -> &mut Value {
        self.ledger.iter_mut().rfind(|record| record["kind"] == kind).unwrap()
    }

    fn report(&self) -> Report {
        let events: Vec<Event> = self.attempts.iter().cloned().map(Event::Deferred).collect();
        check(&events, &self.ledger)
    }

    #[track_caller]
    fn assert_passes(&self) {
        assert_eq!(self.report().violations, Vec::<String>::new());
    }

    #[track_caller]
    fn assert_violates(&self, kind: &str) {
        let violations = self.report().violations;
        let prefix = format!("{kind}: ");
        assert!(
            violations.iter().any(|violation| violation.starts_with(&prefix)),
            "{kind} in {violations:?}"
        );
    }
}

fn refused(code: &str) -> Response {
    Response::Refused { replayed: false, code: code.to_owned() }
}

#[test]
fn a_correct_history_passes_and_reports_its_coverage() {
    let mut scenario = Scenario::paid();
    assert!(scenario.report().deferred.missing().contains(&"move"));

    let block = scenario.send(EAST, Action::Block { row: 0, qty: 20 }).id;
    let unblock = |qty, is_write_off| Action::Unblock { block, row: 0, qty, is_write_off };
    scenario.send(EAST, FULFIL_ONE);
    scenario.send(EAST, Action::Fulfil { order: ORDER, lines: ONE_UNIT, is_dated: true, if_open: Some(4) });
    scenario.send(EAST, unblock(None, true));
    scenario.send(EAST, unblock(Some(2), true));
    scenario.send(OFFICE, unblock(None, false));
    scenario.send(OFFICE, cancel_one(RefundTerms::Priced(5000)));
    let cancel = scenario.send(OFFICE, cancel_one(RefundTerms::Priced(1000)));
    scenario.last_attempt().response = Response::Unknown;
    scenario.serve(cancel);
    scenario.send(OFFICE, Action::Move { order: ORDER, lines: [0, 0, 2, 0] });
    scenario.send(EAST, FULFIL_ALL);
    scenario.overlap_last_two();
    scenario.send(WEST, FULFIL_ALL);

    let order = scenario.send(OFFICE, Action::Place { lines: [0, 2, 0, 0] }).id;
    scenario.send(OFFICE, pay(order, false));
    scenario.send(EAST, Action::Cancel { order, lines: None, refund: RefundTerms::Unstated });
    scenario.send(OFFICE, Action::Move { order, lines: [0, 0, 0, 2] });
    scenario.overlap_last_two();

    let [first, second] = scenario.oversell();
    for payment in [pay(second, false), pay(first, false), pay(first, true)] {
        scenario.send(OFFICE, payment);
    }

    scenario.assert_passes();
    let coverage = scenario.report().deferred;
    assert!(coverage.missing().iter().all(|case| case.starts_with("shop ")), "{coverage}");
    assert_eq!((coverage.times("place"), coverage.times("fulfil lines")), (4, 1));
}

#[test]
fn a_request_with_an_unknown_outcome_may_be_applied_or_not() {
    let mut scenario = Scenario::paid();
    scenario.record(scenario.request(EAST, FULFIL_ONE), Response::Unknown);
    scenario.send(EAST, FULFIL_ONE);
    scenario.last_attempt().response = Response::Unknown;
    scenario.assert_passes();
}

#[test]
fn an_acknowledged_request_must_be_in_the_ledger() {
    for replayed in [false, true] {
        let mut scenario = Scenario::paid();
        scenario
            .record(scenario.request(EAST, FULFIL_ONE), Response::Acknowledged { replayed, open: IN_EAST });
        scenario.assert_violates("lost");
    }
}

#[test]
fn a_refused_or_unsent_request_must_not_be_in_the_ledger() {
    let mut scenario = Scenario::paid();
    scenario.send(EAST, FULFIL_ONE);
    for response in [refused("stock_blocked"), Response::Rejected("no_leader".to_owned())] {
        scenario.last_attempt().response = response;
        scenario.assert_violates("phantom write");
    }
    scenario.attempts.pop();
    scenario.assert_violates("phantom write");
}

#[test]
fn a_retry_must_not_be_applied_again() {
    let mut scenario = Scenario::paid();
    let before = scenario.ledger.len();
    scenario.send(EAST, FULFIL_ONE);
    scenario.append(scenario.ledger[before..].to_vec());
    scenario.assert_violates("duplicate");
}

#[test]
fn a_retried_move_that_changed_nothing_must_not_undo_a_later_move() {
    let mut scenario = Scenario::paid();
    let empty_move = scenario.send(OFFICE, Action::Move { order: ORDER, lines: IN_EAST });
    scenario.send(OFFICE, MOVE_WEST);
    scenario.record(empty_move, Response::Acknowledged { replayed: true, open: IN_WEST });
    scenario.assert_passes();
    // The model does not remember a request that wrote no ledger records, so it applies this retry again, as a faulty cluster would.
    scenario.serve(empty_move);
    scenario.assert_violates("duplicate");
    scenario.last_attempt().response = Response::Unknown;
    scenario.assert_violates("real time");
}

#[test]
fn the_retry_of_an_acknowledged_request_must_not_be_refused() {
    let mut scenario = Scenario::paid();
    let fulfil = scenario.send(EAST, FULFIL_ONE);
    scenario.record(fulfil, refused("fulfillment_exists"));
    scenario.assert_violates("refusal");
}

#[test]
fn a_refusal_must_fit_a_state_during_the_attempt() {
    let mut scenario = Scenario::paid();
    scenario.record(scenario.request(EAST, FULFIL_ALL), refused("forbidden"));
    scenario.send(OFFICE, MOVE_WEST);
    scenario.assert_violates("refusal");
    scenario.overlap_last_two();
    scenario.assert_passes();
}

#[test]
fn the_ledger_must_respect_real_time() {
    let mut scenario = Scenario::paid();
    scenario.send(EAST, FULFIL_ONE);
    scenario.send(WEST, Action::Block { row: 2, qty: 1 });
    let block = scenario.last_attempt();
    (block.started, block.ended) = (block.started - 4 * MS, block.ended - 4 * MS);
    scenario.assert_violates("real time");
}

#[test]
fn a_move_must_have_all_of_its_records() {
    let mut scenario = Scenario::paid();
    scenario.send(OFFICE, MOVE_WEST);
    let event = scenario.ledger.pop().unwrap();
    scenario.ledger.pop();
    scenario.append(vec![event]);
    scenario.assert_violates("replay");
}

#[test]
fn a_store_must_not_see_the_lines_of_another() {
    let mut scenario = Scenario::paid();
    scenario.send(OFFICE, Action::Move { order: ORDER, lines: [2, 0, 2, 0] });
    scenario.send(EAST, FULFIL_ONE);
    scenario.assert_passes();
    scenario.last_attempt().response = Response::Acknowledged { replayed: false, open: [1, 0, 2, 0] };
    scenario.assert_violates("response");
}

#[test]
fn a_scoped_key_must_not_move_the_stock_of_another_store() {
    let mut scenario = Scenario::paid();
    scenario.send(OFFICE, MOVE_WEST);
    scenario.send(WEST, FULFIL_ALL);
    scenario.last_attempt().request.caller = EAST;
    for kind in ["CONFIRMED", "ORDER_FULFILLED"] {
        scenario.last_record(kind)["actor"] = EAST.actor().into();
    }
    scenario.assert_violates("scope");
    scenario.assert_violates("replay");
}

#[test]
fn committed_and_blocked_balances_must_add_up() {
    for balance in ["committed", "blocked"] {
        let mut scenario = Scenario::paid();
        scenario.send(EAST, Action::Block { row: 0, qty: 2 });
        scenario.send(EAST, FULFIL_ONE);
        scenario.last_record("CONFIRMED")[balance] = 1.into();
        scenario.assert_violates("balance");
    }
}

#[test]
fn only_a_dated_fulfillment_may_take_blocked_units() {
    let mut scenario = Scenario::paid();
    scenario.send(EAST, Action::Block { row: 0, qty: 7 });
    scenario.send(EAST, Action::Fulfil { order: ORDER, lines: None, is_dated: true, if_open: None });
    scenario.assert_passes();
    scenario.last_attempt().request.action = FULFIL_ALL;
    scenario.last_record("CONFIRMED")["occurredAt"] = Value::Null;
    scenario.assert_violates("blocked stock");
    scenario.assert_violates("replay");
}

#[test]
fn a_hand_over_after_a_cancellation_must_sell_the_stores_units_and_hold_the_refund() {
    let mut scenario = Scenario::paid();
    scenario.send(OFFICE, Action::Move { order: ORDER, lines: [3, 0, 1, 0] });
    scenario.send(OFFICE, Action::Cancel { order: ORDER, lines: None, refund: RefundTerms::Named });
    scenario.send(EAST, Action::Fulfil { order: ORDER, lines: None, is_dated: true, if_open: None });
    scenario.assert_passes();
    assert_eq!(scenario.last_record("SOLD")["qty"], 3);
    let event = scenario.ledger.pop().unwrap();
    assert_eq!(scenario.ledger.pop().unwrap()["kind"], "ORDER_REFUND_WITHDRAWN");
    scenario.append(vec![event]);
    scenario.assert_violates("replay");
}

#[test]
fn a_write_off_must_not_exceed_the_units_on_hand() {
    let mut scenario = Scenario::paid();
    let block = scenario.send(WEST, Action::Block { row: 2, qty: 10 }).id;
    scenario.send(WEST, Action::Unblock { block, row: 2, qty: None, is_write_off: true });
    scenario.assert_passes();
    scenario.last_record("WRITTEN_OFF")["available"] = (-1).into();
    scenario.assert_violates("below zero");
}

#[test]
fn refunds_must_not_exceed_the_payment() {
    let mut scenario = Scenario::paid();
    scenario.send(OFFICE, cancel_one(RefundTerms::Priced(3000)));
    scenario.send(OFFICE, cancel_one(RefundTerms::Priced(1000)));
    scenario.assert_passes();
    scenario.last_record("ORDER_LINES_CANCELLED")["amountMinor"] = 1001.into();
    scenario.assert_violates("refund");
}

#[test]
fn a_refund_without_an_amount_may_follow_one_with_an_amount_but_not_precede_it() {
    let mut scenario = Scenario::paid();
    scenario.send(OFFICE, cancel_one(RefundTerms::Priced(1000)));
    scenario.send(OFFICE, cancel_one(RefundTerms::Named));
    scenario.send(OFFICE, cancel_one(RefundTerms::Named));
    scenario.assert_passes();
    scenario.last_record("ORDER_LINES_CANCELLED")["amountMinor"] = 1000.into();
    scenario.assert_violates("refund");
}

#[test]
fn a_payment_must_not_be_accepted_for_units_that_are_gone_unless_its_caller_asks() {
    let mut scenario = Scenario::paid();
    let [first, second] = scenario.oversell();
    scenario.send(OFFICE, pay(first, false));
    scenario.send(OFFICE, pay(second, true));
    scenario.assert_passes();
    scenario.last_attempt().request.action = pay(second, false);
    scenario.assert_violates("gone goods");
    scenario.assert_violates("replay");
}

#[test]
fn a_payment_must_not_be_refunded_while_its_units_are_there() {
    let mut scenario = Scenario::paid();
    let [_, second] = scenario.oversell();
    scenario.send(OFFICE, pay(second, false));
    scenario.assert_passes();
    let mut event = scenario.ledger.pop().unwrap();
    assert_eq!(scenario.ledger.pop().unwrap()["kind"], "COMMITTED");
    (event["kind"], event["status"]) = ("ORDER_REFUND_DUE".into(), "PLACED".into());
    scenario.append(vec![event]);
    scenario.assert_violates("needless refund");
    scenario.assert_violates("replay");
}
