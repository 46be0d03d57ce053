//! The effects of the events whose movements have not arrived, and the warnings that a till gets for them.
//!
//! This is an estimate for local reads. Only the cluster books an event.

use std::collections::{BTreeMap, HashMap};

use holdfast_sdk::model::{ItemId, MAX_TOTAL};
use rusqlite::params;

use super::report::{Report, Units};
use super::rows::StockRow;
use super::voids::{Target, voided_goods};
use super::warning::Warning;
use super::{EVENT_WINDOW_MS, View, to_json};
use crate::storage::{CountBasis, Entry, Outbox};

/// The number of events that one transaction takes in.
const EVENTS_AT_ONCE: usize = 2000;
/// The stored effect of a void of a count is this, followed by the id of the count.
const WITHDRAWS: &str = "withdraws ";
const INSERT_PENDING: &str = "INSERT INTO pending VALUES (?, ?, ?, ?, ?, ?, ?)";

/// How an event changes a row. `qty` is the change to on hand, except for a count.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    Free,
    /// The units were committed to an order, so `reserved` changes with them.
    Committed,
    Blocked,
    Count,
}

impl Effect {
    const ALL: [Self; 4] = [Self::Free, Self::Committed, Self::Blocked, Self::Count];

    const fn name(self) -> &'static str {
        match self {
            Self::Free => "free",
            Self::Committed => "committed",
            Self::Blocked => "blocked",
            Self::Count => "count",
        }
    }
}

#[derive(Clone, Copy)]
struct Change {
    occurred_ms: i64,
    effect: Effect,
    qty: i64,
}

/// What an event says about one item.
pub struct ReportedChange {
    pub item: String,
    /// The event's type.
    pub kind: String,
    pub occurred_ms: i64,
    /// The change to on hand, or the units that were counted.
    pub qty: i64,
    /// Whether the event states this item and quantity, as opposed to a kit, a case or a label.
    pub is_direct: bool,
    /// Whether the goods moved before the row's last count, and were reported after it.
    pub is_absorbed: bool,
}

/// A row with pending changes applied.
pub(super) struct Shelf {
    pub row: StockRow,
    pub events: usize,
    counted_ms: Option<i64>,
    /// The units that pending hand-overs took beyond those committed. A void does not reserve them.
    beyond_committed: u64,
    /// The same for waste and blocked units.
    beyond_blocked: u64,
}

impl Shelf {
    /// Applies a change. A count absorbs the changes that occurred before it, whether they were applied earlier or later.
    fn apply(&mut self, Change { occurred_ms, effect, qty }: Change) {
        let (row, is_counted) = (&mut self.row, self.counted_ms.is_some_and(|at| occurred_ms <= at));
        let mut on_hand = row.on_hand();
        match effect {
            Effect::Count if self.counted_ms.is_some_and(|at| occurred_ms < at) => {}
            Effect::Count => (on_hand, self.counted_ms) = (qty, Some(occurred_ms)),
            _ if is_counted => {}
            _ => {
                on_hand =
                    on_hand.saturating_add(qty).clamp(-MAX_TOTAL.cast_signed(), MAX_TOTAL.cast_signed());
            }
        }
        let held = match effect {
            Effect::Committed => Some((&mut row.committed, &mut self.beyond_committed)),
            Effect::Blocked => Some((&mut row.blocked, &mut self.beyond_blocked)),
            Effect::Free | Effect::Count => None,
        };
        if let Some((held, beyond)) = held {
            let net = qty.saturating_add_unsigned(*held).saturating_sub_unsigned(*beyond);
            *beyond = net.min(0).unsigned_abs();
            let before = std::mem::replace(held, net.max(0).unsigned_abs().min(MAX_TOTAL));
            row.reserved = row.reserved.saturating_sub(before) + *held;
        }
        row.available = on_hand.saturating_sub_unsigned(row.reserved);
        self.events += 1;
    }

    /// How many of the `qty` units that have just left were promised to carts and orders.
    fn promised_among(&self, qty: u64) -> u64 {
        let promised = self.row.reserved.saturating_sub(self.row.blocked);
        qty.min(promised).min(self.row.available.min(0).unsigned_abs())
    }
}

impl View {
    /// Takes in the events that the outbox has and the view lacks. Returns the warnings by event number.
    pub fn catch_up(&mut self, outbox: &mut Outbox) -> rusqlite::Result<BTreeMap<u64, Vec<Warning>>> {
        let (mut warnings, mut shelves) = (BTreeMap::new(), HashMap::new());
        while self.state.derived_through < outbox.last_number() {
            // An outbox that cannot be read reports that itself.
            let entries = outbox.read(self.state.derived_through, EVENTS_AT_ONCE).unwrap_or_default();
            let through = entries.last().map(|last| last.number);
            let Some(through) = through
                .or((outbox.pruned_through() > self.state.derived_through).then(|| outbox.pruned_through()))
            else {
                break;
            };
            self.write(|view| {
                for entry in &entries {
                    entry.insert(&view.connection)?;
                    let found = view.add_pending(entry, outbox, &mut shelves)?;
                    warnings.extend((!found.is_empty()).then_some((entry.number, found)));
                }
                view.state.derived_through = through;
                Ok(())
            })?;
            if shelves.len() > EVENTS_AT_ONCE {
                shelves.clear();
            }
        }
        Ok(warnings)
    }

    /// `shelves` caches the rows that earlier events have changed, because reading one means summing its pending events.
    fn add_pending(
        &self,
        entry: &Entry,
        outbox: &mut Outbox,
        shelves: &mut HashMap<String, Option<Shelf>>,
    ) -> rusqlite::Result<Vec<Warning>> {
        let Some(report) = Report::of(&entry.body).filter(|_| entry.fault.is_none()) else {
            return Ok(Vec::new());
        };
        // The cluster books an id once, so a second event with it has no effect here either.
        let is_reused = outbox.has_reused_id(entry);
        let target = match &report.voids_event_id {
            Some(voided) if !is_reused => self.add_void(entry, voided.as_str(), outbox)?,
            _ => None,
        };
        let changes = match &target {
            Some(target) => self.changes_of_void(entry, target, shelves)?,
            None if is_reused || self.is_voided(&entry.event_id, outbox)? => Vec::new(),
            None => self.changes(&report)?,
        };
        // The movements of a reinstated event have its own id.
        let booked_as = target.as_ref().filter(|it| !it.is_voided).map_or(&entry.event_id, |it| &it.event_id);
        let mut warnings = self.stop_sale_warnings(&report)?;
        if is_reused {
            warnings.push(Warning::reused_id(report.item(), &entry.event_id));
        } else if report.occurred_at.get().0 < entry.accepted_ms - EVENT_WINDOW_MS {
            warnings.push(Warning::too_old(report.item()));
        }
        if changes.is_empty() && self.lacks_weight(&report)? {
            warnings.push(Warning::weight_required(report.item()));
        }
        for (part, (item, change)) in changes.into_iter().enumerate() {
            if !shelves.contains_key(&item) {
                let shelf = self.row_or_opening(&item)?.map(|row| self.shelf(&item, row)).transpose()?;
                shelves.insert(item.clone(), shelf);
            }
            let Change { occurred_ms, effect, qty } = change;
            let mut insert = self.connection.prepare_cached(INSERT_PENDING)?;
            insert.execute(params![item, booked_as, entry.number, part, occurred_ms, effect.name(), qty])?;
            let Some(shelf) = shelves.get_mut(&item).and_then(Option::as_mut) else {
                warnings.extend(self.state.cursor.is_some().then(|| Warning::unknown(item)));
                continue;
            };
            let available = shelf.row.available;
            shelf.apply(change);
            let taken =
                shelf.promised_among(available.saturating_sub(shelf.row.available).max(0).unsigned_abs());
            if taken > 0 && effect != Effect::Count && report.voids_event_id.is_none() {
                warnings.push(Warning::promised(item, taken));
            }
        }
        Ok(warnings)
    }

    /// The changes that take back or reinstate the target of a void.
    fn changes_of_void(
        &self,
        void: &Entry,
        target: &Target,
        shelves: &mut HashMap<String, Option<Shelf>>,
    ) -> rusqlite::Result<Vec<(String, Change)>> {
        let mut changes = self.changes(&target.report)?;
        let [(item, Change { effect: Effect::Count, occurred_ms, .. })] = &changes[..] else {
            if target.is_voided {
                changes.iter_mut().for_each(|(_, change)| change.qty = -change.qty);
            }
            return Ok(changes);
        };
        shelves.remove(item);
        let withdrawal = format!("{WITHDRAWS}{}", target.event_id);
        if !target.is_voided {
            self.connection
                .execute("DELETE FROM pending WHERE item = ? AND effect = ?", [item, &withdrawal])?;
            let is_booked = self.booked_counts(item)?.seq_of(&target.event_id).is_some();
            return Ok(if is_booked { Vec::new() } else { changes });
        }
        self.remove_pending(item, &target.event_id)?;
        self.connection.execute(
            INSERT_PENDING,
            params![item, void.event_id, void.number, 0, occurred_ms, withdrawal, 0],
        )?;
        Ok(Vec::new())
    }

    fn changes(&self, report: &Report) -> rusqlite::Result<Vec<(String, Change)>> {
        let (effect, sign) = match report.kind.as_str() {
            "COUNT" => (Effect::Count, 1),
            "FULFILLMENT" => (Effect::Committed, -1),
            "WASTE" if report.block_id.is_some() => (Effect::Blocked, -1),
            "SALE" | "WASTE" => (Effect::Free, -1),
            "ADJUSTMENT" => (Effect::Free, report.qty.unwrap_or(0).signum()),
            "SUBSTITUTION" => return Ok(Vec::new()),
            _ => (Effect::Free, 1),
        };
        let (item_id, code) = (report.item_id.clone(), report.code.clone());
        let own = report.qty.or(report.counted).map(|qty| Units { item_id, code, qty });
        let (mut changes, occurred_ms) = (Vec::new(), report.occurred_at.get().0);
        let rule = report.qty_rule();
        for units in own.iter().chain(report.lines.iter().flatten()) {
            let stated = units.qty.unsigned_abs();
            let (item, whole) = match (&units.item_id, &units.code) {
                (Some(item), _) if effect == Effect::Count => {
                    (self.stocked_as(item.clone())?.to_string(), Some(stated))
                }
                (Some(item), _) => self.units_of(item.as_str(), false, stated, rule, Some(occurred_ms))?,
                (None, code) => {
                    self.units_of(code.as_deref().unwrap_or_default(), true, stated, rule, Some(occurred_ms))?
                }
            };
            // The cluster refuses the whole event.
            let Some(whole) = whole else { return Ok(Vec::new()) };
            let parts = match effect {
                Effect::Count => vec![(item, 1)],
                _ => self
                    .parts_of(item, Some(occurred_ms))?
                    .into_iter()
                    .map(|(part, per)| (part, per.get()))
                    .collect(),
            };
            for (part, per_kit) in parts {
                if self.catalog_item(&part)?.is_some_and(|entry| !entry.tracked) {
                    continue;
                }
                let qty = whole.saturating_mul(per_kit).min(MAX_TOTAL);
                changes.push((part, Change { occurred_ms, effect, qty: sign * qty.cast_signed() }));
            }
        }
        Ok(changes)
    }

    /// What an entry says has happened on the shelf, whether or not the cluster books it that way. A void of a count says nothing.
    pub fn reported_changes(
        &self,
        entry: &Entry,
        outbox: &mut Outbox,
    ) -> rusqlite::Result<Vec<ReportedChange>> {
        let Some(own) = Report::of(&entry.body).filter(|_| entry.fault.is_none()) else {
            return Ok(Vec::new());
        };
        let kind = own.kind.clone();
        let Some((report, sign)) = voided_goods(own, outbox) else { return Ok(Vec::new()) };
        let changes = self.changes(&report)?;
        let is_whole_row = changes.len() == 1;
        let stated = report.qty.or(report.counted).map(i64::abs);
        let changes =
            changes.into_iter().filter(|(_, change)| change.effect != Effect::Count || kind == "COUNT");
        let reported = changes.map(|(item, change)| {
            let counted_ms = self.counted_ms(&item)?.filter(|_| change.effect != Effect::Count);
            Ok(ReportedChange {
                item,
                kind: kind.clone(),
                occurred_ms: change.occurred_ms,
                qty: sign * change.qty,
                is_direct: is_whole_row && stated == Some(change.qty.abs()),
                is_absorbed: counted_ms.is_some_and(|ms| change.occurred_ms <= ms && ms < entry.accepted_ms),
            })
        });
        reported.collect()
    }

    /// Whether the event names a weighed item by a label, and leaves its weight open.
    pub fn lacks_weight(&self, report: &Report) -> rusqlite::Result<bool> {
        let Some(qty) = report.qty.or(report.counted) else { return Ok(false) };
        let at_ms = Some(report.occurred_at.get().0);
        let rule = report.qty_rule();
        Ok(self.units_of(&report.item(), report.code.is_some(), qty.unsigned_abs(), rule, at_ms)?.1.is_none())
    }

    /// The names of pending goods that have no row. If one has since been merged or mapped, its item's row lacks those events.
    pub fn pending_without_row(&self) -> rusqlite::Result<Vec<String>> {
        let sql =
            "SELECT item, max(number) FROM pending WHERE item NOT IN (SELECT item FROM stock) GROUP BY item";
        let found: Vec<(String, u64)> = self
            .connection
            .prepare_cached(sql)?
            .query_map([], |row| row.try_into())?
            .collect::<Result<_, _>>()?;
        Ok(found
            .into_iter()
            .filter(|(_, last)| self.state.delivery.is_pending(*last))
            .map(|(item, _)| item)
            .collect())
    }

    /// The items whose local balances include one of these events.
    pub fn items_pending_for(&self, numbers: &[u64]) -> rusqlite::Result<Vec<String>> {
        let sql = "SELECT DISTINCT item FROM pending WHERE number IN (SELECT value FROM json_each(?))";
        self.connection.prepare_cached(sql)?.query_map([to_json(&numbers)], |row| row.get(0))?.collect()
    }

    /// Removes the oldest pending booking of an event. It has several if it has been voided and reinstated.
    pub(super) fn remove_pending(&self, item: &str, event_id: &str) -> rusqlite::Result<()> {
        let sql = "DELETE FROM pending WHERE item = ?1 AND event_id = ?2
                   AND number = (SELECT min(number) FROM pending WHERE item = ?1 AND event_id = ?2)";
        self.connection.prepare_cached(sql)?.execute([item, event_id]).map(drop)
    }

    /// Takes events out of local reads that the rows include, although earlier ones are still to be delivered.
    pub fn settle_ahead(&mut self, numbers: &[u64]) -> rusqlite::Result<()> {
        let sql = "DELETE FROM pending WHERE number IN (SELECT value FROM json_each(?))";
        self.connection.execute(sql, [to_json(&numbers)]).map(drop)
    }

    /// Applies an item's pending changes to its row, in the order in which they occurred. At equal times a count comes last.
    pub(super) fn shelf(&self, item: &str, row: StockRow) -> rusqlite::Result<Shelf> {
        let sql = "SELECT number, occurred_ms, effect, qty FROM pending WHERE item = ?";
        let mut select = self.connection.prepare_cached(sql)?;
        let (mut stored, mut changes, mut withdrawn) = (select.query([item])?, Vec::new(), Vec::new());
        while let Some(row) = stored.next()? {
            let (number, name) = (row.get::<_, u64>(0)?, row.get_ref(2)?.as_str().unwrap_or_default());
            let effect = Effect::ALL.into_iter().find(|effect| effect.name() == name).unwrap_or(Effect::Free);
            if !self.state.delivery.is_pending(number) {
                continue;
            }
            if let Some(count) = name.strip_prefix(WITHDRAWS) {
                withdrawn.push(count.to_owned());
            } else {
                changes.push((number, Change { occurred_ms: row.get(1)?, effect, qty: row.get(3)? }));
            }
        }
        changes.sort_unstable_by_key(|(number, change)| {
            (change.occurred_ms, change.effect == Effect::Count, *number)
        });
        let counted_ms = if changes.is_empty() { None } else { self.counted_ms(item)? };
        let mut shelf = Shelf { row, events: 0, counted_ms, beyond_committed: 0, beyond_blocked: 0 };
        if !withdrawn.is_empty() {
            let mut booked = self.booked_counts(item)?;
            for count in withdrawn {
                let Some(qty) = booked.withdraw(&count) else { continue };
                shelf.row.available = shelf.row.available.saturating_add(qty);
                (shelf.events, shelf.counted_ms) = (shelf.events + 1, booked.latest_ms());
            }
        }
        changes.into_iter().for_each(|(_, change)| shelf.apply(change));
        Ok(shelf)
    }

    /// The feed position at the time of a count, or `None` if there is no cursor or the row has moved since.
    pub fn count_basis(&self, count: &Report, occurred_ms: i64) -> rusqlite::Result<Option<CountBasis>> {
        let Some((item, _)) = self.changes(count)?.pop() else { return Ok(None) };
        let has_not_moved = self.feed_row(&item)?.is_some_and(|(_, changed_ms)| changed_ms <= occurred_ms);
        let cursor = self.state.cursor.clone().filter(|_| has_not_moved);
        let current_at_ms = self.state.current_at_ms;
        Ok(cursor.and_then(|cursor| {
            Some(CountBasis {
                item: ItemId::new(item).ok()?,
                epoch: cursor.epoch?,
                seq: cursor.seq,
                current_at_ms,
                source: None,
            })
        }))
    }
}
