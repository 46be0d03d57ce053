//! Plays the same weeks in two clusters. One books every row of the nightly file as a movement, and the other records the rows that
//! agree without one. Balances, past stock, the report and the audit must not tell them apart.
//!
//! `HOLDFAST_AGREEMENT_SEEDS` sets the number of seeds.

use fastrand::Rng;
use holdfast_api as api;
use holdfast_model::{
    Action, Command, CommandOptions, Event, Fact, FactKind, ItemId, MODEL_VERSION, Movement, MovementKind,
    Occurred, Quantity, ReceiptKind, Record, Reverse, RunId, Seq, StoreEvent, StoreEventKind, StoreId,
    UtcMillis,
};
use holdfast_oracles::commands::{keyless, parsed};
use holdfast_oracles::leader::{Leader, MIDNIGHT_MS};
use holdfast_planner::PastStock;
use holdfast_report::{Day, Lookup, Summary};
use uuid::Uuid;

const ITEMS: usize = 3;
const STEPS: i64 = 40;
const STEP_MS: i64 = 3 * 3_600_000;

fn store() -> StoreId {
    parsed("S1")
}

fn item(number: usize) -> ItemId {
    parsed(&format!("I{number}"))
}

#[derive(Debug, Clone)]
enum Act {
    Fact(usize, FactKind, Event),
    Void(Event, Event),
    File(RunId, UtcMillis, Vec<u64>),
    Undo(RunId),
}

struct Books {
    leader: Leader,
    records_agreements: bool,
}

impl Lookup for Books {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.leader.ledger.get(seq.0 as usize - 1)?.movement().cloned()
    }

    fn backorder_limit(&self, _: &Movement) -> u64 {
        0
    }
}

impl Books {
    fn open(seed: u64, records_agreements: bool) -> Self {
        let mut leader = Leader::new(seed);
        let rows =
            (0..ITEMS).map(|number| Command::CreateSku { store: store(), item: item(number), opening: 30 });
        let opening = [Command::RaiseModelVersion { to: MODEL_VERSION }].into_iter().chain(rows);
        opening.for_each(|command| leader.commit_all(vec![keyless(command)], MIDNIGHT_MS));
        Self { leader, records_agreements }
    }

    fn send(&mut self, command: Command, now_ms: i64) {
        self.leader.commit(self.leader.look_up(vec![keyless(command)], now_ms), now_ms);
    }

    fn perform(&mut self, act: Act, now_ms: i64) {
        match act {
            Act::Fact(number, kind, event) => {
                self.send(
                    Fact::new(store(), item(number), kind, Occurred::Event(event)).into_command(),
                    now_ms,
                );
            }
            Act::Void(event, voided) => {
                self.send(
                    StoreEvent::new(store(), event, StoreEventKind::Void { event: voided.id }).into_command(),
                    now_ms,
                );
            }
            Act::File(run, at, quantities) => {
                for (number, counted) in quantities.into_iter().enumerate() {
                    if self.records_agreements
                        && self.leader.agree(run, (&store(), &item(number)), counted, at, now_ms)
                    {
                        continue;
                    }
                    let count = Fact::new(
                        store(),
                        item(number),
                        FactKind::Count { counted, as_of_seq: None },
                        Occurred::At(at),
                    );
                    self.send(
                        count
                            .into_command()
                            .with_tagged(|tagged| (tagged.run, tagged.book_entry) = (Some(run), true)),
                        now_ms,
                    );
                }
            }
            Act::Undo(run) => {
                let is_entry = |it: &&Movement| {
                    it.kind == MovementKind::Counted
                        && it.tagged().is_some_and(|tagged| tagged.run == Some(run))
                };
                let entries = self.leader.ledger.iter().filter_map(Record::movement).filter(is_entry);
                for seq in Vec::from_iter(entries.map(|it| it.seq)) {
                    let mut options = CommandOptions::default();
                    options.withdraw_count = true;
                    self.send(Reverse::command(seq, parsed("undo")).with_options(options), now_ms);
                }
                let items = (0..ITEMS).map(item).collect();
                self.send(Action::WithdrawAgreement { run, store: store(), items }.into(), now_ms);
            }
        }
    }

    fn on_hand(&self) -> Vec<i64> {
        (0..ITEMS)
            .map(|number| self.leader.inventory.row(&store(), &item(number)).unwrap().on_hand())
            .collect()
    }

    fn movements(&self) -> Vec<api::Movement> {
        let movement = |record: &Record| match record.into() {
            api::Record::Movement(movement) => Some(movement),
            api::Record::Order(_) => None,
        };
        self.leader.ledger.iter().filter_map(movement).collect()
    }

    fn report(&self) -> api::Report {
        let mut summary = Summary::default();
        self.leader.ledger.iter().for_each(|record| summary.add(record, self));
        summary
            .report(Day::of(UtcMillis(MIDNIGHT_MS))..=Day::of(UtcMillis(MIDNIGHT_MS + STEPS * STEP_MS)), None)
    }
}

fn past_stock(movements: &[api::Movement], at_ms: i64) -> Vec<i64> {
    let mut stock = PastStock::new(UtcMillis(at_ms));
    movements.iter().for_each(|movement| stock.add(movement));
    stock.rebase_on_late_counts(None);
    movements.iter().for_each(|movement| stock.add_after_late_count(movement));
    stock.rows().map(|row| row.on_hand).collect()
}

/// Draws acts. The ERP's quantities are mostly those that the records had at the file's time.
struct Weeks {
    rng: Rng,
    balances: Vec<Vec<i64>>,
    events: Vec<Event>,
    runs: Vec<(RunId, UtcMillis)>,
}

impl Weeks {
    fn draw(&mut self, step: i64) -> Act {
        let rng = &mut self.rng;
        let then = if rng.bool() { step } else { (step - rng.i64(..=12).rem_euclid(12)).max(1) };
        let mut at = UtcMillis(MIDNIGHT_MS + then * STEP_MS - 1000 + step);
        if let Some((_, of_file)) = rng.choice(&self.runs).filter(|_| rng.u8(..12) == 0) {
            at = *of_file;
        }
        let (event, number) =
            (Event { id: parsed(&format!("e{step}")), occurred_at: at }, rng.usize(..ITEMS));
        let quantities = Vec::from_iter(self.balances[then as usize - 1].iter().map(|&on_hand| {
            (on_hand + if rng.u8(..5) == 0 { rng.i64(-3..4) } else { 0 }).max(0).unsigned_abs()
        }));
        let qty = Quantity::new(rng.u64(1..4)).unwrap();
        let kind = match rng.u8(..20) {
            0..6 => {
                let run = RunId::from_uuid(Uuid::from_u128(step as u128));
                self.runs.push((run, at));
                return Act::File(run, at, quantities);
            }
            6..8 if !self.runs.is_empty() => {
                return Act::Undo(self.runs[self.runs.len() - 1 - rng.usize(..2) % self.runs.len()].0);
            }
            8..10 if !self.events.is_empty() => {
                return Act::Void(event, rng.choice(&self.events).unwrap().clone());
            }
            10..13 => FactKind::Count { counted: quantities[number], as_of_seq: None },
            13..15 => FactKind::Receipt(qty, ReceiptKind::Delivery),
            _ => FactKind::Sale(qty),
        };
        self.events.push(event.clone());
        Act::Fact(number, kind, event)
    }
}

/// Returns the lengths of the two ledgers.
fn compare(seed: u64) -> Result<[usize; 2], String> {
    let mut both = [false, true].map(|records_agreements| Books::open(seed, records_agreements));
    let mut weeks =
        Weeks { rng: Rng::with_seed(seed), balances: Vec::new(), events: Vec::new(), runs: Vec::new() };
    let mut story = String::new();
    for step in 1..=STEPS {
        weeks.balances.push(both[0].on_hand());
        let act = weeks.draw(step);
        both.iter_mut().for_each(|books| books.perform(act.clone(), MIDNIGHT_MS + step * STEP_MS));
        let [booked, agreed] = both.each_ref().map(Books::on_hand);
        story += &format!("{act:?}: {booked:?}\n");
        if booked != agreed {
            return Err(format!("{story}on hand is {agreed:?}"));
        }
    }
    let movements = both.each_ref().map(Books::movements);
    for at_ms in (0..=STEPS).map(|step| MIDNIGHT_MS + step * STEP_MS) {
        let [booked, agreed] = movements.each_ref().map(|movements| past_stock(movements, at_ms));
        if booked != agreed {
            return Err(format!("{story}the stock at {at_ms} is {agreed:?} and not {booked:?}"));
        }
    }
    let [booked, agreed] = both.each_ref().map(Books::report);
    if booked != agreed {
        return Err(format!("{story}the report is {agreed:?}\nand not {booked:?}"));
    }
    both.iter().for_each(|books| books.leader.audit());
    Ok(movements.map(|movements| movements.len()))
}

#[test]
fn entries_without_a_movement_give_the_results_of_entries_with_one() {
    let (mut booked, mut agreed, mut failures) = (0, 0, Vec::new());
    for seed in 0..std::env::var("HOLDFAST_AGREEMENT_SEEDS").map_or(200, |text| text.parse().unwrap()) {
        match compare(seed) {
            Ok(lengths) => (booked, agreed) = (booked + lengths[0], agreed + lengths[1]),
            Err(story) => failures.push(format!("seed {seed}:\n{story}")),
        }
    }
    failures.sort_by_key(|story| story.lines().count());
    assert!(
        failures.is_empty(),
        "{} seeds differ: {}",
        failures.len(),
        failures[..failures.len().min(5)].join("\n\n")
    );
    assert!(agreed * 10 < booked * 9, "{agreed} movements with agreements, and {booked} without");
}

#[cfg(feature = "planted-bugs")]
#[test]
fn an_entry_that_never_gets_its_movement_is_caught() {
    use holdfast_model::planted::{Bug, plant};

    plant(Some(Bug::AgreedCountStaysUnbooked));
    let seed = (0..50).find(|&seed| compare(seed).is_err()).expect("a seed finds the bug");
    plant(None);
    assert!(compare(seed).is_ok());
}
