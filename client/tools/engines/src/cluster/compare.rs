//! `holdfast compare`: checks the sync service's view (its local copy of the stock rows) against a snapshot of the cluster, row by
//! row.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use holdfast_sdk::model::{ItemId, StoreId, codec};
use holdfast_sdk::{Client, SyncService, ViewPage, ViewRow};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::Task;
use crate::cluster::snapshot_retry;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::row_name::row_name;
use crate::output::tables::{numbers, one_row};

/// How long the view may take to catch up with the snapshot's sequence number.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum number of differing rows that are listed.
const MAX_LISTED_ROWS: usize = 20;

/// Which view to compare with the cluster.
#[derive(Debug)]
pub struct CompareOptions {
    /// Address of the sync service.
    pub sync: String,
}

/// Tallies the rows compared so far as equal, changed after the snapshot, or different.
#[derive(Default)]
struct Comparison {
    same: u64,
    newer: u64,
    different: u64,
    /// The first differences.
    listed: Vec<String>,
}

/// The fields that a row of the cluster and one of the view must share.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Balances {
    available: i64,
    reserved: u64,
    version: u64,
    last_seq: u64,
    safety_stock: u64,
    backorder_limit: u64,
    retired: bool,
    committed: u64,
    blocked: u64,
    low_stock_at: Option<u64>,
    preordered: Option<u64>,
    signal_basis: Option<String>,
}

macro_rules! balances {
    ($row:ident) => {
        Balances {
            available: $row.available,
            reserved: $row.reserved,
            version: $row.version,
            last_seq: $row.last_seq,
            safety_stock: $row.safety_stock,
            backorder_limit: $row.backorder_limit,
            retired: $row.retired,
            committed: $row.committed,
            blocked: $row.blocked,
            low_stock_at: $row.low_stock_at,
            preordered: $row.preordered,
            signal_basis: $row.signal_basis.clone(),
        }
    };
}

/// A row of the snapshot. It is kept encoded until its store is compared, in about 50 bytes.
#[derive(Debug, Serialize, Deserialize)]
struct Row {
    balances: Balances,
    incoming: u64,
}

type Rows<T> = BTreeMap<ItemId, T>;

impl CompareOptions {
    /// Compares all rows, and prints the result.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let service = SyncService::new(&self.sync, client)?;
        let read =
            snapshot_retry::fold(client, None, BTreeMap::<String, Vec<Box<[u8]>>>::new, |stores, row| {
                let encoded =
                    codec::encode(&(&row.item_id, Row { balances: balances!(row), incoming: row.incoming }));
                stores.entry(row.store_id).or_default().push(encoded.as_slice().into());
                Ok(())
            });
        let ((stores, seq), mut found) = (read.await?, Comparison::default());
        for (store, rows) in &stores {
            let store: StoreId = id(store)?;
            let rows: Result<Rows<Row>, _> =
                rows.iter().map(|row| codec::decode::<(ItemId, Row)>(row)).collect();
            let rows =
                rows.map_err(|error| Failure::Check(format!("{store} has an invalid row: {error}")))?;
            let (view, view_seq) = view_of(&service, &store, seq).await?;
            found.compare(&store, seq, &rows, &view, view_seq);
        }
        let (stores, different) = (stores.len(), found.different);
        let value = json!({
            "seq": seq, "stores": stores, "same": found.same, "changedSince": found.newer, "different": different,
            "rows": found.listed,
        });
        out.print(&value, |_| {
            let cells = [seq, stores as u64, found.same, found.newer, different];
            let header = ["seq", "stores", "rows equal", "changed since", "rows different"];
            numbers(one_row(&header, cells.map(|cell| cell.to_string()).to_vec()), 0)
        })?;
        if different == 0 {
            Ok(())
        } else {
            Err(Failure::Check(format!("the view differs:\n  {}", found.listed.join("\n  "))))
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
            let is_same = |seen: &ViewRow| row.balances == balances!(seen);
            match view.get(item) {
                Some(seen) if seen.last_seq > seq => self.newer += 1,
                Some(seen) if is_same(seen) && row.incoming == seen.incoming => {
                    self.same += 1;
                }
                // Shipping changes the destination's `incoming` without a movement on its row.
                Some(seen) if is_same(seen) && view_seq > seq => self.newer += 1,
                Some(seen) => {
                    self.add_difference(format!(
                        "{}: the cluster has {row:?}, the view {seen:?}",
                        name(item)
                    ));
                }
                None => self.add_difference(format!("{} is not in the view", name(item))),
            }
        }
        for (item, seen) in view.iter().filter(|(item, _)| !rows.contains_key(*item)) {
            if seen.last_seq > seq {
                self.newer += 1;
            } else {
                self.add_difference(format!("{} is in the view alone", name(item)));
            }
        }
    }

    fn add_difference(&mut self, text: String) {
        self.different += 1;
        if self.listed.len() < MAX_LISTED_ROWS {
            self.listed.push(text);
        }
    }
}
