//! Reads what has happened to rows since the time of a count. A dry run predicts the count's result from it, and a real run uses
//! it to book each negative balance only once.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_sdk::api::{ErrorCode, Movement, Record, time};
use holdfast_sdk::model::{MAX_LOOKUP_MOVEMENTS, NEGATIVE_BALANCE, Refusal, Seq, UtcMillis};
use holdfast_sdk::{Client, Error};
use serde_json::Value;

use super::agreeing;
use crate::import::current::CurrentRows;
use crate::import::row::FileRow;
use crate::runs::{CONCURRENT_READS, HISTORY_PAGE_SIZE, is_of_merge};

/// How far a commit time can be behind the time at which its movement occurred: twice the error of the cluster's clock.
const CLOCK_SLACK_MS: i64 = 2000;

/// A summary of one row's movements after the time of a count. The default describes a row that has not moved.
#[derive(Clone, Copy, Default)]
pub struct Since {
    /// The net change in on hand, apart from counts.
    pub net_change: i64,
    /// The part of `net_change` that imports booked for a negative balance.
    pub negative_balance: i64,
    /// The reserved units that have left.
    pub confirmed: u64,
    /// The blocked units that have left.
    pub written_off: u64,
    /// Whether the row has a later count, so that this one changes nothing.
    pub is_superseded: bool,
    /// Whether the row was created after the count, and has no event from before it. Only [`read_with_creations`] sets this for a row that has not moved since.
    pub is_created: bool,
    /// If the cluster cannot look back as far as the count, the oldest sequence number that it can read.
    out_of_reach: Option<u64>,
    /// Whether the row's newest movement is from before the count.
    is_idle: bool,
}

impl Since {
    /// Returns the row's on hand after a count of `counted`, unless that is superseded.
    pub fn on_hand_after_count(&self, counted: i64) -> i64 {
        counted.saturating_add(self.net_change).saturating_sub(self.negative_balance)
    }

    /// Returns the refusal that the count would get.
    pub fn refusal(&self) -> Option<Refusal> {
        self.out_of_reach.map(|oldest| Refusal::CursorCompacted { oldest: Seq(oldest) })
    }
}

/// Reads the history of the existing rows at `positions`. Rows that have not moved since `as_of` are left out of the result.
pub async fn read(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    positions: Vec<usize>,
    as_of: UtcMillis,
) -> Result<HashMap<usize, Since>, Error> {
    let mut by_time = BTreeMap::<UtcMillis, Vec<usize>>::new();
    for position in positions.into_iter().filter(|&it| rows[it].has_quantity && current.get(it).is_some()) {
        by_time.entry(rows[position].time(as_of)).or_default().push(position);
    }
    let mut found = HashMap::new();
    for (time, positions) in by_time {
        let ledger_start = ledger_start_after(client, time).await?;
        let may_have_moved =
            |position| ledger_start.is_some() || current.get(position).is_some_and(|row| row.has_moved);
        found
            .extend(read_rows(client, rows, current, (positions, may_have_moved), time, ledger_start).await?);
    }
    Ok(found)
}

/// Like [`read`] for all of `rows`, which exist. It also reads those whose only movement is their creation.
pub async fn read_with_creations(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    as_of: UtcMillis,
) -> Result<HashMap<usize, Since>, Error> {
    let ledger_start = ledger_start_after(client, as_of).await?;
    read_rows(client, rows, current, ((0..rows.len()).collect(), |_| true), as_of, ledger_start).await
}

async fn read_rows(
    client: &Client,
    rows: &[FileRow],
    current: &CurrentRows,
    (mut positions, may_have_moved): (Vec<usize>, impl Fn(usize) -> bool),
    as_of: UtcMillis,
    ledger_start: Option<u64>,
) -> Result<HashMap<usize, Since>, Error> {
    let agreed = agreeing::agreed_later(client, rows, &positions, as_of).await?;
    positions.retain(|&position| may_have_moved(position) && !agreed.contains(&position));
    let superseded = Since { is_superseded: true, ..Since::default() };
    let mut found = HashMap::from_iter(agreed.into_iter().map(|position| (position, superseded)));
    // In this order, the first idle row proves that all further rows are idle.
    positions.sort_by_key(|&position| Reverse(current.get(position).map(|row| row.last_seq)));
    let mut reads = stream::iter(positions)
        .map(|position| async move {
            read_row(client, &rows[position], as_of, ledger_start).await.map(|since| (position, since))
        })
        .buffered(CONCURRENT_READS);
    while let Some((position, since)) = reads.try_next().await? {
        if since.is_idle {
            break;
        }
        found.insert(position, since);
    }
    Ok(found)
}

/// Returns the ledger's oldest sequence number if records from after `as_of` may have been trimmed.
async fn ledger_start_after(client: &Client, as_of: UtcMillis) -> Result<Option<u64>, Error> {
    let oldest = match client.movements(0, None, None).try_next().await {
        Err(Error::Refused(problem)) if problem.code == ErrorCode::CursorCompacted => {
            problem.more.get("oldestSeq").and_then(Value::as_u64)
        }
        // A key that is limited to some stores cannot tell. The cluster still refuses a count that is too old.
        Err(Error::Refused(problem)) if problem.code == ErrorCode::Forbidden => None,
        Err(error) => return Err(error),
        Ok(_) => None,
    };
    let Some(oldest) = oldest else { return Ok(None) };
    let at = match client.movements(oldest.saturating_sub(1), None, None).try_next().await? {
        Some(Record::Movement(movement)) => movement.at,
        Some(Record::Order(event)) => event.at,
        None => return Ok(None),
    };
    Ok((parse_time(&at)? > as_of).then_some(oldest))
}

async fn read_row(
    client: &Client,
    row: &FileRow,
    as_of: UtcMillis,
    ledger_start: Option<u64>,
) -> Result<Since, Error> {
    let mut since = Since { is_idle: ledger_start.is_none(), out_of_reach: ledger_start, ..Since::default() };
    let mut history = client.history_in_pages(&row.store, &row.item, HISTORY_PAGE_SIZE);
    // A `COUNTED` movement after `as_of`. Only the movement before it shows whether it is a count or cancels a late fact.
    let mut counted: Option<Movement> = None;
    let (mut reads, mut reversed) = (0, Vec::new());
    let mut first_merged = 0;
    let mut has_earlier_event = false;
    while let Some(Record::Movement(movement)) = history.try_next().await? {
        if counted.take().is_some_and(|counted| !cancels(&counted, &movement)) {
            return Ok(Since { is_superseded: true, ..Since::default() });
        }
        if parse_time(&movement.at)?.0 < as_of.0 - CLOCK_SLACK_MS {
            return Ok(Since { out_of_reach: None, ..since });
        }
        since.is_idle = false;
        if movement.kind == "CREATED" {
            // A rename has only carried the balance over.
            if is_of_merge(&movement) {
                since.net_change = since.net_change.saturating_sub(first_merged);
            }
            let is_created = !has_earlier_event && parse_time(&movement.at)? > as_of;
            return Ok(Since { is_created, out_of_reach: None, ..since });
        }
        if reads == MAX_LOOKUP_MOVEMENTS {
            return Ok(Since { out_of_reach: Some(movement.seq + 1), ..since });
        }
        reads += 1;
        let is_included = match (&movement.occurred_at, row.export_point()) {
            (None, Some(point)) => movement.seq <= point.seq.0,
            (stated, _) => parse_time(stated.as_ref().unwrap_or(&movement.at))? <= as_of,
        };
        if is_included {
            has_earlier_event = true;
            continue;
        }
        since.net_change = since.net_change.saturating_add(movement.goods_moved());
        match movement.kind.as_str() {
            "CONFIRMED" => since.confirmed += movement.qty.unsigned_abs(),
            "WRITTEN_OFF" => since.written_off += movement.qty.unsigned_abs(),
            _ => {}
        }
        if is_of_merge(&movement) && movement.kind == "ADJUSTED" {
            first_merged = movement.goods_moved();
        }
        if movement.reason.as_deref() == Some(NEGATIVE_BALANCE) && !reversed.contains(&movement.seq) {
            since.negative_balance = since.negative_balance.saturating_add(movement.goods_moved());
        }
        reversed.extend(movement.reverses_seq);
        if movement.kind == "COUNTED" && !reversed.contains(&movement.seq) && movement.has_agreed() {
            return Ok(Since { is_superseded: true, ..Since::default() });
        }
        if movement.kind == "COUNTED" && !reversed.contains(&movement.seq) {
            counted = Some(movement);
        }
    }
    Ok(if counted.is_some() { Since { is_superseded: true, ..Since::default() } } else { since })
}

/// Returns whether `counted` is the correction that the cluster books after a change which an earlier count includes. The ledger
/// records of early releases lack the mark.
fn cancels(counted: &Movement, previous: &Movement) -> bool {
    counted.already_counted
        || counted.occurred_at.is_none()
            && counted.seq == previous.seq + 1
            && counted.at == previous.at
            && previous.occurred_at.is_some()
            && counted.qty != 0
            && counted.qty == -previous.goods_moved()
}

fn parse_time(text: &str) -> Result<UtcMillis, Error> {
    time::parse(text).ok_or_else(|| Error::Protocol(format!("a movement has the invalid time {text:?}")))
}
