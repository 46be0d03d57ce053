//! `import --mode set`: applies a file's quantities as counts that occurred at one time.
//!
//! Every step sets an absolute value, so the run can be repeated, and its counts need neither event IDs nor idempotency keys.

use std::collections::HashMap;
use std::ops::Range;

use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::model::{Outcome, Reply, UtcMillis};
use holdfast_sdk::{Client, Error};

use super::agreeing;
use super::history::{self, Since};
use crate::import::commands;
use crate::import::current::CurrentRows;
use crate::import::report::Tally;
use crate::import::row::{FileRow, RowState};
use crate::import::run::RunLabel;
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
    // The last row goes last, because the next import takes it for the sign that this one has finished.
    let last = rows.iter().rposition(|row| row.has_quantity).unwrap_or(0);
    for positions in [0..last, last..rows.len()] {
        let differing = run.record_agreeing(positions, tally).await?;
        run.count(&differing, tally).await?;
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
    for (position, row) in rows.iter().enumerate().filter(|(_, row)| row.has_quantity) {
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
    /// The quantity of a row's count.
    fn counted(&self, position: usize) -> i64 {
        let on_hand = self.rows[position].on_hand;
        // The ledger may have a sale by which an early release imported a negative balance, after the count's time.
        let booked = self.history.get(&position).map_or(0, |since| since.negative_balance);
        on_hand.saturating_sub(booked)
    }

    /// Records those of the rows that agree with the records, and returns the positions of the others.
    async fn record_agreeing(&self, positions: Range<usize>, tally: &mut Tally) -> Result<Vec<usize>, Error> {
        let has_quantity = |position: &usize| self.rows[*position].has_quantity;
        if !self.label.book_entry {
            return Ok(positions.filter(has_quantity).collect());
        }
        // A change of settings writes a movement anyway, an exported row has a time of its own, and an agreement has no lots.
        let is_plain = |&position: &usize| {
            let row = &self.rows[position];
            row.has_quantity
                && row.exported().is_none()
                && row.lots().is_empty()
                && self.counted(position) == row.on_hand
                && self
                    .current
                    .get(position)
                    .is_some_and(|it| row.over(it.state).settings == it.state.settings)
        };
        let mut has_agreed = vec![false; positions.len()];
        let on_agreed = |position: usize| {
            has_agreed[position - positions.start] = true;
            if let Some(existing) = self.current.get(position) {
                tally.record(&self.rows[position], Some(existing.state), existing.state);
            }
        };
        agreeing::record(
            self.client,
            (self.label.id, self.as_of),
            self.rows,
            positions.clone().filter(is_plain),
            on_agreed,
        )
        .await?;
        Ok(positions
            .zip(has_agreed)
            .filter(|&(_, has_agreed)| !has_agreed)
            .map(|(position, _)| position)
            .filter(has_quantity)
            .collect())
    }

    async fn count(&self, mut positions: &[usize], tally: &mut Tally) -> CliResult {
        let mut size = BATCH;
        while let Some(batch) = positions.chunks(size).next() {
            match self.send_counts(batch).await {
                Ok(replies) => {
                    self.finish_rows(batch, &replies, tally).await?;
                    positions = &positions[batch.len()..];
                }
                Err(error) if size > 1 && is_overloaded(&error) => size = size.div_ceil(SHRINK_FACTOR),
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }

    /// Creates the missing rows among `positions` and counts all of them. Returns the reply to each count.
    async fn send_counts(&self, positions: &[usize]) -> Result<Vec<Reply>, Error> {
        let missing = positions.iter().filter(|&&position| self.current.get(position).is_none());
        let missing = missing.map(|&position| &self.rows[position]);
        let mut batch: Vec<_> = missing.map(|row| commands::create(&row.store, &row.item, 0)).collect();
        let creations = batch.len();
        batch.extend(
            positions
                .iter()
                .map(|&position| commands::count(&self.rows[position], self.counted(position), self.as_of)),
        );
        // A creation's reply adds nothing: either the row exists afterwards, or its count is refused too.
        Ok(self.client.batch_repeatable(&self.label.on(batch)).await?.split_off(creations))
    }

    /// Writes the settings of the rows whose counts were accepted, and records the results.
    async fn finish_rows(&self, positions: &[usize], counts: &[Reply], tally: &mut Tally) -> CliResult {
        let (mut batch, mut counted) = (Vec::new(), Vec::with_capacity(counts.len()));
        for (&position, reply) in positions.iter().zip(counts) {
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
            let first = batch.len();
            batch.extend(commands::settings(row, state, self.label));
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
