//! Reads a row's [`Lineage`]. A merged row has no history route, so it follows the links between that row's movements.

use std::collections::HashSet;

use holdfast_sdk::api::{ErrorCode, Movement, Record, time};
use holdfast_sdk::model::{MAX_MERGED_RECORDS, StoreId, UtcMillis};
use holdfast_sdk::{Client, Error, MovementQuery};

use super::lineage::{Lineage, Source};
use super::send::restated_run;
use crate::runs::{self, OPENING_TIME, is_count, is_of_merge, occurred};

/// The most ledger records with which one row is merged. Moving an order writes up to five.
const MAX_MERGE_RECORDS: usize = 6 * MAX_MERGED_RECORDS;

/// Continues `history`, which has a row's movements from `first_seq` on, newest first.
pub async fn read(
    client: &Client,
    store: &StoreId,
    history: &[Movement],
    first_seq: u64,
) -> Result<Lineage, Error> {
    let mut reader = LineageReader { client, store, first_seq };
    loop {
        let lineage = reader.walk(history, None).await?;
        // The runs that have been restated are left out again, which needs all their movements.
        let read_from = reader.first_seq;
        for run in lineage.all_movements().into_iter().filter_map(restated_run) {
            if let Some(extent) = runs::extent(client, run).await? {
                reader.first_seq = reader.first_seq.min(*extent.start());
            }
        }
        if reader.first_seq == read_from {
            return Ok(lineage);
        }
    }
}

struct LineageReader<'a> {
    client: &'a Client,
    store: &'a StoreId,
    first_seq: u64,
}

impl LineageReader<'_> {
    /// Walks back through `known`, or from before a merged row's `departure`. It goes beyond `first_seq` as far as late facts reach.
    async fn walk(&self, known: &[Movement], departure: Option<&Movement>) -> Result<Lineage, Error> {
        let mut lineage = Lineage { opening: departure.map_or(0, |it| -it.qty), ..Lineage::default() };
        let mut known = known.iter().cloned();
        let mut next = match departure {
            Some(departure) => self.movement(departure.prev_seq).await?,
            None => known.next(),
        };
        let mut absorbed = HashSet::new();
        let mut reaches_back_to = UtcMillis(i64::MAX);
        while let Some(movement) = next {
            if movement.seq < self.first_seq && time::parse(&movement.at) < Some(reaches_back_to) {
                break;
            }
            let mut previous = movement.prev_seq;
            if is_of_merge(&movement) && movement.kind == "CREATED" {
                let departure = self.departure_before(&movement).await?;
                let arrival = lineage.movements.iter().rposition(moves_balance);
                lineage.movements.truncate(arrival.unwrap_or(lineage.movements.len()));
                lineage.opening = -departure.qty;
                previous = departure.prev_seq;
            } else {
                absorbed.extend(movement.corrects.filter(|_| movement.already_counted));
                if absorbed.contains(&movement.seq) || (is_count(&movement) && movement.superseded) {
                    let at = occurred(&movement).filter(|&at| at > OPENING_TIME);
                    reaches_back_to = reaches_back_to.min(at.unwrap_or(reaches_back_to));
                }
                let sets_stock =
                    matches!(movement.kind.as_str(), "CREATED" | "COUNTED") || movement.withdraws_count();
                lineage.opening =
                    movement.on_hand - if sets_stock { movement.qty } else { movement.goods_moved() };
                lineage.movements.push(movement);
            }
            next = match known.next() {
                None => self.movement(previous).await?,
                older => older,
            };
        }
        for arrival in lineage.movements.iter().filter(|it| moves_balance(it) && it.seq >= self.first_seq) {
            let departure = self.departure_before(arrival).await?;
            let merged = Box::pin(self.walk(&[], Some(&departure))).await?;
            lineage.sources.push(Source {
                arrival: arrival.clone(),
                on_hand: -departure.qty,
                lineage: merged,
            });
        }
        Ok(lineage)
    }

    /// Returns `None` if the record is trimmed, or is no movement of this store.
    async fn movement(&self, seq: u64) -> Result<Option<Movement>, Error> {
        let mut query = MovementQuery::default();
        query.store_id = Some(self.store.clone());
        query.after = seq.checked_sub(1);
        query.limit = Some(1);
        // A page is empty while the node indexes that part of its ledger.
        while query.after.is_some_and(|after| after < seq) {
            let mut page = match self.client.find_movements(&query).await {
                Err(error) if error.code() == Some(ErrorCode::CursorCompacted) => break,
                page => page?,
            };
            if let Some(Record::Movement(movement)) = page.movements.pop() {
                return Ok(Some(movement).filter(|it| it.seq == seq));
            }
            query.after = page.next;
        }
        Ok(None)
    }

    /// The adjustment that emptied the old row, given one of the merge's movements on its target.
    async fn departure_before(&self, on_target: &Movement) -> Result<Movement, Error> {
        // Without a link, only the moves of the row's holds and transfers lie between the two.
        let latest = on_target.corrects.unwrap_or(on_target.seq - 1);
        for seq in (1..=latest).rev().take(MAX_MERGE_RECORDS) {
            if let Some(departure) = self.movement(seq).await?.filter(moves_balance) {
                return Ok(departure);
            }
        }
        Err(Error::Protocol(format!("the ledger lacks the row that movement {} has merged", on_target.seq)))
    }
}

/// Whether this is one of a merge's two adjustments. A lineage has only those on the target.
fn moves_balance(movement: &Movement) -> bool {
    is_of_merge(movement) && movement.kind == "ADJUSTED"
}
