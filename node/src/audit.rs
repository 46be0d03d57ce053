//! Audits this node: reads its archive, replays its ledger and checks its state. `GET /audit` runs it on a blocking thread.
//!
//! The state is frozen last, when the replay has nearly caught up with it. A frozen state retains the old version of every page
//! that is written, so holding one for the whole replay could double the node's memory.

use holdfast_api::{Audit, AuditProgress, Digest, ErrorCode, Problem, Violation};
use holdfast_model::{self as model, CompactReplay, Frozen, Inventory, Record, Seq};
use holdfast_replica::Replica;
use tokio::sync::watch;

use crate::errors::{of_archive_error, of_ledger_error};

/// The number of ledger records that are read at once.
const STEP_RECORDS: u64 = 4096;

/// The number of rows that are looked up under one read lock of the state, which delays writes by some tens of microseconds.
const LOOKUPS_PER_LOCK: usize = 128;

/// How often the replay advances to the end of the ledger before the state is frozen. Each round replays the records that were
/// written during the previous one.
const CATCH_UP_ROUNDS: usize = 3;

/// The progress of an audit that has not started.
pub fn queued() -> AuditProgress {
    AuditProgress::new("QUEUED", 0, 0)
}

/// Audits `replica`, and reports to `progress`. Does blocking I/O.
///
/// # Errors
/// Fails if the ledger or the archive cannot be read, or once `progress` has no receiver.
pub fn run(replica: &Replica, progress: &watch::Sender<AuditProgress>) -> Result<Audit, Problem> {
    let mut auditor = Auditor { replica, progress, archive_records: 0 };
    auditor.scrub_archive()?;
    loop {
        let start = replica.ledger_start();
        let mut replay = CompactReplay::starting_at(start);
        let (found, frozen) = match auditor.replay_and_freeze(&mut replay) {
            Ok(frozen) => {
                auditor.report_replay("STATE", &replay, replay.last_seq())?;
                (frozen.audit_with_compact(&replay), frozen)
            }
            Err(Interruption::Violation(violation)) => {
                auditor.report_replay("STATE", &replay, replay.last_seq())?;
                let frozen = replica.read(Inventory::freeze);
                let mut found = frozen.audit();
                found.violations.push(violation);
                (found, frozen)
            }
            Err(Interruption::Trimmed) => continue,
            Err(Interruption::Failed(problem)) => return Err(problem),
        };
        return Ok(audit_body(found, &frozen));
    }
}

/// Why a replay did not reach the end of the ledger.
enum Interruption {
    Violation(model::Violation),
    /// A trim overtook the replay, which has to begin again at the ledger's new start.
    Trimmed,
    Failed(Problem),
}

struct Auditor<'a> {
    replica: &'a Replica,
    progress: &'a watch::Sender<AuditProgress>,
    archive_records: u64,
}

impl Auditor<'_> {
    fn scrub_archive(&mut self) -> Result<(), Problem> {
        let bounds = self.replica.read(Inventory::archive_bounds);
        let before = bounds.start.0.saturating_sub(1);
        self.archive_records = bounds.last.0.saturating_sub(before);
        let ledger_records = count(self.replica.ledger_start(), self.replica.applied_seq());
        let mut reached = Seq(before);
        while reached < bounds.last {
            self.report("ARCHIVE", reached.0 - before, self.archive_records + ledger_records)?;
            reached =
                self.replica.scrub_archive(reached, bounds.last).map_err(|error| of_archive_error(&error))?;
        }
        Ok(())
    }

    fn replay_and_freeze(&self, replay: &mut CompactReplay) -> Result<Frozen, Interruption> {
        for _ in 0..CATCH_UP_ROUNDS {
            self.replay_upto(replay, self.replica.applied_seq())?;
        }
        let frozen = self.replica.read(Inventory::freeze);
        self.replay_upto(replay, frozen.last_seq())?;
        Ok(frozen)
    }

    fn replay_upto(&self, replay: &mut CompactReplay, last: Seq) -> Result<(), Interruption> {
        while replay.last_seq() < last {
            self.report_replay("LEDGER", replay, last).map_err(Interruption::Failed)?;
            let after = replay.last_seq();
            let read = self.replica.movements(after, (last.0 - after.0).min(STEP_RECORDS) as usize);
            // Checked after the read, because a trim during it can leave a hole in the records.
            if self.replica.ledger_start() > after.next() {
                return Err(Interruption::Trimmed);
            }
            let records = read.map_err(|error| Interruption::Failed(of_ledger_error(&error)))?;
            // The ledger ends early. The audit reports how far the replay got.
            if records.is_empty() {
                break;
            }
            let mut parts = records.chunks(LOOKUPS_PER_LOCK);
            parts.try_for_each(|part| self.apply(replay, part)).map_err(Interruption::Violation)?;
        }
        Ok(())
    }

    fn apply(&self, replay: &mut CompactReplay, records: &[Record]) -> Result<(), model::Violation> {
        let slots: Vec<_> = self
            .replica
            .read(|inventory| records.iter().map(|record| inventory.row_slot_of(record)).collect());
        records.iter().zip(slots).try_for_each(|(record, slot)| replay.apply(record, slot))
    }

    fn report_replay(&self, phase: &str, replay: &CompactReplay, last: Seq) -> Result<(), Problem> {
        let upto = |seq| self.archive_records + count(replay.first_seq(), seq);
        self.report(phase, upto(replay.last_seq()), upto(last))
    }

    fn report(&self, phase: &str, done: u64, total: u64) -> Result<(), Problem> {
        let abandoned = |_| Problem::new(ErrorCode::Stopped, "the audit was abandoned");
        self.progress.send(AuditProgress::new(phase, done, total)).map_err(abandoned)
    }
}

/// The number of records in `first..=last`.
fn count(first: Seq, last: Seq) -> u64 {
    last.next().0.saturating_sub(first.0)
}

fn audit_body(found: model::Audit, frozen: &Frozen) -> Audit {
    let violation = |model::Violation { invariant, detail }| Violation { invariant, detail };
    Audit {
        seq: frozen.last_seq().0,
        rows: found.rows,
        holds: found.holds,
        orders: found.orders,
        movements: found.movements,
        digest: Digest::from(&frozen.digest()),
        violations: found.violations.into_iter().map(violation).collect(),
    }
}
