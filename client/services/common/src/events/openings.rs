//! Keeps a replay from booking goods that a new row's opening stock already includes.
//!
//! A delivery of 10 fails because its item is unknown, and an operator creates the row with the 10 that are on the shelf. An opening
//! is not a count, so the replay would make that 20. Restating the opening as a count lets the rule for late events cancel the delivery.

use std::collections::{BTreeSet, HashSet};

use futures_util::TryStreamExt;
use holdfast_api::{Count, ErrorCode, Movement, Problem, Record, time};
use holdfast_sdk::Error;
use holdfast_sdk::model::{ItemId, ItemRef, Reason, StoreId, UtcMillis};
use serde_json::value::RawValue;

use super::goods::{Goods, if_found};
use super::{Destination, parse};
use crate::of_cluster;

/// Most searches end within a row's last few movements.
const PAGE_SIZE: usize = 100;

/// The goods that have been checked in one pass over failed events. The pass must take the oldest failure first.
#[derive(Debug, Default)]
pub struct Openings {
    checked: HashSet<(StoreId, String)>,
    pub(super) goods: Goods,
}

impl Openings {
    /// Restates as a count the opening stock of each row of `event` that was created after `failed_at`. The final balance is the
    /// same whether the event is booked before or after, and a retry changes nothing.
    ///
    /// # Errors
    /// Fails if a row's history cannot be read or the count is refused.
    pub async fn count(
        &mut self,
        to: Destination<'_>,
        event: &RawValue,
        failed_at: UtcMillis,
    ) -> Result<(), Problem> {
        for named in parse::goods(event) {
            let key = (to.store.clone(), format!("{named:?}"));
            if !self.checked.contains(&key) {
                count_openings(to, &mut self.goods, named, failed_at).await.map_err(of_cluster)?;
                self.checked.insert(key);
            }
        }
        Ok(())
    }
}

/// Checks every row that an event about `named` can move.
async fn count_openings(
    to: Destination<'_>,
    goods: &mut Goods,
    named: ItemRef,
    failed_at: UtcMillis,
) -> Result<(), Error> {
    let entry = goods.find(to.client, &named).await?;
    let mut items = BTreeSet::from_iter(match named {
        ItemRef::Code(code) => code.as_str().parse().ok().filter(|_| entry.is_none()),
        ItemRef::Id(item) => Some(item),
    });
    if let Some((entry, _)) = entry {
        items.extend(entry.components.into_iter().map(|part| part.item_id).chain([entry.item_id]));
    }
    for item in items {
        if_found(count_opening(to, &item, failed_at).await)?;
    }
    Ok(())
}

async fn count_opening(to: Destination<'_>, item: &ItemId, failed_at: UtcMillis) -> Result<(), Error> {
    let created = match uncounted_creation(to, item, failed_at).await {
        Err(error) if error.code() == Some(ErrorCode::CursorCompacted) => None,
        created => created?,
    };
    // An empty row was made to take the events, unless an import has stated its balance.
    let Some(created) = created.filter(|it| it.qty > 0 || it.run_id.is_some()) else { return Ok(()) };
    let mut count = Count::new(created.qty.unsigned_abs());
    count.as_of_seq = Some(created.seq);
    count.reason = Reason::new("the opening stock includes earlier dead letters").ok();
    to.client.count(to.store, item, &count).await.map(drop)
}

/// The movement that created a row, unless that was before `since` or the row has been counted.
async fn uncounted_creation(
    to: Destination<'_>,
    item: &ItemId,
    since: UtcMillis,
) -> Result<Option<Movement>, Error> {
    let mut history = to.client.history_in_pages(to.store, item, PAGE_SIZE);
    while let Some(Record::Movement(movement)) = history.try_next().await? {
        if movement.kind == "COUNTED" || time::parse(&movement.at) < Some(since) {
            break;
        }
        if movement.kind == "CREATED" {
            return Ok(Some(movement));
        }
    }
    Ok(None)
}
