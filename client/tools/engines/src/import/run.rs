//! Chooses an import's run, and labels its commands with it.
//!
//! The client keeps no state, so the ID is derived from the file's rows and a *generation*, which numbers the runs of those rows. An
//! import continues the latest generation if it only repeats or completes it, and otherwise starts the next.

use futures_util::TryStreamExt;
use holdfast_files::columns::StatedSettings;
use holdfast_sdk::api::{BatchCommand, ErrorCode, Record, time};
use holdfast_sdk::model::{RunId, UtcMillis};
use holdfast_sdk::{Client, Error};
use sha2::{Digest, Sha256};

use super::catalog::CatalogTable;
use super::row::FileRow;
use crate::runs::changes;
use crate::{clock, runs};

/// How long after its start an unfinished run is continued under another `--as-of`. The next night's import is a run of its own, even
/// if the file is the same.
const RESUME_WINDOW_MS: i64 = 12 * 3600 * 1000;

/// What an import's commands say about their run.
#[derive(Clone, Copy)]
pub struct RunLabel {
    pub id: RunId,
    pub book_entry: bool,
}

impl RunLabel {
    pub fn on(self, batch: impl IntoIterator<Item = BatchCommand>) -> Vec<BatchCommand> {
        let label = |BatchCommand { command, idempotency_key }| BatchCommand {
            command: command.with_tagged(|it| {
                (it.run, it.book_entry) = (Some(self.id), it.book_entry || self.book_entry);
            }),
            idempotency_key,
        };
        batch.into_iter().map(label).collect()
    }
}

/// The counts of `--mode set`.
pub struct Counts<'a> {
    pub as_of: UtcMillis,
    /// The row that is counted last.
    pub last_row: &'a FileRow,
}

/// Returns the run of an import of `rows` and `entries`, and whether it has movements already.
pub async fn choose(
    client: &Client,
    rows: &[FileRow],
    entries: &CatalogTable,
    counts: Option<Counts<'_>>,
) -> Result<(RunId, bool), Error> {
    if !rows.iter().any(|row| row.has_quantity) {
        return Ok((RunId::from_uuid(uuid::Uuid::now_v7()), false));
    }
    let mut content = Sha256::new_with_prefix(if counts.is_some() { "set\n" } else { "create\n" });
    for row in rows {
        for part in [row.store.as_str(), "\n", row.item.as_str(), "\n"] {
            content.update(part);
        }
        content.update(row.on_hand.to_le_bytes());
        if let Some(units) = row.off_sale().filter(|units| units.total() > 0) {
            content.update(format!("{:?}", [units.promised, units.unfit, units.other]));
        }
        for (lot, qty) in row.lots() {
            content.update(format!("{lot}={qty}\n"));
        }
        if !row.has_quantity || row.settings() != StatedSettings::default() {
            let StatedSettings { safety_stock, backorder_limit, low_stock_at, retired } = row.settings();
            content.update(format!(
                "{:?}",
                (row.has_quantity, safety_stock, backorder_limit, low_stock_at, retired)
            ));
        }
    }
    for digest in entries.entries.iter().flat_map(|(_, entry)| entry.digests()) {
        content.update(digest.to_le_bytes());
    }
    let id = |generation: u64| runs::id_from(content.clone().chain_update(generation.to_le_bytes()));
    let is_used = async |generation| {
        Ok(runs::extent(client, id(generation)).await?.is_some()
            || !client.agreements_of_run(id(generation)).await?.is_empty()
            || changes::exist(client, id(generation)).await?)
    };
    let unused = first_unused(is_used).await?;
    if let Some(latest) = unused.checked_sub(1).map(id)
        && !changes::exist(client, runs::undo_id(latest)).await?
    {
        match is_continued(client, latest, rows, counts).await {
            Ok(true) => return Ok((latest, true)),
            Ok(false) => {}
            // A run that this caller cannot read is one that it cannot undo either.
            Err(error) if matches!(error.code(), Some(ErrorCode::CursorCompacted | ErrorCode::Forbidden)) => {
            }
            Err(error) => return Err(error),
        }
    }
    Ok((id(unused), false))
}

/// Finds an unused generation that is 0 or follows a used one, by exponential search.
async fn first_unused(is_used: impl AsyncFn(u64) -> Result<bool, Error>) -> Result<u64, Error> {
    let (mut low, mut unused) = (0, 0);
    while is_used(unused).await? {
        (low, unused) = (unused + 1, 2 * unused + 1);
    }
    while low < unused {
        let middle = u64::midpoint(low, unused);
        if is_used(middle).await? {
            low = middle + 1;
        } else {
            unused = middle;
        }
    }
    Ok(unused)
}

async fn is_continued(
    client: &Client,
    run: RunId,
    rows: &[FileRow],
    counts: Option<Counts<'_>>,
) -> Result<bool, Error> {
    let Some(first_row) = rows.iter().find(|row| row.has_quantity) else { return Ok(false) };
    let agreed = client.agreements_of_run(run).await?;
    if agreed.iter().any(|it| it.withdrawn_rows > 0)
        || runs::extent(client, runs::undo_id(run)).await?.is_some()
    {
        return Ok(false);
    }
    let first_seq = runs::extent(client, run).await?.map(|extent| *extent.start());
    // It was interrupted while it wrote the catalog.
    if first_seq.is_none() && agreed.is_empty() {
        return Ok(true);
    }
    let mut started = agreed.iter().map(|it| it.recorded_at.get()).min();
    if let Some(first_seq) = first_seq {
        let first =
            client.movements(first_seq.saturating_sub(1), Some(&first_row.store), None).try_next().await?;
        if let (None, Some(Record::Movement(first))) = (started, first) {
            started = time::parse(&first.at);
        }
    }
    let Some(Counts { as_of, last_row }) = counts else { return Ok(first_seq.is_some()) };
    let counted_at = async |row: &FileRow| {
        let of_row = client.agreements_of_store(&row.store, Some(&row.item)).await?;
        let agreed_at = of_row.iter().rfind(|it| it.run_id == run).map(|it| it.occurred_at.get());
        let Some(first_seq) = first_seq.filter(|_| agreed_at.is_none()) else { return Ok(agreed_at) };
        let history = runs::history_from(client, (&row.store, &row.item), first_seq).await?;
        let count = history.iter().find(|it| runs::is_count(it) && runs::run_of(it) == Some(run));
        Ok::<_, Error>(count.and_then(runs::occurred))
    };
    if let Some(time) = counted_at(last_row).await? {
        return Ok(time == last_row.time(as_of));
    }
    Ok(started.is_some_and(|at| clock::now().0 - at.0 < RESUME_WINDOW_MS)
        || counted_at(first_row).await? == Some(first_row.time(as_of)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_search_finds_the_generation_after_the_latest() {
        for used in 0..70 {
            assert_eq!(first_unused(async |generation| Ok(generation < used)).await.unwrap(), used);
        }
    }
}
