//! Records the rows of `import --mode set` that agree with the cluster's records, which needs no movement.

use std::collections::{BTreeMap, HashSet};

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_sdk::api::{BookEntries, BookEntry, ErrorCode};
use holdfast_sdk::model::{RunId, StoreId, UtcMillis};
use holdfast_sdk::{Client, Error};

use crate::import::row::FileRow;

/// The rows of one request. A checkout then waits under a millisecond for the node's lock.
const REQUEST_ROWS: usize = 2000;

/// Lets the next request be parsed while one is committed.
const REQUESTS_IN_FLIGHT: usize = 2;

/// Offers the rows at `positions`, and calls `on_agreed` for those that the cluster has recorded.
pub async fn record(
    client: &Client,
    (run, as_of): (RunId, UtcMillis),
    rows: &[FileRow],
    positions: impl Iterator<Item = usize>,
    mut on_agreed: impl FnMut(usize),
) -> Result<(), Error> {
    let mut by_store = BTreeMap::<&StoreId, Vec<u32>>::new();
    for position in positions {
        by_store.entry(&rows[position].store).or_default().push(position as u32);
    }
    let requests =
        by_store.iter().flat_map(|(&store, all)| all.chunks(REQUEST_ROWS).map(move |part| (store, part)));
    let mut responses = stream::iter(requests)
        .map(|(store, part)| async move {
            let entry = |row: &FileRow| {
                let mut entry = BookEntry::new(row.item.clone(), row.on_hand.max(0).unsigned_abs());
                entry.deficit = row.on_hand.min(0).unsigned_abs();
                entry
            };
            let entries = part.iter().map(|&position| entry(&rows[position as usize])).collect();
            match client.record_agreement(run, &BookEntries::new(store.clone(), as_of.into(), entries)).await
            {
                Ok(result) => Ok((part, result.skipped_item_ids)),
                // The rows' histories are too long for one request, or the key lacks the store. Their counts deal with both.
                Err(error) if matches!(error.code(), Some(ErrorCode::Overloaded | ErrorCode::Forbidden)) => {
                    Ok((&part[..0], Vec::new()))
                }
                Err(error) => Err(error),
            }
        })
        .buffered(REQUESTS_IN_FLIGHT);
    while let Some((part, skipped)) = responses.try_next().await? {
        let skipped = HashSet::<_>::from_iter(skipped);
        let positions = part.iter().map(|&position| position as usize);
        positions.filter(|&position| !skipped.contains(&rows[position].item)).for_each(&mut on_agreed);
    }
    Ok(())
}

/// Those of `positions` whose rows have agreed with a run of a time after `as_of`, which no movement shows.
pub async fn agreed_later(
    client: &Client,
    rows: &[FileRow],
    positions: &[usize],
    as_of: UtcMillis,
) -> Result<HashSet<usize>, Error> {
    let mut found = HashSet::new();
    let mut by_store = BTreeMap::<&StoreId, Vec<usize>>::new();
    for &position in positions {
        by_store.entry(&rows[position].store).or_default().push(position);
    }
    for (store, positions) in by_store {
        let mut items = HashSet::new();
        for agreement in client.agreements_of_store(store, None).await? {
            if agreement.occurred_at.get() > as_of && agreement.rows > 0 {
                let mut pages =
                    std::pin::pin!(crate::runs::agreements::rows(client, agreement.run_id, store));
                while let Some(page) = pages.try_next().await? {
                    items.extend(page.into_iter().map(|row| row.item_id));
                }
            }
        }
        found.extend(positions.into_iter().filter(|&position| items.contains(&rows[position].item)));
    }
    Ok(found)
}
