//! Tells from the pattern of a till's missing rows whether they were voided, purged, or lost in a restore of its database.
//!
//! One vanished receipt is a void. Several that were the newest are a restore, and several neighbours are a purge.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::query::TillRow;
use crate::storage::{RecordedRow, SourceRecord};
use crate::tills::row::Row;

/// More sales than this with one time and no reference may be several receipts, so their loss is not taken for one void.
const MAX_UNNAMED_LINES: usize = 6;
/// Rows with one reference are one receipt only if they are this close, because tills reuse numbers and cashiers reuse notes.
const MAX_RECEIPT_MS: i64 = 300_000;
const MIN_RESTORED_RECEIPTS: usize = 2;
const MIN_PURGED_RECEIPTS: usize = 3;
/// Few receipts are cancelled this long after their sale, so two of them at once are a purge.
const OLD_RECEIPT_MS: i64 = 48 * 3_600_000;
/// A purge may spare one row for this many that it takes.
const PURGED_PER_SPARED: usize = 5;

/// The newest booked rows that the till no longer has as they were, newest first.
#[derive(Default)]
pub struct Tail {
    pub rows: Vec<RecordedRow>,
    /// The number of booked rows that have been looked at. A cancelled one is not lost, and shows nothing about older ones.
    pub examined: usize,
    /// The newest row that is as it was booked.
    pub survivor: Option<RecordedRow>,
    /// Those of `rows` that are missing, or whose keys have another item or receipt.
    replaced: Vec<RecordedRow>,
    pub has_other_quantity: bool,
    /// Whether the key of one of `rows` has another item or receipt.
    pub has_reused_key: bool,
    /// Whether one of `rows` is missing, or its key has another item.
    pub has_missing_row: bool,
}

impl Tail {
    /// Extends the tail by the next older `known` rows, up to a survivor. `present` has whatever the till now has under their keys.
    pub fn extend(&mut self, known: Vec<RecordedRow>, present: &[TillRow]) {
        let by_key = BTreeMap::from_iter(present.iter().map(|row| (&row.key, row)));
        let hashes = BTreeSet::from_iter(present.iter().map(|row| row.hash));
        for known in known {
            let row = by_key.get(&known.key);
            if hashes.contains(&known.hash) || row.is_some_and(|row| row.occurred_ms <= known.occurred_ms) {
                self.survivor = Some(known);
                return;
            }
            self.examined += 1;
            if row.is_some_and(|row| row.is_skipped()) {
                continue;
            }
            let current = match row.map(|row| &row.mapped) {
                Some(Row::Event(event)) => event.to_json(),
                _ => Value::Null,
            };
            let is_equal = |name: &str| known.content[name] == current[name];
            if !["type", "itemId", "code", "reference"].into_iter().all(is_equal) {
                self.replaced.push(known.clone());
                self.has_reused_key |= row.is_some();
            }
            self.has_missing_row |= !["itemId", "code"].into_iter().all(is_equal);
            self.has_other_quantity |= !["qty", "counted", "delta"].into_iter().all(is_equal);
            self.rows.push(known);
        }
    }

    pub fn forget_losses(&mut self) {
        *self = Self { survivor: self.survivor.take(), ..Self::default() };
    }

    pub fn lost_receipts(&self) -> usize {
        receipts(&self.replaced)
    }

    /// Whether the till has gone back to an earlier state. One without an older row has been emptied or purged instead.
    /// `elsewhere` is the number of receipts that other sources of its database have lost.
    pub fn is_restore(&self, oldest: Option<&TillRow>, elsewhere: usize) -> bool {
        if elsewhere > 0 && self.lost_receipts() > 0 {
            return true;
        }
        let Some(first) = self.rows.last() else { return false };
        let latest_ms = self.rows.iter().filter_map(|row| row.occurred_ms).max();
        let has_older_row = self.survivor.as_ref().is_some_and(|row| row.occurred_ms <= latest_ms)
            || oldest.is_some_and(|row| row.occurred_ms.is_some() && row.occurred_ms < first.occurred_ms);
        let is_alike = |row: &RecordedRow| {
            ["itemId", "code", "qty", "reference"]
                .into_iter()
                .all(|name| row.content[name] == first.content[name])
        };
        // A job that touches every row leaves varied receipts as they were, which new sales under their keys would not.
        let is_touched =
            self.replaced.is_empty() && !self.has_other_quantity && !self.rows.iter().all(is_alike);
        let may_be_reused = first.position.is_i64() && !is_touched;
        has_older_row
            && (self.lost_receipts() >= MIN_RESTORED_RECEIPTS
                || (may_be_reused && receipts(&self.rows) >= MIN_RESTORED_RECEIPTS))
    }
}

/// Whether the edit from `known` to `current` may as well be a new row, after a restore that has lost only the receipt of `known`.
///
/// Such a row differs in two of its time, its goods and its reference, and no later receipt is older than it.
pub fn may_be_reused_key(
    record: &SourceRecord,
    known: &RecordedRow,
    current: &RecordedRow,
    oldest: Option<&TillRow>,
) -> rusqlite::Result<bool> {
    let (old, new) = (&known.content, &current.content);
    let (Some(known_ms), Some(current_ms)) = (known.occurred_ms, current.occurred_ms) else {
        return Ok(false);
    };
    let is_later = current_ms > known_ms;
    let is_renumbered = old.get("reference").zip(new.get("reference")).is_some_and(|(old, new)| old != new);
    let has_other_goods =
        ["type", "itemId", "code", "qty", "counted", "delta"].into_iter().any(|name| old[name] != new[name]);
    // As for a tail, equal goods are a sign only if the till has an older row to go back to.
    let has_older_row = oldest.is_some_and(|row| row.ordinal < known.ordinal);
    let looks_new =
        if has_other_goods { is_later || is_renumbered } else { is_later && is_renumbered && has_older_row };
    let is_uuid = known.key.rsplit('-').map(str::len).take(4).eq([12, 4, 4, 4]);
    if !looks_new || is_uuid || known.ordinal.is_none() {
        return Ok(false);
    }
    let newest = record.newest_booked(i64::MIN..=known_ms.max(current_ms - 1), 0, 1)?.pop();
    Ok(newest.is_none_or(|row| row.ordinal <= known.ordinal || receipts(&[row, known.clone()]) == 1))
}

/// Whether several old or neighbouring receipts have vanished, among them one for which the till has an older row. `rows` are in order.
pub fn is_sparing_purge(
    record: &SourceRecord,
    rows: &[RecordedRow],
    has_older_row: impl Fn(&RecordedRow) -> bool,
    now_ms: i64,
) -> rusqlite::Result<bool> {
    let old =
        Vec::from_iter(rows.iter().filter(|row| row.occurred_ms < Some(now_ms - OLD_RECEIPT_MS)).cloned());
    if receipts(&old) > 1 && old.iter().any(&has_older_row) {
        return Ok(true);
    }
    let mut first = 0;
    for end in 1..=rows.len() {
        let spared = (end - first) / PURGED_PER_SPARED;
        if let Some(next) = rows.get(end)
            && !has_more_survivors(record, rows, [&rows[end - 1], next], spared)?
        {
            continue;
        }
        let run = &rows[first..end];
        if receipts(run) >= MIN_PURGED_RECEIPTS && run.iter().any(&has_older_row) {
            return Ok(true);
        }
        first = end;
    }
    Ok(false)
}

/// Whether the till still has more than `limit` rows of the same type from one vanished row through the next. Rows can share an ordinal.
fn has_more_survivors(
    record: &SourceRecord,
    vanished: &[RecordedRow],
    [one, next]: [&RecordedRow; 2],
    limit: usize,
) -> rusqlite::Result<bool> {
    let from = vanished.partition_point(|row| row.ordinal < one.ordinal);
    let between = vanished[from..].iter().take_while(|row| row.ordinal <= next.ordinal);
    let limit = limit + between.filter(|row| row.content["type"] == next.content["type"]).count();
    Ok(record.booked_between(one, next, limit + 1)? > limit)
}

/// The number of receipts that some rows belong to.
fn receipts(rows: &[RecordedRow]) -> usize {
    let mut lines = Vec::from_iter(
        rows.iter().map(|row| (row.content["reference"].as_str(), row.occurred_ms.unwrap_or(0))),
    );
    lines.sort_unstable();
    let has_sales = rows.iter().any(|row| row.content["type"] == "SALE");
    let groups = lines.chunk_by(|(one, one_ms), (next, next_ms)| {
        one == next && next_ms - one_ms <= if one.is_some() { MAX_RECEIPT_MS } else { 0 }
    });
    groups
        .map(|group| {
            if has_sales && group[0].0.is_none() && group.len() > MAX_UNNAMED_LINES { group.len() } else { 1 }
        })
        .sum()
}
