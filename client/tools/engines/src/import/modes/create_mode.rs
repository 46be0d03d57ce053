//! The default mode of `import`: creates the missing rows and leaves the others unchanged.

use std::collections::HashSet;

use holdfast_files::message::codes;
use holdfast_sdk::Client;
use holdfast_sdk::model::Refusal;

use crate::import::blocks::BlockPlan;
use crate::import::commands;
use crate::import::current::CurrentRows;
use crate::import::report::Tally;
use crate::import::row::{FileRow, RowState};
use crate::import::run::RunLabel;
use crate::output::failure::CliResult;
use crate::runs::BATCH;

/// Creates the missing rows. A row's policy, lots, blocks, negative balance and retired flag are in the same log entry as its creation, so an
/// interrupted import leaves no row half done, and a rerun may skip every row that exists.
pub async fn apply(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    (vacant, blocks): (&HashSet<usize>, &BlockPlan),
    label: RunLabel,
    tally: &mut Tally,
) -> CliResult {
    for start in (0..rows.len()).step_by(BATCH) {
        let (mut batch, mut sent) = (Vec::with_capacity(BATCH), Vec::with_capacity(BATCH));
        for (position, row) in rows.iter().enumerate().skip(start).take(BATCH) {
            let first = batch.len();
            match current.get(position) {
                Some(existing) if vacant.contains(&position) => {
                    batch.push(commands::opening(row));
                    batch.extend(commands::settings(row, existing.state, label));
                }
                Some(existing) => {
                    tally.record(row, Some(existing.state), existing.state);
                    continue;
                }
                None => {
                    batch.push(commands::create(&row.store, &row.item, row.on_hand.max(0).unsigned_abs()));
                    batch.extend((row.on_hand < 0 || !row.lots().is_empty()).then(|| commands::opening(row)));
                    batch.extend(commands::settings(row, RowState::default(), label));
                }
            }
            batch.extend(blocks.rows.get(&position).into_iter().flatten().cloned());
            sent.push((position, first..batch.len()));
        }
        if batch.is_empty() {
            continue;
        }
        let replies = client.batch(label.on(batch)).await?;
        for (position, range) in sent {
            let (row, replies) = (&rows[position], &replies[range]);
            match commands::state_after(RowState::default(), replies) {
                Ok(after) => tally.record(row, current.get(position).map(|it| it.state), after),
                // The row has been created since the snapshot.
                Err(Refusal::SkuExists { .. }) => {
                    let state = RowState::from(&client.row(&row.store, &row.item).await?);
                    if replies.len() == 1 || state == row.over(state) {
                        tally.record(row, Some(state), state);
                    } else {
                        tally.reject(position, codes::created_concurrently());
                    }
                }
                Err(refusal) => tally.refuse(position, refusal),
            }
        }
    }
    Ok(())
}

/// Records what [`apply`] would do.
pub fn preview(rows: &[FileRow], current: &CurrentRows, vacant: &HashSet<usize>, tally: &mut Tally) {
    for (position, row) in rows.iter().enumerate() {
        let before = current.get(position).map(|existing| existing.state);
        let after = before.filter(|_| !vacant.contains(&position)).unwrap_or_else(|| {
            let base = before.unwrap_or_default();
            RowState { on_hand: base.on_hand.saturating_add(row.on_hand), ..row.over(base) }
        });
        tally.record(row, before, after);
    }
}
