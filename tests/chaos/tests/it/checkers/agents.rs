//! Tests of the checker of the store agents' workload.

use holdfast_chaos::check::{AgentCounts, Report, check};
use holdfast_chaos::history::{Act, AgentEvent, Balances, Event, FinalRow, FinalStore, TillEvent};
use serde_json::{Value, json};

const STORE: &str = "agent-1";
const ITEM: &str = "item0";

/// A correct round of one store, into which a test plants a fault.
struct Round {
    acknowledged: Vec<(&'static str, Act)>,
    ledger: Vec<Value>,
    backlog: u64,
    settled: Option<FinalStore>,
}

fn movement(event: Option<&str>, kind: &str, qty: i64, on_hand: i64) -> Value {
    json!({"storeId": STORE, "itemId": ITEM, "eventId": event, "kind": kind, "qty": qty, "onHand": on_hand})
}

impl Round {
    /// The shelf opens with 10 units, and loses one unnoticed before the count.
    fn new() -> Self {
        let acknowledged = vec![
            ("waste", Act::Waste(2)),
            ("mistake", Act::Sale(4)),
            ("count", Act::Count(7)),
            ("void", Act::Void("mistake".to_owned())),
            ("invalid", Act::Sale(0)),
            ("receipt", Act::Receipt(5)),
            ("sale", Act::Sale(3)),
        ];
        let ledger = vec![
            movement(None, "CREATED", 10, 10),
            movement(Some("waste"), "ADJUSTED", -2, 8),
            movement(Some("mistake"), "SOLD", 4, 4),
            movement(Some("count"), "COUNTED", 3, 7),
            movement(Some("void"), "REVERSED", 4, 11),
            movement(None, "COUNTED", -4, 7),
            movement(Some("receipt"), "RECEIVED", 5, 12),
            movement(Some("sale"), "SOLD", 3, 9),
        ];
        let shelf = Balances { on_hand: 9, sold: 3, received: 5 };
        let rows = vec![FinalRow { item: ITEM.to_owned(), shelf, cluster: shelf, agent_on_hand: 9 }];
        let dead_letters = vec!["invalid".to_owned()];
        let settled = Some(FinalStore { store: STORE.to_owned(), rows, dead_letters, silences: 1 });
        Self { acknowledged, ledger, backlog: 4, settled }
    }

    fn settled(&mut self) -> &mut FinalStore {
        self.settled.as_mut().unwrap()
    }

    fn check(mut self) -> Report {
        let store = || STORE.to_owned();
        let mut events = vec![
            AgentEvent::Killed { store: store(), at: 0, loses_power: true },
            AgentEvent::Cut { store: store(), from: 0, to: 1, accepted: 3, backlog: self.backlog },
        ];
        events.extend(self.acknowledged.into_iter().map(|(id, act)| {
            let event = TillEvent { id: id.to_owned(), store: store(), item: ITEM.to_owned(), act };
            AgentEvent::Acknowledged { at: 0, event }
        }));
        events.extend(self.settled.map(AgentEvent::Settled));
        for (index, record) in self.ledger.iter_mut().enumerate() {
            record["seq"] = (index + 1).into();
        }
        check(&events.into_iter().map(Event::Agent).collect::<Vec<_>>(), &self.ledger)
    }
}

/// The kinds of the violations that the checkers find after `plant` has changed a correct round.
fn violations(plant: impl FnOnce(&mut Round)) -> Vec<String> {
    let mut round = Round::new();
    plant(&mut round);
    round.check().violations.iter().map(|text| text.split(':').next().unwrap().to_owned()).collect()
}

#[test]
fn a_correct_round_passes_every_checker_and_is_counted() {
    let report = Round::new().check();
    assert_eq!(report.violations, Vec::<String>::new());
    let counts = AgentCounts {
        events: 7,
        dead_letters: 1,
        cuts: 1,
        kills: 0,
        power_losses: 1,
        silences: 1,
        largest_backlog: 4,
    };
    assert_eq!(report.agents, counts);
}

#[test]
fn a_lost_event_is_found_even_if_a_count_has_repaired_the_balance() {
    assert_eq!(violations(|round| drop(round.ledger.remove(1))), ["lost"]);
    assert_eq!(violations(|round| drop(round.ledger.remove(4))), ["lost"]);
    assert_eq!(violations(|round| round.settled().dead_letters.clear()), ["lost"]);
}

#[test]
fn a_doubled_event_is_found_even_if_a_count_has_repaired_the_balance() {
    assert_eq!(violations(|round| round.ledger.insert(2, round.ledger[1].clone())), ["duplicate"]);
    assert_eq!(violations(|round| round.settled().dead_letters.push("sale".to_owned())), ["duplicate"]);
}

#[test]
fn an_event_that_no_till_reported_is_a_phantom() {
    assert_eq!(violations(|round| drop(round.acknowledged.remove(0))), ["phantom write"]);
}

#[test]
fn a_notice_is_a_phantom() {
    let notice =
        json!({"notice": "counted_before_receipt", "itemId": ITEM, "earlierSeq": 4, "seq": 7, "qty": 5});
    assert_eq!(violations(|round| round.settled().dead_letters.push(notice.to_string())), ["phantom write"]);
}

#[test]
fn a_void_that_overtakes_its_event_leaves_no_movement() {
    let is_kept = |record: &Value| record["eventId"] != "mistake" && record["eventId"] != "void";
    assert_eq!(violations(|round| round.ledger.retain(is_kept)), Vec::<String>::new());
}

#[test]
fn balances_must_match_the_shelf() {
    assert_eq!(violations(|round| round.settled().rows[0].cluster.on_hand = 6), ["shelf"]);
    assert_eq!(violations(|round| round.settled().rows[0].cluster.sold = 7), ["shelf"]);
    assert_eq!(violations(|round| round.settled().rows[0].agent_on_hand = 12), ["agent look-up"]);
    assert_eq!(violations(|round| round.ledger[1]["qty"] = json!(-1)), ["shelf"]);
}

#[test]
fn a_count_must_leave_the_shelfs_units_unless_it_was_overtaken() {
    assert_eq!(violations(|round| round.ledger[3]["onHand"] = json!(3)), ["shelf"]);
    let overtaken = |round: &mut Round| {
        round.ledger[3]["onHand"] = json!(12);
        round.ledger[3..7].rotate_right(1);
    };
    assert_eq!(violations(overtaken), Vec::<String>::new());
}

#[test]
fn a_cut_must_build_a_backlog() {
    assert_eq!(violations(|round| round.backlog = 2), ["agent backlog"]);
}

#[test]
fn a_store_must_recover() {
    assert_eq!(violations(|round| round.settled = None), ["agent recovery", "lost"]);
}
