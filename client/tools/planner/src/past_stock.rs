//! Works out each row's stock at a past time, by when things occurred and not by when they were reported.
//!
//! It adds up the changes that occurred by then. A count's correction occurs with the count. The correction that cancels a late change
//! belongs to the first count after that change, so it applies only if such a count had been taken by then.
//!
//! A *late count* arrived after a later one, and so has no correction. A row that rests on one starts from its quantity, and gets the
//! changes after it in a second pass over the ledger.

use std::borrow::Cow;
use std::collections::HashMap;

use holdfast_api::{Movement, Row, time};
use holdfast_model::{ReasonCode, UNIT_CONVERSION, UtcMillis};
use holdfast_report::CountLog;
use serde::Serialize;

use crate::row_table::RowTable;

/// A row at a past time.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PastRow<'a> {
    /// The row's store.
    pub store_id: &'a str,
    /// The row's item.
    pub item_id: &'a str,
    /// The units on hand less those reserved.
    pub available: i64,
    /// The units that holds, orders and blocks had.
    pub reserved: i64,
    /// The units in the store.
    pub on_hand: i64,
}

#[derive(Default)]
struct Replayed {
    exists: bool,
    has_movements: bool,
    is_retired: bool,
    on_hand: i64,
    reserved: i64,
    /// The reserved units after the last movement, whenever that occurred.
    last_reserved: i64,
    last_change: Option<UtcMillis>,
    /// The counts that stand. Only the last ones on each side of the wanted time are kept.
    counts: CountLog,
    /// When the late count that the row rests on was taken.
    rebased_at: Option<UtcMillis>,
}

/// The late counts on which rows rest.
#[derive(Debug, Default)]
pub struct LateCounts {
    /// When the first was taken. The second pass needs the movements that were committed from then on.
    pub earliest: Option<UtcMillis>,
    /// The number that are left out, because the changes after them may be trimmed.
    pub out_of_reach: u64,
}

/// Counts are withdrawn from the last one backwards, and hardly ever more than one.
const KEPT_COUNTS: usize = 4;

/// The stock at one time, as far as the ledger has been added.
pub struct PastStock {
    at: UtcMillis,
    table: RowTable<Replayed>,
    /// The quantities of the late counts up to `at`, by sequence number.
    late_counts: HashMap<u64, i64>,
    /// The item of the last row that a merge has adjusted. A rename empties the old row just before it creates the new one.
    merged_item: Option<String>,
    /// For a row that got its name after `at`, the name that it had then.
    earlier_names: RowTable<Option<String>>,
    /// For a row that was renamed by `at`, its next name.
    later_names: RowTable<Option<String>>,
    /// For an item that got a new unit, the last sequence number in its old one, and the factor between them.
    conversions: HashMap<String, (u64, u64)>,
}

impl PastStock {
    /// The ledger must have every record that was committed after `at`.
    #[must_use]
    pub fn new(at: UtcMillis) -> Self {
        Self {
            at,
            table: RowTable::default(),
            late_counts: HashMap::new(),
            merged_item: None,
            earlier_names: RowTable::default(),
            later_names: RowTable::default(),
            conversions: HashMap::new(),
        }
    }

    /// Notes a row's current state, which stands if all its movements are trimmed. Call it before adding any movement.
    pub fn set_row(&mut self, row: &Row) {
        let (on_hand, reserved) = (row.on_hand, row.reserved.cast_signed());
        self.table.entry(&row.store_id, &row.item_id).1 =
            Replayed { exists: true, on_hand, reserved, ..Replayed::default() };
    }

    /// Notes that the movements of `item` up to `after_seq` are in an old unit, of which one is `factor` of the current one. Call it
    /// before adding any movement.
    pub fn set_conversion(&mut self, item: &str, after_seq: u64, factor: u64) {
        self.conversions.insert(item.to_owned(), (after_seq, factor));
    }

    /// Restates a movement in its item's current unit. The count that converted the row then changes nothing.
    fn converted<'a>(&self, movement: &'a Movement) -> Cow<'a, Movement> {
        let mut converted = Cow::Borrowed(movement);
        let Some(&(after_seq, factor)) = self.conversions.get(&movement.item_id) else { return converted };
        let scaled = |qty: i64| qty.saturating_mul(factor.cast_signed());
        if movement.seq <= after_seq {
            let new = converted.to_mut();
            (new.qty, new.on_hand) = (scaled(new.qty), scaled(new.on_hand));
            new.reserved = new.reserved.saturating_mul(factor);
            new.counted = new.counted.map(|counted| counted.saturating_mul(factor));
            new.deficit = new.deficit.saturating_mul(factor);
        } else if movement.kind == "COUNTED"
            && movement.book_entry
            && movement.reason.as_deref() == Some(UNIT_CONVERSION)
        {
            converted.to_mut().qty = 0;
        }
        converted
    }

    /// Adds the next movement of the ledger.
    pub fn add(&mut self, movement: &Movement) {
        let movement = &*self.converted(movement);
        let occurred = self.occurred(movement);
        let is_of_merge = movement.reason_code.as_deref() == Some(ReasonCode::Merged.name());
        if movement.kind == "CREATED"
            && let Some((_, name)) = self.earlier_names.get_mut(&movement.store_id, &movement.item_id)
        {
            *name = None;
        }
        // The history of a row that was renamed afterwards goes on.
        if is_of_merge && movement.kind == "RETIRED" && occurred > self.at {
            return;
        }
        let is_late = movement.superseded && movement.occurred_at.is_some() && occurred <= self.at;
        if let Some(counted) = movement.stated_on_hand().filter(|_| is_late) {
            self.late_counts.insert(movement.seq, counted);
        }
        let earlier_name = name_in(&mut self.earlier_names, &movement.store_id, &movement.item_id);
        let item = earlier_name.as_deref().unwrap_or(&movement.item_id);
        self.add_to_row(item, movement, occurred);
        match movement.kind.as_str() {
            "ADJUSTED" if is_of_merge => self.merged_item = Some(item.to_owned()),
            "CREATED" if is_of_merge => self.rename(&movement.store_id, item, occurred),
            _ => {}
        }
    }

    /// Follows the last [`Self::add`]. The ledger lacks the records from before `trimmed_until`.
    pub fn rebase_on_late_counts(&mut self, trimmed_until: Option<UtcMillis>) -> LateCounts {
        let mut late = LateCounts::default();
        for (_, row) in self.table.rows_mut() {
            let Some(count) = row.counts.counts().iter().rfind(|count| count.at <= self.at) else { continue };
            let Some(counted) = self.late_counts.get(&count.seq) else { continue };
            if Some(count.at) < trimmed_until {
                late.out_of_reach += 1;
                continue;
            }
            row.on_hand = *counted;
            row.rebased_at = Some(count.at);
            late.earliest = Some(late.earliest.map_or(count.at, |earliest| earliest.min(count.at)));
        }
        late
    }

    /// Adds a movement of the second pass.
    pub fn add_after_late_count(&mut self, movement: &Movement) {
        let movement = &*self.converted(movement);
        let occurred = self.occurred(movement);
        if movement.goods_moved() == 0 || occurred > self.at {
            return;
        }
        let store = &movement.store_id;
        let mut item = name_in(&mut self.earlier_names, store, &movement.item_id)
            .unwrap_or_else(|| movement.item_id.clone());
        while let Some(later) = name_in(&mut self.later_names, store, &item) {
            item = later;
        }
        if let Some((_, row)) = self.table.get_mut(store, &item)
            && row.rebased_at.is_some_and(|counted_at| counted_at < occurred)
        {
            row.on_hand = row.on_hand.saturating_add(movement.goods_moved());
        }
    }

    fn occurred(&self, movement: &Movement) -> UtcMillis {
        time::parse(movement.occurred_at.as_ref().unwrap_or(&movement.at)).unwrap_or(self.at)
    }

    fn rename(&mut self, store: &str, new: &str, renamed_at: UtcMillis) {
        let Some(old) = self.merged_item.take().filter(|old| old != new) else { return };
        if renamed_at > self.at {
            self.earlier_names.entry(store, new).1 = Some(old);
            return;
        }
        let counts = std::mem::take(&mut self.table.entry(store, &old).1.counts);
        self.table.entry(store, new).1.counts = counts;
        self.later_names.entry(store, &old).1 = Some(new.to_owned());
    }

    fn add_to_row(&mut self, item: &str, movement: &Movement, occurred: UtcMillis) {
        let (_, row) = self.table.entry(&movement.store_id, item);
        let is_count = movement.kind == "COUNTED" || movement.withdraws_count();
        let (change, applies) =
            (if is_count { movement.qty } else { movement.goods_moved() }, occurred <= self.at);
        if !row.has_movements || (movement.kind == "CREATED" && applies) {
            let reserved = movement.reserved.cast_signed() - reserved_change(movement);
            let (exists, on_hand) = (movement.kind != "CREATED", movement.on_hand - change);
            *row = Replayed {
                exists,
                has_movements: true,
                on_hand,
                reserved,
                last_reserved: reserved,
                ..Replayed::default()
            };
        }
        if is_count {
            return row.add_count(movement, occurred, self.at);
        }
        if change != 0 {
            row.last_change = Some(occurred);
        }
        let reserved_change = movement.reserved.cast_signed() - row.last_reserved;
        row.last_reserved += reserved_change;
        if applies {
            (row.on_hand, row.reserved) =
                (row.on_hand.saturating_add(change), row.reserved + reserved_change);
            // Retiring a retired row removes it.
            row.exists = !(movement.kind == "RETIRED" && row.is_retired);
            row.is_retired = movement.kind == "RETIRED" || (row.is_retired && movement.kind != "REACTIVATED");
        }
    }

    /// The rows that existed at the time, or on which something had occurred by then.
    pub fn rows(&self) -> impl Iterator<Item = PastRow<'_>> {
        self.table.rows().filter(|(_, row)| row.exists).map(|(key, row)| {
            // Goods can leave before the reservation for them is entered.
            let ((store_id, item_id), reserved) = (self.table.ids(*key), row.reserved.max(0));
            PastRow { store_id, item_id, available: row.on_hand - reserved, reserved, on_hand: row.on_hand }
        })
    }
}

impl Replayed {
    fn add_count(&mut self, movement: &Movement, occurred: UtcMillis, wanted: UtcMillis) {
        let rest = self.counts.add(movement, self.last_change, |count, sign| {
            if count.at <= wanted {
                self.on_hand = self.on_hand.saturating_add(sign * count.difference);
                // A count at time 0 restates the opening stock, and does not show that the row existed.
                self.exists |= count.at > UtcMillis(0);
            }
        });
        // An unknown count that absorbed a change is trimmed or merged away, so the correction goes with its change.
        let applies =
            if movement.already_counted { self.last_change <= Some(wanted) } else { occurred <= wanted };
        if applies {
            self.on_hand = self.on_hand.saturating_add(rest);
        }
        let earlier = self.counts.counts().partition_point(|count| count.at <= wanted);
        if earlier > KEPT_COUNTS {
            self.counts.forget(0);
        } else if self.counts.counts().len() - earlier > KEPT_COUNTS {
            self.counts.forget(earlier);
        }
    }
}

fn name_in(names: &mut RowTable<Option<String>>, store: &str, item: &str) -> Option<String> {
    names.get_mut(store, item)?.1.clone()
}

/// A movement's change to the reserved units, for a row whose earlier movements are trimmed.
fn reserved_change(movement: &Movement) -> i64 {
    match movement.kind.as_str() {
        "RESERVED" | "BLOCKED" => movement.qty,
        "CONFIRMED" | "RELEASED" | "EXPIRED" | "WRITTEN_OFF" => -movement.qty,
        _ => 0,
    }
}
