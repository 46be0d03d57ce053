//! Stops a source whose `start_after` would exclude its new sales: it is too high, or the till has begun its ids again.

use serde::{Deserialize, Serialize};

use super::query::{Direction, PAGE_ROWS, Query, TillRow};

/// What the till had up to `start_after` when that was set.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Start {
    pub start_after: Option<i64>,
    /// A row with a later time is new, or has been closed again.
    pub latest_ms: Option<i64>,
    last_id: Option<i64>,
    /// The first id, if all rows have one time. Closing that one receipt again gives every row a new time.
    sole_receipt_id: Option<i64>,
    /// The new row that has stopped the source.
    missed_id: Option<i64>,
}

impl Start {
    pub async fn observe(query: &mut Query<'_>, start_after: Option<i64>) -> Result<Self, String> {
        let Some(id) = query.start() else { return Ok(Self { start_after, ..Self::default() }) };
        let rows = query.last_rows_through(id, PAGE_ROWS).await?;
        let latest_ms = rows.iter().filter_map(|row| row.occurred_ms).max();
        let is_one_receipt = rows.iter().all(|row| row.occurred_ms == latest_ms);
        Ok(Self {
            start_after,
            // Times that cannot be read point to a mistake in the settings. Once that is corrected, these rows must not look new.
            latest_ms: latest_ms.or((!rows.is_empty()).then_some(i64::MAX)),
            last_id: rows.first().and_then(|row| row.id),
            sole_receipt_id: rows.last().and_then(|row| row.id).filter(|_| is_one_receipt),
            missed_id: None,
        })
    }

    /// Looks at the last row up to `start_after`. Returns its id if it shows that the source must not go on.
    pub async fn missed_row(&mut self, query: &mut Query<'_>) -> Result<Option<i64>, String> {
        let (Some(start), None) = (query.start(), self.missed_id) else { return Ok(self.missed_id) };
        let is_new = |row: &TillRow| row.occurred_ms > self.latest_ms;
        let Some(last) = query.last_rows_through(start, 1).await?.pop().filter(is_new) else {
            return Ok(None);
        };
        let first = query.page(Direction::Forward, None, 1).await?.rows.pop();
        let is_replaced =
            |first: TillRow| is_new(&first) && (first.id, last.id) != (self.sole_receipt_id, self.last_id);
        if self.last_id.is_some() && first.is_some_and(is_replaced) {
            self.missed_id = last.id;
            return Ok(last.id);
        }
        // Once the ids have passed `start_after`, a new row below it is a parked receipt, which gets a notice.
        let is_too_high = last.id > self.last_id
            && query.page(Direction::Forward, Some(&start.into()), 1).await?.rows.is_empty();
        Ok(last.id.filter(|_| is_too_high))
    }
}
