//! `holdfast compare`: checks the sync service's view (its local copy of the stock rows) against a snapshot of the cluster, row by
//! row.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use clap::Args;
use futures_util::TryStreamExt;
use holdfast_sdk::api::Row;
use holdfast_sdk::model::{ItemId, StoreId};
use holdfast_sdk::{Client, SyncService, ViewPage, ViewRow};
use serde_json::json;

use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::row_name::row_name;
use crate::output::tables::{numbers, one_row};

/// How long the view may take to catch up with the snapshot's sequence number.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum number of differing rows that are listed.
const MAX_LISTED_ROWS: usize = 20;

/// Arguments of `holdfast compare`.
#[derive(Debug, Args)]
pub struct Compare {
    /// Address of the sync service
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:8083")]
    sync: String,
}

/// Tallies the rows compared so far as equal, changed after the snapshot, or different.
#[derive(Default)]
struct Comparison {
    same: u64,
    newer: u64,
    different: Vec<String>,
}

type Rows<T> = BTreeMap<ItemId, T>;

impl Compare {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let service = SyncService::new(&self.sync, client)?;
        let snapshot = client.snapshot(None).await?;
        let seq = snapshot.head.seq;
        let mut stores: BTreeMap<StoreId, Rows<Row>> = BTreeMap::new();
        let mut rows = snapshot.into_rows();
        while let Some(row) = rows.try_next().await? {
            stores.entry(id(&row.store_id)?).or_default().insert(id(&row.item_id)?, row);
        }
        let mut found = Comparison::default();
        for (store, rows) in &stores {
            let (view, view_seq) = view_of(&service, store, seq).await?;
            found.compare(store, seq, rows, &view, view_seq);
        }
        let (stores, different) = (stores.len(), found.different.len());
        let value = json!({
            "seq": seq, "stores": stores, "same": found.same, "changedSince": found.newer, "different": different,
            "rows": found.different.iter().take(MAX_LISTED_ROWS).collect::<Vec<_>>(),
        });
        out.print(&value, |_| {
            let cells = [seq, stores as u64, found.same, found.newer, different as u64];
            let header = ["seq", "stores", "rows equal", "changed since", "rows different"];
            numbers(one_row(&header, cells.map(|cell| cell.to_string()).to_vec()), 0)
        })?;
        let told = found.different.iter().take(MAX_LISTED_ROWS).cloned().collect::<Vec<_>>();
        if told.is_empty() {
            Ok(())
        } else {
            Err(Failure::Check(format!("the view differs:\n  {}", told.join("\n  "))))
        }
    }
}

fn id<T: std::str::FromStr<Err: std::fmt::Display>>(text: &str) -> Result<T, Failure> {
    text.parse().map_err(|error| Failure::Check(format!("{text:?} is not a valid ID: {error}")))
}

/// Fetches a store's rows from the view, waiting until the view has reached `seq`. Also returns the sequence number of the last
/// page.
async fn view_of(service: &SyncService, store: &StoreId, seq: u64) -> Result<(Rows<ViewRow>, u64), Failure> {
    let (mut rows, mut after) = (Rows::new(), None);
    loop {
        let page = page_at(service, store, after.as_ref(), seq).await?;
        for row in page.rows {
            rows.insert(id(&row.item_id)?, row);
        }
        match page.next {
            Some(next) => after = Some(next),
            None => return Ok((rows, page.seq)),
        }
    }
}

async fn page_at(
    service: &SyncService,
    store: &StoreId,
    after: Option<&ItemId>,
    seq: u64,
) -> Result<ViewPage, Failure> {
    let deadline = Instant::now() + CATCH_UP_TIMEOUT;
    loop {
        let page = service.rows(store, after).await?;
        if page.seq >= seq {
            return Ok(page);
        }
        if Instant::now() > deadline {
            return Err(Failure::Check(format!(
                "the view did not catch up: it is at sequence {}, the cluster at {seq}",
                page.seq
            )));
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

impl Comparison {
    fn compare(&mut self, store: &StoreId, seq: u64, rows: &Rows<Row>, view: &Rows<ViewRow>, view_seq: u64) {
        let name = |item: &ItemId| row_name(store.as_str(), item.as_str());
        for (item, row) in rows {
            match view.get(item) {
                Some(seen) if seen.last_seq > seq => self.newer += 1,
                Some(seen) if is_same(row, seen) && has_same_incoming(row, seen) => self.same += 1,
                // Shipping changes the destination's `incoming` without a movement on its row.
                Some(seen) if is_same(row, seen) && view_seq > seq => self.newer += 1,
                Some(seen) => {
                    self.different
                        .push(format!("{}: the cluster has {row:?}, the view {seen:?}", name(item)));
                }
                None => self.different.push(format!("{} is not in the view", name(item))),
            }
        }
        for (item, seen) in view.iter().filter(|(item, _)| !rows.contains_key(*item)) {
            if seen.last_seq > seq {
                self.newer += 1;
            } else {
                self.different.push(format!("{} is in the view alone", name(item)));
            }
        }
    }
}

fn is_same(row: &Row, seen: &ViewRow) -> bool {
    let of_row = (row.available, row.reserved, row.version, row.last_seq);
    let of_view = (seen.available, seen.reserved, seen.version, seen.last_seq);
    let policy_of_row = (row.safety_stock, row.backorder_limit, row.retired);
    of_row == of_view
        && policy_of_row == (seen.safety_stock, seen.backorder_limit, seen.retired)
        && (row.committed, row.blocked, row.low_stock_at) == (seen.committed, seen.blocked, seen.low_stock_at)
        && (row.preordered, &row.signal_basis) == (seen.preordered, &seen.signal_basis)
}

/// Below model version 5, neither snapshots nor the feed list what is in transit, so the view cannot know it.
fn has_same_incoming(row: &Row, seen: &ViewRow) -> bool {
    row.incoming == seen.incoming || (row.incoming > 0 && row.incoming_transfers.is_empty())
}
