//! Plays the senders and the leader for one order of arrival. Its seed decides whether reports share entries, whether a look-up is
//! overtaken by an entry, whether reports are duplicated, and whether ended records are archived at once.

use std::collections::VecDeque;

use holdfast_model::{Command, OrderStatus, Outcome, Refusal, Reply, Request};

use super::books::Books;
use super::requests::{self, item_id, occurred_ms, store_id};
use super::story::{Act, Label, SHELVES, Story};
use crate::commands::keyless;
use crate::leader::{Leader, MIDNIGHT_MS, start_at};

/// An entry whose look-ups are done.
struct Proposal {
    reports: Vec<usize>,
    requests: Vec<Request>,
    /// The number of entries that had been applied by then.
    prepared_at: usize,
}

pub struct Network<'a> {
    /// The reports of each entry so far.
    pub entries: Vec<Vec<usize>>,
    story: &'a Story,
    leader: Leader,
    now_ms: i64,
    catalogs_put: usize,
    queue: VecDeque<usize>,
    refused: Vec<(usize, Refusal)>,
    notices: Vec<Command>,
}

impl<'a> Network<'a> {
    pub fn new(story: &'a Story, version: u32, seed: u64) -> Self {
        let (mut leader, mut commands) = (Leader::new(seed), start_at(version));
        let opening = story.opening.cast_unsigned();
        commands.extend(SHELVES.map(|(store, item)| Command::CreateSku {
            store: store_id(store),
            item: item_id(Label::Item(item)),
            opening,
        }));
        commands.extend(requests::of_catalog(story.catalogs[0].1));
        leader.commit_all(commands.into_iter().map(keyless).collect(), MIDNIGHT_MS);
        if leader.rng.u8(..3) == 0 {
            leader.archive_at_once();
        }
        let (entries, queue, refused, notices) = Default::default();
        Self { entries, story, leader, now_ms: MIDNIGHT_MS, catalogs_put: 1, queue, refused, notices }
    }

    pub fn deliver(&mut self, arrival: &[usize]) -> Result<Books, String> {
        let (prologue, permuted) = arrival.split_at(self.story.prologue);
        self.queue.extend(prologue);
        self.drain(1, false)?;
        self.queue.extend(permuted);
        let rng = &mut self.leader.rng;
        while rng.u8(..3) == 0 && !self.queue.is_empty() {
            let position = rng.usize(..self.queue.len());
            self.queue.insert(rng.usize(position..=self.queue.len()), self.queue[position]);
        }
        let (batch, is_pipelined) = ([1, 1, 3, 8][rng.usize(..4)], rng.u8(..3) == 0);
        self.drain(batch, is_pipelined)?;
        while !self.refused.is_empty() {
            let waiting = self.refused.len();
            self.queue.extend(self.refused.drain(..).map(|(report, _)| report));
            self.drain(1, false)?;
            if self.refused.len() == waiting {
                return Err(format!("never accepted: {:?}", self.refused));
            }
        }
        self.store_notices();
        self.leader.audit();
        Ok(Books::read(&self.leader.history(), self.story))
    }

    fn drain(&mut self, batch: usize, is_pipelined: bool) -> Result<(), String> {
        while !self.queue.is_empty() {
            let mut batches = Vec::new();
            for _ in 0..=usize::from(is_pipelined) {
                let size = self.leader.rng.usize(1..=batch).min(self.queue.len());
                batches.push(Vec::from_iter(self.queue.drain(..size)));
            }
            self.wait_for(batches.iter().flatten().copied().max().unwrap_or(0));
            for proposal in Vec::from_iter(batches.into_iter().map(|reports| self.propose(reports))) {
                self.apply(proposal)?;
            }
            if self.leader.rng.bool() {
                self.store_notices();
            }
        }
        Ok(())
    }

    /// Lets time pass until a report has occurred. The catalog changes on time, because a change takes effect when it is committed.
    fn wait_for(&mut self, report: usize) {
        while let Some(&(before, catalog)) =
            self.story.catalogs.get(self.catalogs_put).filter(|it| it.0 <= report)
        {
            (self.now_ms, self.catalogs_put) = (occurred_ms(before) - 100, self.catalogs_put + 1);
            self.commit_all(requests::of_catalog(catalog).into());
        }
        self.now_ms = self.now_ms.max(occurred_ms(report));
    }

    fn propose(&self, reports: Vec<usize>) -> Proposal {
        let commands = reports.iter().map(|&report| requests::of_act(report, &self.story.acts[report]));
        Proposal { requests: self.with_lookups(commands.collect()), reports, prepared_at: self.entries.len() }
    }

    fn with_lookups(&self, commands: Vec<Command>) -> Vec<Request> {
        self.leader.look_up(commands.into_iter().map(keyless).collect(), self.now_ms)
    }

    fn apply(&mut self, Proposal { reports, requests, prepared_at }: Proposal) -> Result<(), String> {
        let (is_fresh, mut repeated) = (prepared_at == self.entries.len(), Vec::new());
        self.entries.push(reports.clone());
        for (position, (report, reply)) in reports.into_iter().zip(self.commit(requests)).enumerate() {
            match (reply.result, self.story.acts[report].store()) {
                // A look-up that nothing has overtaken must be accepted, so the repeats end.
                (Err(Refusal::StaleLookup), _) if position > 0 || !is_fresh => repeated.push(report),
                (Err(refusal), Some(_)) => return Err(format!("event {report} is refused: {refusal:?}")),
                // A commit has nothing left to do once the payment and the last hand-over have overtaken it.
                (Err(Refusal::OrderConflict { state: OrderStatus::Fulfilled, .. }), _)
                    if matches!(self.story.acts[report], Act::Commit) => {}
                (Err(refusal), None) => self.refused.push((report, refusal)),
                (Ok(outcome), store) => {
                    if matches!(outcome, Outcome::Booked(booked) if booked.conflict.is_some()) {
                        self.notices.extend(store.map(|store| requests::notice(report, store)));
                    }
                    if self.leader.rng.bool() {
                        repeated.extend(self.refused.drain(..).map(|(report, _)| report));
                    }
                }
            }
        }
        repeated.into_iter().rev().for_each(|report| self.queue.push_front(report));
        Ok(())
    }

    fn store_notices(&mut self) {
        let notices = std::mem::take(&mut self.notices);
        if !notices.is_empty() {
            self.commit_all(notices);
        }
    }

    fn commit_all(&mut self, commands: Vec<Command>) {
        for reply in self.commit(self.with_lookups(commands)) {
            assert!(reply.result.is_ok(), "{reply:?}");
        }
    }

    fn commit(&mut self, requests: Vec<Request>) -> Vec<Reply> {
        self.now_ms += 1;
        self.leader.commit(requests, self.now_ms)
    }
}
