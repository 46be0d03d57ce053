//! `import --mode set`: applies a file's quantities as counts that occurred at one time.
//!
//! Every step sets an absolute value, so the run can be repeated, and its counts need neither event IDs nor idempotency keys. A
//! count cannot be negative: a negative quantity is a count of 0, followed a millisecond later by a sale of the rest, less what
//! the ledger shows as already booked.

use std::collections::HashMap;
use std::ops::Range;

use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::model::{Occurred, Outcome, Reply, UtcMillis};
use holdfast_sdk::{Client, Error};

use super::commands;
use super::current::CurrentRows;
use super::history::{self, Since};
use super::report::Tally;
use super::run::RunLabel;
use super::table::{FileRow, RowState};
use crate::output::failure::CliResult;
use crate::runs::{BATCH, SHRINK_FACTOR};

/// Applies the file.
pub async fn apply(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    as_of: UtcMillis,
    label: RunLabel,
    tally: &mut Tally,
) -> CliResult {
    let is_negative = |&position: &usize| {
        rows[position].on_hand < 0 || current.get(position).is_some_and(|row| row.state.on_hand < 0)
    };
    let negative = (0..rows.len()).filter(is_negative).collect();
    let history = history::read(client, rows, current, negative, as_of).await?;
    let run = SetRun { client, rows, current, history, as_of, label };
    let (mut start, mut size) = (0, BATCH);
    while start < rows.len() {
        let end = rows.len().min(start + size);
        match run.send_counts(start..end).await {
            Ok(replies) => {
                run.finish_rows(start, &replies, tally).await?;
                start = end;
            }
            Err(error) if size > 1 && is_overloaded(&error) => size = size.div_ceil(SHRINK_FACTOR),
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

/// Records what [`apply`] would do.
pub async fn preview(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    as_of: UtcMillis,
    tally: &mut Tally,
) -> CliResult {
    let history = history::read(client, rows, current, (0..rows.len()).collect(), as_of).await?;
    for (position, row) in rows.iter().enumerate() {
        let since = history.get(&position).copied().unwrap_or_default();
        if let Some(refusal) = since.refusal() {
            tally.refuse(position, &refusal);
            continue;
        }
        let before = current.get(position).map(|existing| existing.state);
        let base = before.unwrap_or_default();
        let on_hand = if since.is_superseded { base.on_hand } else { since.on_hand_after_count(row.on_hand) };
        tally.record(row, before, RowState { on_hand, ..row.over(base) });
    }
    Ok(())
}

fn is_overloaded(error: &Error) -> bool {
    error.problem().is_some_and(|problem| problem.code == ErrorCode::Overloaded)
}

/// The inputs of a run that changes the cluster.
struct SetRun<'a> {
    client: &'a Client,
    rows: &'a [FileRow],
    current: &'a CurrentRows,
    history: HashMap<usize, Since>,
    as_of: UtcMillis,
    label: RunLabel,
}

impl SetRun<'_> {
    /// Creates the missing rows among `positions` and counts all of them. Returns the reply to each count.
    async fn send_counts(&self, positions: Range<usize>) -> Result<Vec<Reply>, Error> {
        let rows = &self.rows[positions.clone()];
        let missing = positions.zip(rows).filter(|(position, _)| self.current.get(*position).is_none());
        let mut batch: Vec<_> = missing.map(|(_, row)| commands::create(&row.store, &row.item, 0)).collect();
        let creations = batch.len();
        batch.extend(rows.iter().map(|row| commands::count(row, self.as_of)));
        // A creation's reply adds nothing: either the row exists afterwards, or its count is refused too.
        Ok(self.client.batch_repeatable(&self.label.on(batch)).await?.split_off(creations))
    }

    /// Books the negative balances and settings of the rows from `start` whose counts were accepted, and records the results.
    async fn finish_rows(&self, start: usize, counts: &[Reply], tally: &mut Tally) -> CliResult {
        let occurred = Occurred::At(UtcMillis(self.as_of.0 + 1));
        let (mut batch, mut counted) = (Vec::new(), Vec::with_capacity(counts.len()));
        for (position, reply) in (start..).zip(counts) {
            let view = match &reply.result {
                Ok(Outcome::Row(view)) => view,
                Ok(_) => return Err(Error::Protocol("the reply to a count is not a row".to_owned()).into()),
                Err(refusal) => {
                    tally.refuse(position, refusal);
                    continue;
                }
            };
            let (row, state) = (&self.rows[position], RowState::from(view));
            // Working back from the correction keeps sales since the snapshot out of the reported change.
            let before = self.current.get(position).map(|existing| RowState {
                on_hand: state.on_hand - (view.counted - existing.counted),
                ..state
            });
            let (first, since) = (batch.len(), self.history.get(&position).copied().unwrap_or_default());
            if !since.is_superseded {
                let delta = row.on_hand.min(0).saturating_sub(since.negative_balance);
                batch.extend(commands::negative_balance(row, delta, occurred.clone()));
            }
            batch.extend(commands::settings(row, state));
            counted.push((position, before, state, first..batch.len()));
        }
        let replies = if batch.is_empty() {
            Vec::new()
        } else {
            self.client.batch_repeatable(&self.label.on(batch)).await?
        };
        for (position, before, state, range) in counted {
            match commands::state_after(state, &replies[range]) {
                Ok(after) => tally.record(&self.rows[position], before, after),
                Err(refusal) => tally.refuse(position, refusal),
            }
        }
        Ok(())
    }
}
