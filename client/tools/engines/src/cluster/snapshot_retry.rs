//! Repeats the read of a snapshot, which takes minutes in a large chain, so that a job outlasts a failed node and busy ones.

use std::time::{Duration, Instant};

use futures_util::TryStreamExt;
use holdfast_sdk::api::{ErrorCode, Row};
use holdfast_sdk::model::StoreId;
use holdfast_sdk::{Client, Error, Snapshot};

use crate::cluster::members::fetch_statuses;

/// How often a snapshot is started again after its node fails part-way.
pub const MAX_RESTARTS: u32 = 3;
/// How long a job waits while other readers have all snapshot slots.
const SLOT_TIMEOUT: Duration = Duration::from_secs(600);
/// The pause before it asks again.
const SLOT_RETRY_DELAY: Duration = Duration::from_millis(200);

/// Opens a snapshot, and waits for a slot if necessary.
pub async fn open(client: &Client, store: Option<&StoreId>) -> Result<Snapshot, Error> {
    let deadline = Instant::now() + SLOT_TIMEOUT;
    loop {
        match client.snapshot(store).await {
            Err(error) if Instant::now() < deadline && is_busy(&error) => {
                tokio::time::sleep(SLOT_RETRY_DELAY).await;
            }
            result => return result,
        }
    }
}

/// Whether one node has failed a read, while the cluster still responds.
pub async fn is_interrupted(client: &Client, error: &Error) -> bool {
    error.may_pass()
        && !is_busy(error)
        && fetch_statuses(client).await.iter().any(|(_, status)| status.is_ok())
}

fn is_busy(error: &Error) -> bool {
    error.problem().is_some_and(|problem| problem.code == ErrorCode::Overloaded)
}

/// Adds every row of one snapshot to a value from `start`, and returns that with the snapshot's sequence number. The value of an
/// interrupted snapshot is dropped.
pub async fn fold<T>(
    client: &Client,
    store: Option<&StoreId>,
    start: impl Fn() -> T,
    mut add: impl FnMut(&mut T, Row) -> Result<(), Error>,
) -> Result<(T, u64), Error> {
    let mut restarts = 0;
    loop {
        let snapshot = open(client, store).await?;
        let (seq, mut rows, mut value) = (snapshot.head.seq, snapshot.into_rows(), start());
        loop {
            match rows.try_next().await {
                Ok(Some(row)) => add(&mut value, row)?,
                Ok(None) => return Ok((value, seq)),
                Err(error) if error.may_pass() && restarts < MAX_RESTARTS => break,
                Err(error) => return Err(error),
            }
        }
        restarts += 1;
    }
}
