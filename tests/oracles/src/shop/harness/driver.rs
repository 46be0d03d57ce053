//! Plays days against the state machine, as the network and the Raft leader. Responses are lost, look-ups are overtaken by other
//! entries, and on a third of the days ended documents are archived at once.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_model::{
    Command, MODEL_VERSION, Outcome, Record, Refusal, Reply, Request, UtcMillis, VERSION_10,
};

use super::events;
use super::judge::Judge;
use super::requests::{self, DAY_MS};
use super::versions::{ORDER, OrderWatch};
use crate::commands::keyless;
use crate::leader::{Leader, MIDNIGHT_MS};
use crate::shop::situations::Situations;
use crate::shop::traffic::{Day, Discipline, Step};
use crate::shop::world::act::Operation;
use crate::shop::world::reports::{Report, Response};
use crate::shop::world::{Checked, ensure};

/// Far more steps than any day needs.
const MAX_STEPS: u32 = 5_000;

#[derive(Debug, Default)]
pub struct Findings {
    /// The first violation of each day.
    pub violations: Vec<String>,
    pub situations: Situations,
}

/// Plays one day for each seed at a model version.
pub fn run(day: Day, seeds: RangeInclusive<u64>, version: u32) -> Findings {
    let mut findings = Findings::default();
    for seed in seeds {
        let mut driver = Driver::new(seed, day, version);
        driver.judge.traffic.shop.situations = findings.situations;
        let played = catch_unwind(AssertUnwindSafe(|| driver.play(seed)));
        if let Err(violation) = played.unwrap_or_else(|_| Err("a panic or a failed audit".to_owned())) {
            findings.violations.push(format!("seed {seed}: {violation}"));
        }
        findings.situations = driver.judge.traffic.shop.situations;
    }
    findings
}

/// Plays one day, and prints each request and report with its response.
pub fn trace(day: Day, seed: u64) -> Checked {
    Driver { is_traced: true, ..Driver::new(seed, day, MODEL_VERSION) }.play(seed)
}

/// Reports whose look-ups are done.
struct Proposal {
    reports: Vec<Report>,
    requests: Vec<Request>,
    /// The length of the ledger at that time.
    read_at: usize,
}

struct Driver {
    judge: Judge,
    leader: Leader,
    version: u32,
    now_ms: i64,
    in_flight: VecDeque<Proposal>,
    /// On a concurrent day, the requests that will share the next entry, and the earlier entries.
    gathered: Vec<Request>,
    earlier: Vec<Vec<Request>>,
    watch: Option<OrderWatch>,
    is_traced: bool,
}

impl Driver {
    fn new(seed: u64, mut day: Day, version: u32) -> Self {
        // One day in four takes less than a second, so that many acts share a millisecond. Reporters are told apart by longer times.
        if seed.is_multiple_of(4)
            && !day.is_concurrent
            && matches!(day.discipline, Discipline::Requests | Discipline::OneReporter)
        {
            day.max_gap_ms = day.max_gap_ms.min(1);
        }
        let mut judge = Judge::new(seed, day);
        judge.traffic.shop.is_at_version_10 = version == VERSION_10;
        Self {
            judge,
            leader: Leader::new(seed),
            version,
            now_ms: MIDNIGHT_MS,
            in_flight: VecDeque::new(),
            gathered: Vec::new(),
            earlier: Vec::new(),
            watch: None,
            is_traced: false,
        }
    }

    fn play(&mut self, seed: u64) -> Checked {
        self.commit(requests::opening(&self.judge.traffic, self.version))?;
        if self.judge.traffic.day.has_one_order() {
            self.watch = Some(OrderWatch::default());
        } else if seed.is_multiple_of(3) {
            self.leader.archive_at_once();
        }
        self.take_steps()?;
        // Some notices are raised only a day after the last report.
        self.now_ms += 2 * DAY_MS;
        self.wait()?;
        self.take_steps()?;
        self.leader.audit();
        self.judge
            .traffic
            .shop
            .situations
            .note("archived", self.leader.inventory.archive_bounds().last.0 > 0);
        self.judge.check_closing(&self.leader.history())
    }

    fn take_steps(&mut self) -> Checked {
        for _ in 0..MAX_STEPS {
            let Some(step) = self.judge.traffic.next_step()? else { return Ok(()) };
            self.now_ms = self.judge.traffic.shop.now_ms;
            match step {
                Step::Deliver(reports) if self.judge.traffic.day.has_nightly_files => {
                    self.deliver_with_files(reports)?;
                }
                Step::Deliver(reports) => self.in_flight.push_back(self.propose(reports)),
                Step::Request { operations, is_atomic } => self.request(operations, is_atomic)?,
                Step::Wait => self.wait()?,
            }
            while !self.in_flight.is_empty() && self.judge.dice.one_in(2) {
                self.apply_proposal()?;
            }
        }
        Err("the day never ends".to_owned())
    }

    fn wait(&mut self) -> Checked {
        while !self.in_flight.is_empty() {
            self.apply_proposal()?;
        }
        let mut requests = std::mem::take(&mut self.gathered);
        requests.push(keyless(Command::Tick));
        self.commit(requests).map(drop)
    }

    fn request(&mut self, operations: Vec<Operation>, is_atomic: bool) -> Checked {
        if self.is_traced {
            println!("{} {operations:?}", self.now_ms);
        }
        if self.watch.is_some() {
            return self.request_with_version(operations);
        }
        let requests = self.judge.issue(operations, is_atomic, None);
        let Day { is_concurrent, acts, .. } = self.judge.traffic.day;
        if !is_concurrent || acts == 0 {
            return self.commit_and_retry(requests);
        }
        self.gathered.extend(requests);
        if self.judge.dice.one_in(2) {
            self.earlier.push(std::mem::take(&mut self.gathered));
            // An earlier entry is a retry, or arrives late because another took its turn.
            let count = self.earlier.len();
            let position = if self.judge.dice.one_in(6) { self.judge.dice.below(count) } else { count - 1 };
            self.commit(self.earlier[position].clone())?;
        }
        Ok(())
    }

    /// Sends a write to the watched order, at times first from an outdated read.
    fn request_with_version(&mut self, operations: Vec<Operation>) -> Checked {
        let Operation { id, act } = &operations[0];
        let command = requests::command(&self.judge.traffic.shop, *id, act, None);
        let version = self.watch.as_ref().and_then(|watch| watch.version);
        if let Some(current_version) = version.filter(|_| self.judge.dice.one_in(4)) {
            let outdated = command.with_tagged(|options| options.if_version = Some(current_version - 1));
            let reply = self.commit(vec![requests::keyed(&format!("{id} outdated"), outdated)])?;
            ensure(reply.result.is_err() || reply.replayed, "a write was accepted from an outdated read")?;
            let shop = &mut self.judge.traffic.shop;
            let is_conflict = reply.result == Err(Refusal::VersionConflict { current_version });
            shop.situations.note_of(shop.orders[&ORDER].state(), "outdated write refused", is_conflict);
        }
        let if_version = version.filter(|_| self.judge.dice.one_in(2));
        let requests = self.judge.issue(operations, false, if_version);
        self.commit_and_retry(requests)
    }

    fn commit_and_retry(&mut self, requests: Vec<Request>) -> Checked {
        let retry = self.judge.dice.one_in(5).then(|| requests.clone());
        let reply = self.commit(requests)?;
        if let Some(requests) = retry {
            let before = self.leader.ledger.len();
            self.commit(requests)?;
            ensure(self.leader.ledger.len() == before || reply.result.is_err(), "a retry had an effect")?;
        }
        Ok(())
    }

    /// Commits and judges an entry, and returns its first reply.
    fn commit(&mut self, requests: Vec<Request>) -> Result<Reply, String> {
        let first = self.leader.ledger.len();
        let mut replies = self.leader.commit(self.leader.look_up(requests.clone(), self.now_ms), self.now_ms);
        if self.is_traced {
            let refusals: Vec<_> = replies.iter().filter_map(|it| it.result.as_ref().err()).collect();
            println!("  refusals: {refusals:?}");
        }
        self.check(&requests, &replies, first)?;
        if let Some(watch) = &mut self.watch {
            watch.check_version(&self.leader.history(), &replies[0])?;
        }
        Ok(replies.swap_remove(0))
    }

    fn check(&mut self, requests: &[Request], replies: &[Reply], first_record: usize) -> Checked {
        let records = &self.leader.ledger[first_record..];
        for record in records.iter().filter(|_| self.is_traced) {
            match record {
                Record::Movement(it) => println!(
                    "  {} {:?} {} {}/{}, {} on hand",
                    it.seq,
                    it.kind,
                    it.qty,
                    it.store,
                    it.item,
                    it.on_hand()
                ),
                Record::Order(it) => println!(
                    "  {} {:?}, order {} is {:?}",
                    it.seq,
                    it.kind,
                    it.order.uuid().as_u128(),
                    it.status
                ),
            }
        }
        self.judge.check(&self.leader.history(), requests, replies, records)?;
        if self.judge.traffic.day.discipline == Discipline::Orderly
            && let Some(notice) = self
                .leader
                .inventory
                .dead_letters(None, None, None, 100)
                .items
                .iter()
                .find(|it| !self.judge.is_of_unsettled_deposit(it.letter))
        {
            return Err(format!("an ordinary day raised a notice: {}", notice.reason));
        }
        Ok(())
    }

    /// Books some true counts as the entries of a nightly file, which leave no movement if they agree, and proposes the rest.
    fn deliver_with_files(&mut self, reports: Vec<Report>) -> Checked {
        let mut rest = Vec::new();
        for report in reports {
            let first = self.leader.ledger.len();
            let has_agreed = events::book_entry(&report).is_some_and(|(run, row, counted)| {
                self.leader.agree(run, (&row.store, &row.item), counted, UtcMillis(report.at_ms), self.now_ms)
            });
            if has_agreed {
                let shop = &mut self.judge.traffic.shop;
                shop.situations.note("agreeing book entry", true);
                shop.acknowledge(&report, Response::Booked { seq: first as u64, has_conflict: false })?;
            } else {
                rest.push(report);
            }
            // Holds may have expired in the entry.
            if has_agreed || self.leader.ledger.len() > first {
                self.check(&[], &[], first)?;
            }
        }
        if !rest.is_empty() {
            self.in_flight.push_back(self.propose(rest));
        }
        Ok(())
    }

    fn propose(&self, reports: Vec<Report>) -> Proposal {
        let requests = reports.iter().map(|it| events::request(&self.judge.traffic.shop, it));
        Proposal {
            requests: self.leader.look_up(requests.collect(), self.now_ms),
            reports,
            read_at: self.leader.ledger.len(),
        }
    }

    fn apply_proposal(&mut self) -> Checked {
        let Some(Proposal { reports, requests, read_at }) = self.in_flight.pop_front() else { return Ok(()) };
        let first = self.leader.ledger.len();
        let traffic = &mut self.judge.traffic;
        traffic.shop.situations.note("look-up overtaken", read_at < first);
        let mut stale = Vec::new();
        for (report, reply) in reports.into_iter().zip(self.leader.commit(requests, self.now_ms)) {
            let conflict =
                if let Ok(Outcome::Booked(booked)) = reply.result { booked.conflict } else { None };
            if self.is_traced {
                println!(
                    "{} {report:?}: seq {}, {:?}",
                    self.now_ms,
                    reply.seq,
                    reply.result.as_ref().map(|_| conflict)
                );
            }
            let response = match reply.result {
                Err(Refusal::StaleLookup) => {
                    stale.push(report);
                    continue;
                }
                Err(_) => {
                    traffic.send_again(report.id);
                    Response::Refused
                }
                Ok(_) => Response::Booked { seq: reply.seq.0, has_conflict: conflict.is_some() },
            };
            // The sender of an event stores a notice of its conflict.
            let is_quiet = reply.result.is_ok() && conflict.is_none();
            ensure(
                is_quiet || traffic.day.discipline != Discipline::Orderly,
                "an ordinary day had a conflict",
            )
            .and_then(|()| traffic.shop.acknowledge(&report, response))
            .map_err(|why| format!("{why}: {report:?}, {reply:?}"))?;
            self.judge.touched.extend(traffic.shop.documents_of(&report));
        }
        // The leader repeats a look-up that another entry has made stale.
        if !stale.is_empty() {
            self.in_flight.push_front(self.propose(stale));
        }
        self.check(&[], &[], first)
    }
}
