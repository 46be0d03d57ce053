//! Finds the *vacant* rows of a file: those whose creation was undone, but which stay because they have been used. The default mode
//! gives them their opening stock as if they were missing.

use std::collections::HashSet;

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_sdk::api::{ErrorCode, Record};
use holdfast_sdk::{Client, Error};

use crate::import::current::CurrentRows;
use crate::import::row::FileRow;
use crate::runs::{CONCURRENT_READS, HISTORY_PAGE_SIZE, OPENING_TIME, is_count, occurred};
use crate::undo::undone_by;

/// Returns the positions of the vacant rows.
pub async fn find(client: &Client, rows: &[FileRow], current: &CurrentRows) -> Result<HashSet<usize>, Error> {
    let candidates = rows.iter().enumerate().filter(|(position, row)| {
        current.get(*position).is_some_and(|it| it.may_be_vacant && (it.counted != 0 || row.on_hand < 0))
    });
    stream::iter(candidates)
        .map(|(position, row)| async move { Ok(is_vacant(client, row).await?.then_some(position)) })
        .buffer_unordered(CONCURRENT_READS)
        .try_filter_map(async |position| Ok(position))
        .try_collect()
        .await
}

/// Returns whether the row's last count that stands is the one with which an undo cleared its opening stock.
async fn is_vacant(client: &Client, row: &FileRow) -> Result<bool, Error> {
    let mut history = client.history_in_pages(&row.store, &row.item, HISTORY_PAGE_SIZE);
    let mut reversed = HashSet::new();
    loop {
        match history.try_next().await {
            Ok(Some(Record::Movement(it))) if is_count(&it) && !reversed.contains(&it.seq) => {
                return Ok(undone_by(&it).is_some() && occurred(&it) == Some(OPENING_TIME));
            }
            Ok(Some(Record::Movement(movement))) => reversed.extend(movement.reverses_seq),
            Err(error)
                if !matches!(error.code(), Some(ErrorCode::CursorCompacted | ErrorCode::UnknownItem)) =>
            {
                return Err(error);
            }
            _ => return Ok(false),
        }
    }
}
