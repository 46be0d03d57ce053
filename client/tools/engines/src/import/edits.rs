//! Compares the lines that apply only in part, those of an edited export or of a file of settings, with the cluster's rows.

use std::collections::HashSet;

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_files::columns::{Exported, KnownItems};
use holdfast_files::message::{Message, codes};
use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::{ItemId, RunId, UtcMillis};
use holdfast_sdk::{Client, Error};

use super::catalog::CatalogTable;
use super::current::CurrentRows;
use super::modes::history;
use super::report::Refused;
use super::row::{FileRow, RowState};
use crate::runs::{self, CONCURRENT_READS};

/// The most unedited rows whose history is read for a warning. After a stocktake, every row would qualify.
const MAX_EXAMINED_ROWS: usize = 1000;

/// The rows that have another item's baseline, and the settings of unknown items.
pub fn unusable(
    rows: &[FileRow],
    current: &CurrentRows,
    known: &KnownItems,
    entries: &CatalogTable,
) -> Vec<Refused> {
    let fault = |(position, row): (usize, &FileRow)| {
        let is_listed = || known.contains(&row.item) || entries.contains(&row.item);
        let has_settings = || row.over(RowState::default()) != RowState::default();
        let reason = match current.get(position) {
            Some(_) if row.exported() == Some(Exported::OtherItem) => codes::foreign_baseline(),
            None if !row.has_quantity && has_settings() && !is_listed() => codes::no_row(&row.item),
            _ => return None,
        };
        Some(Refused { position, reason: reason.into() })
    };
    rows.iter().enumerate().filter_map(fault).collect()
}

/// Warns of the exported rows whose stock will not be what their cells say.
pub async fn warnings(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    as_of: UtcMillis,
) -> Result<Vec<Message>, Error> {
    let exported =
        Vec::from_iter((0..rows.len()).filter(|&position| rows[position].export_point().is_some()));
    let history = history::read(client, rows, current, exported.clone(), as_of).await?;
    let select = |selects: fn(&history::Since) -> bool| {
        let mut found = exported.iter().filter(|position| history.get(position).is_some_and(selects));
        found.next().map(|&first| (1 + found.count(), &rows[first]))
    };
    let mut warnings = Vec::new();
    if let Some((count, row)) = select(|since| since.is_superseded) {
        warnings.push(codes::edited_rows_counted(count, &row.item));
    }
    if let Some((count, row)) = select(|since| since.net_change != 0) {
        warnings.push(codes::edited_rows_moved(count, &row.item, rfc3339(row.time(as_of))));
    }
    let is_corrected = |&position: &usize| match (rows[position].exported(), current.get(position)) {
        (Some(Exported::At { counted, .. }), Some(row)) => {
            !rows[position].has_quantity && counted != row.counted
        }
        _ => false,
    };
    let earlier: Vec<_> = stream::iter(exported.into_iter().filter(is_corrected).take(MAX_EXAMINED_ROWS))
        .map(|position| earlier_edit(client, &rows[position]))
        .buffered(CONCURRENT_READS)
        .try_filter_map(async |found| Ok(found))
        .try_collect()
        .await?;
    warnings.extend(earlier.first().map(|(item, run)| codes::earlier_edit_stays(earlier.len(), item, run)));
    Ok(warnings)
}

/// Finds the run that has applied an edit of the same export to a row, if that is still the row's latest count.
async fn earlier_edit<'a>(client: &Client, row: &'a FileRow) -> Result<Option<(&'a ItemId, RunId)>, Error> {
    let Some(point) = row.export_point() else { return Ok(None) };
    let history = match runs::history_from(client, (&row.store, &row.item), point.seq.0 + 1).await {
        Err(error) if error.code() == Some(ErrorCode::CursorCompacted) => return Ok(None),
        history => history?,
    };
    let reversed: HashSet<u64> = history.iter().filter_map(|movement| movement.reverses_seq).collect();
    let latest =
        history.iter().find(|it| runs::is_count(it) && !it.superseded && !reversed.contains(&it.seq));
    Ok(latest
        .filter(|count| runs::occurred(count) == Some(point.at))
        .and_then(runs::run_of)
        .map(|run| (&row.item, run)))
}
