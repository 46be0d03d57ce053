//! Checks the invariants of a frozen state, optionally against a replay of the ledger. [`Violation::invariant`] lists their numbers.

pub mod compact;
mod open_work;
mod orders;
mod replay;
mod replayed_row;
mod report;

use std::collections::BTreeMap;

pub use compact::CompactReplay;
pub use replay::Replay;
pub use report::{Audit, STRANDED_UNITS, Violation};

use self::open_work::{LineKey, OpenWork};
use crate::tables::rows::RowNames;
use crate::tables::transfers::unbalanced_items;
use crate::tables::{Hold, Row, RowSlot, rows};
use crate::{Frozen, HoldKind, RowKey, Seq};

/// Placeholder hashes of a store id and an item id, for comparing the digests of two rows that are known to have the same key.
const PLACEHOLDER_NAMES: RowNames = RowNames { store: 0, item: 0 };

impl Frozen {
    /// Checks every invariant that needs no ledger: row totals, reserved quantities, hold lines and status, dedup keys and orders
    /// (1 to 3, 5 and 6). Also recomputes the state's digest from the records and compares it with the stored one.
    #[must_use]
    pub fn audit(&self) -> Audit {
        let mut audit = Audit::default();
        let recomputed = self.recomputed();
        // Units that model version 7 has *stranded* on a removed row explain a wrong stock digest, and are reported as such.
        let is_explained = self.explains(recomputed);
        if is_explained && recomputed != self.sums {
            audit.fault(STRANDED_UNITS, || {
"a cancelled transfer has returned units to a removed row: run `holdfast cluster raise-model-version` to restore them".to_owned() });
        }
        let reserved = self.audit_holds(&mut audit);
        self.audit_rows(&mut audit, &reserved);
        self.audit_row_extras(&mut audit);
        self.audit_preorders(&mut audit);
        self.audit_items(&mut audit);
        self.audit_keys(&mut audit);
        self.audit_orders(&mut audit);
        self.audit_launches(&mut audit);
        self.audit_registry(&mut audit);
        if !is_explained {
            audit.fault(0, || "the digest does not match the records".to_owned());
        }
        audit
    }

    /// Like [`Self::audit`], and also checks that the state matches a replay of the ledger (invariant 4). `replay` must cover at
    /// least [`Self::ledger_start`] to [`Self::last_seq`]. For rows older than the start of a trimmed ledger, balances are checked
    /// but lifetime totals are not.
    #[must_use]
    pub fn audit_with(&self, replay: &Replay) -> Audit {
        self.audit_from(self.ledger_start(), replay)
    }

    /// Like [`Self::audit_with`], but `replay` only needs to begin at or before `start`. Use it if the available ledger begins
    /// later than [`Self::ledger_start`].
    #[must_use]
    pub fn audit_from(&self, start: Seq, replay: &Replay) -> Audit {
        let slot_of =
            |row: &Row, _| replay.rows.slot_of(self.stores.text(row.store), self.items.text(row.item));
        self.audit_against(start, &replay.work, slot_of, |audit| self.audit_replayed_rows(audit, replay))
    }

    /// Audits against either kind of replay. `slot_of` maps a row and its slot to the row's slot in the replay.
    fn audit_against(
        &self,
        start: Seq,
        work: &OpenWork,
        slot_of: impl Fn(&Row, RowSlot) -> Option<u32>,
        audit_rows: impl FnOnce(&mut Audit),
    ) -> Audit {
        let mut audit = self.audit();
        let (first, last, end) = (work.first, work.last_seq, self.last_seq());
        audit.movements = (last.0 + 1).saturating_sub(first.0);
        if first > start || last != end {
            audit.fault(4, || format!("replayed records {first} to {last}, expected {start} to {end}"));
            return audit;
        }
        audit_rows(&mut audit);
        self.audit_replayed_holds(&mut audit, work, slot_of);
        self.audit_replayed_shortfalls(&mut audit, work);
        self.audit_replayed_orders(&mut audit, work);
        audit
    }

    fn row_name(&self, row: &Row) -> String {
        format!("row {}/{}", self.stores.text(row.store), self.items.text(row.item))
    }

    /// Compares each stock row in the state with the row that `replay` rebuilt from the ledger.
    fn audit_replayed_rows(&self, audit: &mut Audit, replay: &Replay) {
        let mut matched = 0;
        for (ix, row) in RowSlot::all().zip(self.rows.iter()).filter(|(_, row)| !row.removed) {
            let (store, item) = (self.stores.text(row.store), self.items.text(row.item));
            let same = match replay.rows.slot_of(store, item).and_then(|place| replay.rows.row(place)) {
                // The ledger may lack a row only if all of the row's movements were trimmed.
                None => row.last_seq < replay.first_seq().0,
                Some(replayed) => {
                    matched += usize::from(!replayed.maybe_gone);
                    let replayed_row = &replayed.row;
                    let balances = |row: &Row| (row.available, row.reserved, row.version, row.last_seq);
                    let same_sums = || {
                        replayed_row.digest(PLACEHOLDER_NAMES)
                            == Row { number: replayed_row.number, ..row.clone() }.digest(PLACEHOLDER_NAMES)
                    };
                    balances(replayed_row) == balances(row)
                        && replayed.extra == self.extras.get(ix)
                        && (!replayed.whole || same_sums())
                }
            };
            if !same {
                audit.fault(4, || format!("row {store}/{item} does not match the ledger"));
            }
        }
        let expected = replay.rows.iter().filter(|replayed| !replayed.maybe_gone).count();
        if expected != matched {
            audit
                .fault(4, || format!("{} rows of the ledger are missing from the state", expected - matched));
        }
        if replay.first_seq() == Seq(1)
            && replay.stock_digest() != self.sums.stock
            && !audit.has_stranded_units()
        {
            audit.fault(4, || "the ledger does not match the stock part of the digest".to_owned());
        }
    }

    /// Compares the reserved quantity of each hold line with the replayed quantity.
    fn audit_replayed_holds(
        &self,
        audit: &mut Audit,
        work: &OpenWork,
        slot_of: impl Fn(&Row, RowSlot) -> Option<u32>,
    ) {
        let mut matched = 0;
        for hold in self.holds() {
            // The ledger can also start among the movements that created a hold.
            let is_older =
                work.is_trimmed() && (hold.made_seq < work.first.0 || work.first_hold == Some(hold.id));
            for line in hold.lines.iter().filter(|line| line.reserved > 0) {
                let slot = slot_of(self.rows.get(line.row), line.row);
                let open = slot.and_then(|slot| work.open.get(&LineKey::of(hold.id, slot)));
                matched += usize::from(open.is_some());
                let same = open.map_or(is_older, |&open| open == line.reserved);
                if !same {
                    let (id, reserved) = (hold.id, line.reserved);
                    audit.fault(4, || format!("hold {id}: {reserved} reserved, but the ledger disagrees"));
                }
            }
        }
        let expected = work.open.len();
        if expected != matched {
            audit.fault(4, || {
                format!("{} open hold lines of the ledger are missing from the state", expected - matched)
            });
        }
    }

    /// Compares each item's total transfer shortfall with the replayed total.
    fn audit_replayed_shortfalls(&self, audit: &mut Audit, work: &OpenWork) {
        for (number, item) in (0_u32..).zip(self.items.iter()) {
            let known = (number as usize) < self.item_sums.len();
            let shortfall = if known { self.item_sums.get(number).shortfall } else { 0 };
            let replayed = work.shortfalls.get(item).copied().unwrap_or_default();
            let same = if work.is_trimmed() { replayed <= shortfall } else { replayed == shortfall };
            if !same {
                audit
                    .fault(4, || format!("item {item}: shortfall is {shortfall}, the ledger has {replayed}"));
            }
        }
    }

    /// Checks each hold, and returns the row slot and the reserved quantity of each open line, ordered by slot.
    fn audit_holds(&self, audit: &mut Audit) -> Vec<(RowSlot, u64)> {
        let mut reserved = Vec::with_capacity(self.holds().flat_map(Hold::reserved_lines).count());
        for hold in self.holds() {
            audit.holds += 1;
            reserved.extend(hold.reserved_lines());
            for line in hold.lines.iter() {
                if !line.is_consistent() {
                    audit.fault(3, || format!("hold {}: a line's quantities do not add up", hold.id));
                }
            }
            // A cart can be emptied, and all goods of an unpaid order can have been handed over.
            let may_be_empty = hold.ended_by.is_none()
                && hold.kind == HoldKind::Reservation
                && (hold.order.is_none() || !hold.is_emptied());
            if hold.is_open() != hold.ended_by.is_none() && !may_be_empty {
                audit.fault(3, || format!("hold {}: {:?} does not match its lines", hold.id, hold.status()));
            }
        }
        reserved.sort_unstable();
        reserved
    }

    /// Checks that each row's on hand equals its lifetime totals, that its reserved quantity equals its hold lines in `reserved` (sorted by
    /// slot), and that a removed row is empty.
    fn audit_rows(&self, audit: &mut Audit, mut reserved: &[(RowSlot, u64)]) {
        for (ix, row) in RowSlot::all().zip(self.rows.iter()) {
            audit.rows += u64::from(!row.removed);
            let key = || self.row_name(row);
            if i128::from(row.on_hand()) != row.accounted() {
                let (on_hand, accounted) = (row.on_hand(), row.accounted());
                audit.fault(1, || format!("{}: on hand is {on_hand}, its totals give {accounted}", key()));
            }
            let lines;
            (lines, reserved) =
                reserved.split_at(reserved.iter().take_while(|&&(slot, _)| slot == ix).count());
            let held: u128 = lines.iter().map(|&(_, qty)| u128::from(qty)).sum();
            if u128::from(row.reserved) != held {
                // Stranded blocks keep their holds, but their row may no longer reserve their units.
                let lacks_blocks = held
                    .checked_sub(row.reserved.into())
                    .is_some_and(|units| units <= self.extras.get(ix).blocked.into());
                audit.fault(if lacks_blocks { audit.stranded_or(2) } else { 2 }, || {
                    format!("{}: reserved is {}, its holds reserve {held}", key(), row.reserved)
                });
            }
            if row.has_stranded_units() {
                audit.fault(audit.stranded_or(1), || format!("{}: removed, but not empty", key()));
            }
        }
    }

    /// Checks that each row's committed and blocked quantities are what the holds of those kinds reserve.
    fn audit_row_extras(&self, audit: &mut Audit) {
        // Start from each row's [committed, blocked], and subtract what the holds reserve. Nothing must remain.
        let mut parts: BTreeMap<RowSlot, [i128; 2]> = self
            .extras
            .iter()
            .map(|(row, extra)| (row, [extra.committed, extra.blocked].map(i128::from)))
            .filter(|(_, parts)| *parts != [0, 0])
            .collect();
        for hold in self.holds() {
            let part = match hold.kind {
                HoldKind::Reservation => continue,
                HoldKind::Committed => 0,
                HoldKind::Block => 1,
            };
            if hold.deadline().is_some() {
                audit.fault(3, || format!("hold {}: it is {:?} and has a deadline", hold.id, hold.kind));
            }
            for (row, qty) in hold.reserved_lines() {
                parts.entry(row).or_default()[part] -= i128::from(qty);
            }
        }
        for (row, [committed, blocked]) in parts.into_iter().filter(|(_, excess)| *excess != [0, 0]) {
            let RowKey { store, item } = rows::key(self.rows.get(row), &self.stores, &self.items);
            audit.fault(2, || format!("row {store}/{item}: committed and blocked differ from its holds by {committed} and {blocked}"));
        }
    }

    /// Checks, for each item across all stores, that every unit sent has arrived, is in transit or was booked as a shortfall.
    /// Merged items count as one, because units may leave under one id and arrive under the other.
    fn audit_items(&self, audit: &mut Audit) {
        let unbalanced = unbalanced_items(&self.rows, &self.transfers, &self.item_sums);
        // Scan the catalog for aliases only if some item is unbalanced.
        let entries = self.catalog.iter().take_while(|_| !unbalanced.is_empty());
        let aliases =
            BTreeMap::from_iter(entries.filter_map(|it| Some((it.id(), it.view()?.tagged.merged_into?))));
        let mut balances: BTreeMap<&str, i128> = BTreeMap::new();
        for (item, balance) in unbalanced {
            let mut item = self.items.text(item).as_str();
            while let Some(into) = aliases.get(item) {
                item = into.as_str();
            }
            *balances.entry(item).or_default() += balance;
        }
        for (item, balance) in balances.into_iter().filter(|&(_, balance)| balance != 0) {
            audit.fault(audit.stranded_or(1), || {
                format!("item {item}: {balance} transferred units are unaccounted for")
            });
        }
    }

    /// Checks that neither dedup table contains an id twice.
    fn audit_keys(&self, audit: &mut Audit) {
        for (name, table) in [("key", &self.keys), ("event", &self.events)] {
            let mut ids: Vec<u128> = table.iter().map(|record| record.id).collect();
            ids.sort_unstable();
            if ids.windows(2).any(|pair| pair[0] == pair[1]) {
                audit.fault(5, || format!("the {name} dedup table has a duplicate record"));
            }
        }
    }

    /// Checks that no row has more pre-ordered units than its shortage, or than its incoming units with an expected date.
    fn audit_preorders(&self, audit: &mut Audit) {
        let mut dated: BTreeMap<RowSlot, u128> = BTreeMap::new();
        let incoming = self.transfers().filter(|transfer| transfer.is_incoming());
        for transfer in incoming.filter(|transfer| transfer.expected_at().is_some()) {
            *dated.entry(transfer.to).or_default() += u128::from(transfer.in_transit());
        }
        for (ix, extra) in self.extras.iter() {
            let (row, preordered) = (self.rows.get(ix), extra.preordered);
            let incoming = dated.get(&ix).copied().unwrap_or_default();
            if preordered > row.shortage() || u128::from(preordered) > incoming {
                audit.fault(2, || {
                    format!(
                        "{}: {preordered} pre-ordered units exceed its shortage or its deliveries",
                        self.row_name(row)
                    )
                });
            }
        }
    }
}

#[cfg(test)]
mod tests;
