//! The part of an undo that concerns book entries without a movement: it withdraws the run's own, and finds those of later runs.

use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::pin::pin;

use futures_util::TryStreamExt;
use holdfast_sdk::api::{Agreement, AgreementWithdrawal, Movement};
use holdfast_sdk::model::{RunId, StoreId, UtcMillis};
use holdfast_sdk::{Client, Error};

use super::plan::{RowOutcome, RowUndo};
use crate::output::row_name::RowId;
use crate::runs::{self, agreements};

/// Withdraws the entries of a run's `agreements`, and passes the result for each row to `record`.
pub async fn withdraw(
    client: &Client,
    run: RunId,
    agreements: &[Agreement],
    dry_run: bool,
    mut record: impl FnMut(RowUndo),
) -> Result<(), Error> {
    for store in BTreeSet::from_iter(agreements.iter().filter(|it| it.rows > 0).map(|it| &it.store_id)) {
        let mut pages = pin!(agreements::rows(client, run, store));
        while let Some(rows) = pages.try_next().await? {
            let items =
                Vec::from_iter(rows.iter().filter(|row| !row.counted_since).map(|row| row.item_id.clone()));
            let mut skipped = HashSet::new();
            if !dry_run && !items.is_empty() {
                let body = AgreementWithdrawal::new(store.clone(), items);
                skipped.extend(client.withdraw_agreement(run, &body).await?.skipped_item_ids);
            }
            for row in rows {
                let is_counted = row.counted_since || skipped.contains(&row.item_id);
                let outcome = if is_counted { RowOutcome::CountedSince } else { RowOutcome::Undone };
                record(RowUndo::without_steps((store.clone(), row.item_id), row.on_hand, outcome));
            }
        }
    }
    Ok(())
}

/// Finds the entries with which rows have agreed with other runs.
pub struct OtherAgreements<'a> {
    client: &'a Client,
    run: RunId,
    /// The time of each store's latest such entry. It spares the undo of the latest run a request for each row.
    latest: RefCell<HashMap<StoreId, Option<UtcMillis>>>,
}

impl<'a> OtherAgreements<'a> {
    pub fn new(client: &'a Client, run: RunId) -> Self {
        Self { client, run, latest: RefCell::default() }
    }

    /// The time of the row's latest entry, unless that cannot have replaced any of the run's movements in its `history`.
    pub async fn latest_after(&self, row: &RowId, history: &[Movement]) -> Result<Option<UtcMillis>, Error> {
        let known = self.latest.borrow().get(&row.0).copied();
        let of_store = match known {
            Some(known) => known,
            None => {
                let latest = self.latest_of(self.client.agreements_of_store(&row.0, None).await?);
                *self.latest.borrow_mut().entry(row.0.clone()).or_insert(latest)
            }
        };
        let mut own = history.iter().filter(|it| runs::run_of(it) == Some(self.run)).peekable();
        let is_across_merge = own.peek().is_none();
        if !of_store.is_some_and(|at| is_across_merge || own.any(|it| replaces(at, it))) {
            return Ok(None);
        }
        Ok(self.latest_of(self.client.agreements_of_store(&row.0, Some(&row.1)).await?))
    }

    fn latest_of(&self, agreements: Vec<Agreement>) -> Option<UtcMillis> {
        let standing = agreements.into_iter().filter(|it| it.run_id != self.run && it.rows > 0);
        standing.map(|it| it.occurred_at.get()).max()
    }
}

/// Whether an entry that agreed at `time` has taken the place of a movement.
pub fn replaces(time: UtcMillis, movement: &Movement) -> bool {
    movement.kind == "CREATED" || runs::occurred(movement) < Some(time)
}
