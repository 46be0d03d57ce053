//! Sends the steps of an undo in batches, and replaces each row's predicted result with the real one.

use std::time::{Duration, Instant};

use holdfast_sdk::api::{BatchCommand, ErrorCode, Movement, Problem};
use holdfast_sdk::model::{
    Command, CommandOptions, Fact, FactKind, Irreversible, MAX_TOTAL, NEGATIVE_BALANCE, Occurred, Outcome,
    Quantity, Reason, Reference, Refusal, Reply, Reverse, RunId, Seq,
};
use holdfast_sdk::{Client, Error};
use sha2::{Digest, Sha256};

use super::plan::{RowOutcome, RowUndo, Step};
use crate::output::row_name::RowId;
use crate::runs::{BATCH, SHRINK_FACTOR, blocks, opening_count, run_of, undo_id};

/// Precedes the run's ID in the reason of an undo's movements. The cluster recognises a retried reversal by its reason.
const REASON_PREFIX: &str = "undo of ";

/// The reference of a [`Step::Restate`] or a last [`Step::Correct`], by which later undos recognise it.
const RESTATEMENT: &str = "restated after a merge";

/// How long a batch should take. The cost of a withdrawal depends on its row's history, so batches start small, and double or halve
/// to stay far below a request's timeout.
const TARGET_BATCH_TIME: Duration = Duration::from_millis(500);

/// Slow responses shrink batches no further than this, because they may come from the network and not from the look-ups.
const MIN_BATCH: usize = 25;

/// The run that a movement undoes.
pub fn undone_by(movement: &Movement) -> Option<RunId> {
    let run = movement.reason.as_ref()?.strip_prefix(REASON_PREFIX)?.parse().ok()?;
    (run_of(movement) == Some(undo_id(run))).then_some(run)
}

/// The run whose undo has restated a row with this movement.
pub fn restated_run(movement: &Movement) -> Option<RunId> {
    undone_by(movement).filter(|_| movement.reference.as_deref() == Some(RESTATEMENT))
}

/// Whether a [`Step::Correct`] has booked this movement.
pub fn is_correction(movement: &Movement) -> bool {
    movement.kind == "ADJUSTED" && undone_by(movement).is_some()
}

/// The writing side of one undo.
pub struct Sender<'a> {
    client: &'a Client,
    undo_id: RunId,
    reason: Reason,
    batch_size: usize,
    has_written: bool,
}

impl<'a> Sender<'a> {
    pub fn new(client: &'a Client, run: RunId) -> Self {
        let reason = Reason::new(format!("{REASON_PREFIX}{run}")).expect("an ID is short and printable");
        Self { client, undo_id: undo_id(run), reason, batch_size: BATCH / SHRINK_FACTOR, has_written: false }
    }

    pub fn has_written(&self) -> bool {
        self.has_written
    }

    /// Sends every row's first step, then every second one, and so on. The leader looks a whole batch up before it applies any of
    /// it, so two steps of one row cannot share a batch.
    pub async fn send(&mut self, rows: &mut [RowUndo]) -> Result<(), Error> {
        let mut due = Vec::from_iter(rows.iter_mut().filter(|row| !row.steps.is_empty()));
        for row in &mut due {
            row.after = Some(row.before);
        }
        while !due.is_empty() {
            let commands = Vec::from_iter(due.iter().map(|row| self.command(&row.row, row.steps[0])));
            for (row, reply) in due.iter_mut().zip(self.send_all(&commands).await?) {
                record_reply(row, reply);
            }
            due.retain(|row| !row.steps.is_empty());
        }
        Ok(())
    }

    async fn send_all(&mut self, commands: &[BatchCommand]) -> Result<Vec<Reply>, Error> {
        let mut replies = Vec::with_capacity(commands.len());
        while let Some(batch) = commands[replies.len()..].chunks(self.batch_size).next() {
            let started = Instant::now();
            match self.client.batch_repeatable(batch).await {
                Ok(more) => {
                    self.has_written = true;
                    replies.extend(more);
                    self.batch_size = if started.elapsed() > TARGET_BATCH_TIME {
                        batch.len().div_ceil(2).max(self.batch_size.min(MIN_BATCH))
                    } else {
                        self.batch_size.max(2 * batch.len()).min(BATCH)
                    };
                }
                Err(error)
                    if batch.len() > 1
                        && error.problem().is_some_and(|it| it.code == ErrorCode::Overloaded) =>
                {
                    self.batch_size = batch.len().div_ceil(SHRINK_FACTOR);
                }
                Err(error) => return Err(error),
            }
        }
        Ok(replies)
    }

    /// Only deductions and corrections are not safe to repeat, and take an idempotency key.
    fn command(&self, (store, item): &RowId, step: Step) -> BatchCommand {
        let mut options = CommandOptions::default();
        options.tagged.run = Some(self.undo_id);
        options.withdraw_count = matches!(step, Step::Withdraw(_));
        options.tagged.book_entry = matches!(step, Step::ClearOpening | Step::Restate { .. });
        let mut idempotency_key = None;
        let command = match step {
            Step::Withdraw(seq) | Step::Reverse(seq) => Reverse::command(Seq(seq), self.reason.clone()),
            Step::ClearOpening => {
                let mut count = opening_count(store, item, 0);
                count.reason = Some(self.reason.clone());
                count.into_command()
            }
            Step::Deduct { units, at } => {
                let hash = Sha256::digest(format!("{}\n{store}\n{item}\n{units}", self.undo_id));
                idempotency_key = Some(format!("undo-{:x}", base16ct::HexDisplay(&hash)));
                let qty = Quantity::new(units.min(MAX_TOTAL)).expect("a deduction is positive");
                let mut sale = Fact::new(store.clone(), item.clone(), FactKind::Sale(qty), Occurred::At(at));
                sale.reason = Reason::new(NEGATIVE_BALANCE).ok();
                sale.into_command()
            }
            Step::Correct { delta, at, is_last } => {
                let hash = Sha256::digest(format!("{}\n{store}\n{item}\n{delta}\n{}", self.undo_id, at.0));
                idempotency_key = Some(format!("undo-{:x}", base16ct::HexDisplay(&hash)));
                let reason = self.reason.clone();
                let reference = Reference::new(RESTATEMENT).ok().filter(|_| is_last);
                options.occurred_at = Some(at);
                Command::Adjust {
                    store: store.clone(),
                    item: item.clone(),
                    delta,
                    reason,
                    reference,
                    expected_version: None,
                }
            }
            Step::Restate { counted, at } => {
                let kind = FactKind::Count { counted, as_of_seq: None };
                let mut count = Fact::new(store.clone(), item.clone(), kind, Occurred::At(at));
                count.reason = Some(self.reason.clone());
                count.reference = Reference::new(RESTATEMENT).ok();
                count.into_command()
            }
            Step::Release { hold, kind } => blocks::release(hold, kind),
            Step::ReleaseLot(hold) => Command::Unblock {
                hold,
                lines: None,
                write_off: false,
                reason: Some(self.reason.clone()),
                reference: None,
            },
            Step::Block { hold, units, kind } => {
                blocks::block(hold, &(store.clone(), item.clone()), units, kind)
                    .expect("a released block had units")
            }
            Step::Remove => Command::RetireSku { store: store.clone(), item: item.clone(), remove: true },
        };
        BatchCommand { command: command.with_options(options), idempotency_key }
    }
}

/// Takes a row's first step off its list, or all of them if the undo cannot go on there.
fn record_reply(row: &mut RowUndo, reply: Reply) {
    match (row.steps.remove(0), reply.result) {
        (_, Ok(Outcome::Row(view))) => row.after = Some(view.on_hand()),
        (Step::Remove, Ok(_) | Err(Refusal::UnknownItem { .. })) => row.after = None,
        (_, Ok(_) | Err(Refusal::AlreadyReversed | Refusal::NotEmpty { .. })) => {}
        (_, Err(refusal)) => {
            row.steps.clear();
            row.outcome = match refusal {
                Refusal::NotReversible { cause: Irreversible::Count } => RowOutcome::CountedSince,
                Refusal::NotReversible { cause: Irreversible::RowRemoved } | Refusal::UnknownItem { .. } => {
                    row.after = None;
                    RowOutcome::RemovedSince
                }
                _ => {
                    let problem = Problem::from(&refusal);
                    RowOutcome::Refused(format!("{}: {}", problem.code.as_str(), problem.detail))
                }
            };
        }
    }
}
