//! Plays the leader for one seed: it admits the generator's requests, adds look-ups, applies the entries and checks each.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_model::{
    ARCHIVE_VERSION, Admission, Applied, ArchiveLookup, Command, ConfigChange, Entry, Fetched, Inventory,
    LOWEST_SERVED_VERSION, MODEL_VERSION, Record, Reply, Request, Seq, Setting, VERSION_10, Verdict,
};

use super::archive::Archive;
use super::checks::{Checker, Failure, RefusedRequests, check_retry, ensure};
use super::generator::{Generator, attach_lookups, keyless};
use crate::leader::MIDNIGHT_MS;

/// The submissions of a seed between two changes of its mix of commands.
const PHASE_STEPS: usize = 24;

/// The rules under which a seed runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rules {
    pub version: u32,
    /// Whether the cluster is raised to the newest model version halfway through.
    pub is_raised: bool,
    /// The number of submissions after the opening.
    pub steps: usize,
}

impl Rules {
    pub const fn at(version: u32) -> Self {
        Self { version, is_raised: false, steps: 2 * PHASE_STEPS }
    }

    /// Half of the seeds run the newest version, a quarter version 10, and a quarter cross from that to the newest.
    /// Seven seeds in eight are short, which tries more openings and gives failures that are easy to read.
    pub const fn of_seed(seed: u64) -> Self {
        let long = Self::at(if seed % 4 < 2 { MODEL_VERSION } else { VERSION_10 });
        Self {
            is_raised: seed % 4 == 3,
            steps: if seed % 32 < 4 { long.steps } else { long.steps / 8 },
            ..long
        }
    }
}

pub struct Run {
    pub rules: Rules,
    /// Whether every request, reply and record is printed.
    pub is_traced: bool,
    pub state: Inventory,
    pub checker: Checker,
    /// Every entry with its replies. Applying the entries to a new state reproduces the run.
    pub log: Vec<(Entry, Vec<Reply>)>,
    generator: Generator,
    ledger: Vec<Record>,
    archive: Archive,
    archived: Fetched,
    /// A submission that others overtake after its ledger look-ups.
    delayed: Option<Vec<Request>>,
    /// A follower that has just loaded a snapshot.
    follower: Option<Inventory>,
    refused: RefusedRequests,
}

impl Run {
    pub fn new(seed: u64, rules: Rules) -> Self {
        Self {
            rules,
            is_traced: false,
            state: Inventory::new(),
            checker: Checker::default(),
            log: Vec::new(),
            generator: Generator::new(seed, &[]),
            ledger: Vec::new(),
            archive: Archive::default(),
            archived: Fetched::new(),
            delayed: None,
            follower: None,
            refused: RefusedRequests::default(),
        }
    }

    /// A run that continues a recorded history, as after an upgrade. `rules.version` is the version that the history is raised to.
    pub fn after(history: &[Entry], seed: u64, rules: Rules) -> Self {
        let mut run = Self::new(seed, rules);
        history.iter().for_each(|entry| _ = run.apply(entry));
        run.checker = Checker::after(run.state.ledger_start(), &run.ledger);
        run
    }

    /// Runs the whole seed, up to its first failure. A panic is a failure too.
    pub fn play(&mut self) -> Result<(), Failure> {
        catch_unwind(AssertUnwindSafe(|| self.play_phases())).unwrap_or_else(|panic| {
            let message =
                panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref().copied());
            Err(Failure::from_message("panic", message.unwrap_or_default()))
        })
    }

    fn play_phases(&mut self) -> Result<(), Failure> {
        self.open()?;
        let steps = self.rules.steps;
        for step in 1..=steps {
            self.step()?;
            if self.rules.is_raised && step == steps / 2 {
                self.raise(MODEL_VERSION)?;
            }
            if step % PHASE_STEPS == 0 {
                self.generator.change_mix();
            }
        }
        Ok(())
    }

    fn open(&mut self) -> Result<(), Failure> {
        let choices: [&[Setting]; 3] = [
            &[Setting::ExpiriesPerEntry],
            &[Setting::RecentHistoryBytes],
            &[Setting::KeyWindowMs, Setting::EndedWindowMs, Setting::EventWindowMs],
        ];
        let lowered = choices.into_iter().filter(|_| self.generator.chance(3)).flatten();
        let changes = lowered.map(|&setting| ConfigChange { setting, value: setting.range().0 }).collect();
        self.raise(self.rules.version)?;
        self.submit(vec![keyless(Command::Configure { changes })])?;
        let opening = self.generator.opening(&self.state.history(&self.archived));
        self.submit(opening)
    }

    fn raise(&mut self, to: u32) -> Result<(), Failure> {
        // An outdated archive look-up refuses the command.
        while self.state.model_version() < to {
            self.submit(vec![keyless(Command::RaiseModelVersion { to })])?;
        }
        Ok(())
    }

    /// Draws, applies and checks one submission.
    fn step(&mut self) -> Result<(), Failure> {
        if let Some(delayed) = self.delayed.take_if(|_| self.generator.chance(3)) {
            return self.submit(delayed);
        }
        let state = self.state.history(&self.archived);
        if self.delayed.is_none() && self.generator.chance(8) {
            self.delayed = Some(self.generator.submission(&state, &self.ledger));
        }
        let requests = self.generator.submission(&state, &self.ledger);
        self.submit(requests)?;
        self.retry_refused()
    }

    /// Sometimes sends a request that was refused earlier again, under its key.
    fn retry_refused(&mut self) -> Result<(), Failure> {
        let chosen = self.refused.choose(&mut self.generator.rng).filter(|_| self.generator.chance(8));
        let Some(mut request) = chosen else { return Ok(()) };
        attach_lookups(&mut request.command, &self.state.history(&self.archived), &self.ledger);
        self.submit(vec![request])
    }

    fn submit(&mut self, mut requests: Vec<Request>) -> Result<(), Failure> {
        while !requests.is_empty() {
            let lookup = self.archive_lookup(&requests);
            match Admission::new(&self.state, lookup.as_ref(), &[]).admit(&requests) {
                Verdict::Admit(count) => {
                    ensure(count > 0, "admission: an empty entry admits nothing", &requests)?;
                    let lookup = lookup.map(|lookup| keyless(Command::ArchiveLookup(lookup)));
                    self.commit(requests.drain(..count).chain(lookup).collect())?;
                }
                Verdict::Refuse(refusals) => {
                    for refused in requests.drain(..refusals.len()).zip(refusals) {
                        self.trace("not admitted", &[refused]);
                    }
                }
                other => unreachable!("the leader has no rule for {other:?}"),
            }
        }
        Ok(())
    }

    /// The archive's index lags behind the state, and a deposed leader's look-up is outdated. The first raise has no look-up.
    fn archive_lookup(&mut self, requests: &[Request]) -> Option<ArchiveLookup> {
        if self.state.model_version() < ARCHIVE_VERSION {
            return None;
        }
        if self.generator.rng.bool() {
            self.archive.index_up_to(self.archive.last());
        }
        let covered = if self.generator.chance(40) { Seq(0) } else { self.archive.indexed };
        Some(self.archive.look_up(&self.state, requests, covered))
    }

    fn commit(&mut self, requests: Vec<Request>) -> Result<(), Failure> {
        let rng = &mut self.generator.rng;
        let passed_ms = match rng.u8(..100) {
            0 => 40 * 86_400_000,
            1..3 => 61_000,
            3..30 => 1000 * rng.u64(1..8),
            _ => 0,
        };
        let utc_offset_ms =
            (self.log.is_empty() || rng.u8(..40) == 0).then(|| MIDNIGHT_MS + 1000 * rng.i64(-9..9));
        let entry = Entry { stamp: self.state.now().plus(passed_ms), utc_offset_ms, requests };
        self.trace("entry", &[(self.log.len(), entry.stamp, utc_offset_ms)]);
        self.trace("  request", &entry.requests);
        let covered = self.state.archive_bounds().covered;
        let unlogged = self.refuse_first_request(&entry)?;
        let applied = self.apply(&entry);
        if let Some(refused) = unlogged {
            let explanation = applied.explanations.first().filter(|(position, _)| *position == 0);
            let agrees =
                refused.replies[0] == applied.replies[0] && refused.explanations.first() == explanation;
            ensure(agrees, "unlogged: a refusal differs from that of its entry", &(&refused, &applied))?;
        }

        if let Some(Command::ArchiveLookup(lookup)) = entry.requests.last().map(|last| &last.command) {
            let is_accepted = applied.replies.last().is_some_and(|reply| reply.result.is_ok());
            ensure(is_accepted == (lookup.covered >= covered), "archive: a look-up is misjudged", lookup)?;
        }
        if let Some(mut follower) = self.follower.take() {
            let agrees = follower.apply_unasked(&entry).records == applied.records
                && follower.digest() == self.state.digest();
            ensure(agrees, "snapshot: a follower that loaded it diverges", &entry)?;
        }
        let mut loaded = self.checker.check(&self.state, &self.ledger, &entry, &applied)?;
        self.refused.check(&self.state, &entry, &applied)?;
        check_retry(&mut loaded, &entry, &applied, |copy, requests| self.with_lookups(copy, requests))?;
        self.follower = Some(loaded).filter(|loaded| loaded.digest() == self.state.digest());
        Ok(())
    }

    /// The refusal that a leader would give to the entry's first request without the entry, if any.
    fn refuse_first_request(&mut self, entry: &Entry) -> Result<Option<Applied>, Failure> {
        if entry.utc_offset_ms.is_some() || self.state.model_version() < LOWEST_SERVED_VERSION {
            return Ok(None);
        }
        let lookup = match entry.requests.last().map(|last| &last.command) {
            Some(Command::ArchiveLookup(lookup)) => Some(lookup),
            _ => None,
        };
        let (first, digest) = (&entry.requests[..1], self.state.digest());
        let refused = self.state.refuse_unlogged(first, lookup, entry.stamp);
        ensure(self.state.digest() == digest, "unlogged: a trial changes the state", &first)?;
        Ok(refused)
    }

    fn apply(&mut self, entry: &Entry) -> Applied {
        let applied = self.state.apply(entry);
        self.trace("  reply", &applied.replies);
        self.trace("  record", &applied.records);
        self.log.push((entry.clone(), applied.replies.clone()));
        self.ledger.extend_from_slice(&applied.records);
        for record in self.state.archived_after(self.archive.last()) {
            self.archived.extend(record.ids().map(|id| (id, Some(record.clone()))));
        }
        self.archive.append_from(&self.state);
        applied
    }

    fn with_lookups(&self, state: &Inventory, mut requests: Vec<Request>) -> Vec<Request> {
        for request in &mut requests {
            attach_lookups(&mut request.command, &self.state.history(&self.archived), &self.ledger);
        }
        let lookup = self.archive.look_up(state, &requests, self.archive.indexed);
        requests.push(keyless(Command::ArchiveLookup(lookup)));
        requests
    }

    fn trace(&self, label: &str, values: &[impl std::fmt::Debug]) {
        for value in values.iter().filter(|_| self.is_traced) {
            println!("{label} {value:?}");
        }
    }
}
