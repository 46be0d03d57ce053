//! Applies the rows for which a file states no quantity: all in a file of settings, and those of an export whose stock was not edited.

use holdfast_sdk::Client;

use crate::import::commands;
use crate::import::current::CurrentRows;
use crate::import::report::Tally;
use crate::import::row::{FileRow, RowState};
use crate::import::run::RunLabel;
use crate::output::failure::CliResult;
use crate::runs::BATCH;

/// Writes the settings that differ, or only records them without a `label`. A missing row is created at 0.
pub async fn apply(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    label: Option<RunLabel>,
    tally: &mut Tally,
) -> CliResult {
    let mut differing = Vec::new();
    for (position, row) in rows.iter().enumerate().filter(|(_, row)| !row.has_quantity) {
        let before = current.get(position).map(|existing| existing.state);
        let after = row.over(before.unwrap_or_default());
        match before {
            None if after == RowState::default() && row.export_point().is_some() => tally.record_removed(row),
            None if after == RowState::default() => {}
            _ if label.is_none() || before == Some(after) => tally.record(row, before, after),
            _ => differing.push((position, before)),
        }
    }
    let Some(label) = label else { return Ok(()) };
    for part in differing.chunks(BATCH) {
        let (mut batch, mut ranges) = (Vec::new(), Vec::new());
        for &(position, before) in part {
            let row = &rows[position];
            batch.extend(before.is_none().then(|| commands::create(&row.store, &row.item, 0)));
            let first = batch.len();
            batch.extend(commands::settings(row, before.unwrap_or_default(), label));
            ranges.push(first..batch.len());
        }
        let replies = client.batch_repeatable(&label.on(batch)).await?;
        for (&(position, before), range) in part.iter().zip(ranges) {
            match commands::state_after(before.unwrap_or_default(), &replies[range]) {
                // A sale since the snapshot is no change of this import.
                Ok(after) => tally.record(
                    &rows[position],
                    before.map(|it| RowState { on_hand: after.on_hand, ..it }),
                    after,
                ),
                Err(refusal) => tally.refuse(position, refusal),
            }
        }
    }
    Ok(())
}
