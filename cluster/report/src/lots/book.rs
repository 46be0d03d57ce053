//! The lots of all rows. It takes the ledger's movements in order, and ignores the items that have never had a lot.

use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};

use holdfast_model::{
    HoldId, ItemId, Lot, LotCode, Movement, MovementKind, NotePurpose, ReasonCode, Seq, StoreId, TransferId,
    UtcMillis, codec,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::blocking::ItemRules;
use super::history::{History, LotBlock, Mark, MarkKind, Position};
use super::marking::{blank_mark, hold_of, mark_of, may_revise, position_of_change};
use super::saving::{Stay, Unsaved};
use super::shelf::{Cargo, Portion, Shelf};
use super::{DAY_MS, WINDOW_DAYS};
use crate::books::Poster;
use crate::{Lookup, row_chain};

/// The most rows that one movement updates through transfers. Shipments that go in a circle within one millisecond may never settle.
const MAX_PROPAGATED: usize = 10_000;

/// The changes of a row's stock on hand that a movement has posted, each with the time at which it occurred.
type Changes<'a> = &'a [(UtcMillis, i64)];

/// The part of a row that every movement reads or changes.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Head {
    pub on_hand: i64,
    pub blocked: u64,
    pub last_seq: Seq,
    /// No change of the stock lies after this position.
    newest_change: Option<Position>,
    last_mark: Option<Position>,
    has_withdrawn: bool,
    holds: Vec<HoldId>,
    /// The oldest ledger record from which the row's history is derived.
    pub needs: Option<Seq>,
}

/// A row. Its parts are encoded, because a chain has millions of rows, and most movements need neither.
#[derive(Default)]
pub(super) struct Row {
    pub head: Head,
    /// The [`Outcome`], which lists read.
    pub outcome: Box<[u8]>,
    /// The [`History`].
    pub history: Box<[u8]>,
}

/// The shelf after the last mark, the blocks, and their last movement.
pub(super) type Outcome = (Shelf, Vec<LotBlock>, Seq);

pub(super) fn decode<T: DeserializeOwned + Default>(bytes: &[u8]) -> T {
    if bytes.is_empty() {
        T::default()
    } else {
        codec::decode(bytes).expect("the book has encoded these bytes")
    }
}

/// How far back the book has followed an item's rows.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Start {
    /// Movements that were recorded before this time have no marks.
    since: UtcMillis,
    /// When the first lot was recorded, as long as the rows can be derived again from an earlier time.
    pub first_lot_at: Option<UtcMillis>,
}

#[derive(Default)]
pub(super) struct Item {
    pub start: Start,
    pub rows: BTreeMap<StoreId, Row>,
    /// The stores whose histories have a transfer.
    routes: HashMap<TransferId, Vec<StoreId>>,
    /// The lots that have both a code and a date, each with the number of rows that know it.
    pub dated_codes: BTreeMap<Lot, u32>,
    /// The rules and the dated codes with which the leader has reviewed all rows but the `unreviewed` ones.
    pub reviewed_with: Option<(ItemRules, Vec<Lot>)>,
    pub unreviewed: BTreeSet<StoreId>,
}

/// The lots of one row, now.
pub struct RowLots {
    /// The row's store.
    pub store: StoreId,
    /// The row's item.
    pub item: ItemId,
    /// Its units by lot.
    pub shelf: Shelf,
    pub(super) on_hand: i64,
    pub(super) blocked: u64,
    pub(super) blocks: Vec<LotBlock>,
    pub(super) last_block: Seq,
}

/// The lots of every row whose item has had one.
#[derive(Default)]
pub struct LotBook {
    pub(super) items: HashMap<ItemId, Item>,
    /// Each store's rows, with the [`Shelf::first_expiry`] of their outcomes.
    pub(super) by_store: BTreeMap<StoreId, BTreeMap<ItemId, i32>>,
    /// The items that have unreviewed rows, or whose rules may have changed.
    pub(super) unreviewed: BTreeSet<ItemId>,
    pub(super) unsaved: Unsaved,
}

impl LotBook {
    /// Whether [`Self::add`] needs a movement.
    #[must_use]
    #[inline]
    pub fn concerns(&self, movement: &Movement) -> bool {
        movement.lot_note().is_some()
            || (!self.items.is_empty()
                && (self.items.contains_key(&movement.item) || merged_from(movement).is_some()))
    }

    /// Adds the next movement that it [concerns](Self::concerns), with the changes of the stock on hand that it has posted.
    pub fn add(&mut self, movement: &Movement, changes: Changes<'_>, lookup: &impl Lookup) {
        let note = movement.lot_note();
        let old_row = merged_from(movement)
            .and_then(|seq| lookup.movement(seq))
            .filter(|old| self.items.contains_key(&old.item));
        if note.is_none() && old_row.is_none() && !self.items.contains_key(&movement.item) {
            return;
        }
        let now = movement.at_utc;
        let start = Start { since: now, first_lot_at: Some(now) };
        let item =
            self.items.entry(movement.item.clone()).or_insert_with(|| Item { start, ..Item::default() });
        if !item.rows.contains_key(&movement.store) {
            let since = item.start.since.max(UtcMillis(now.0 - WINDOW_DAYS * DAY_MS));
            self.apply_again(recorded_since(since, movement, lookup), lookup);
        }
        for other in note.iter().flat_map(|note| &note.other_rows).filter_map(|seq| lookup.movement(*seq)) {
            if !self.items[&movement.item].rows.contains_key(&other.store) {
                self.follow(&other);
            }
        }
        if let Some(NotePurpose::Carried { as_of, figures }) = note.and_then(|note| note.purpose.as_ref()) {
            return self.restore_carried(movement, *as_of, figures.as_bytes(), lookup);
        }
        self.apply(movement, changes, lookup);
        if let Some(old) = old_row {
            self.merge(&old, movement);
        } else if let Some(mark) = note.and_then(|_| mark_of(movement, lookup)) {
            self.read_back(&movement.item, mark.position.0, now, lookup);
        }
    }

    /// The rows of a store, or only those of `items`.
    #[must_use]
    pub fn rows_of_store(&self, store: &StoreId, items: Option<&[ItemId]>, now: UtcMillis) -> Vec<RowLots> {
        let row = |item: &ItemId| self.items.get(item)?.lots(store, item, now);
        match items {
            Some(items) => items.iter().filter_map(row).collect(),
            None => self.by_store.get(store).into_iter().flat_map(BTreeMap::keys).filter_map(row).collect(),
        }
    }

    /// The items of a store among which are all that have a lot which expires by `day`. It reads none of their rows.
    #[must_use]
    pub fn items_expiring_by(&self, store: &StoreId, day: i32) -> Vec<ItemId> {
        let rows = self.by_store.get(store).into_iter().flatten();
        rows.filter(|(_, first)| **first <= day).map(|(item, _)| item.clone()).collect()
    }

    /// The first store after `after` that has a row of an item with lots.
    #[must_use]
    pub fn next_store(&self, after: Option<&StoreId>) -> Option<&StoreId> {
        use std::ops::Bound::{Excluded, Unbounded};
        self.by_store
            .range::<StoreId, _>((after.map_or(Unbounded, Excluded), Unbounded))
            .next()
            .map(|(store, _)| store)
    }

    /// Takes over the balances after `movement`, and returns the row's head.
    pub(super) fn follow(&mut self, movement: &Movement) -> &mut Head {
        let Movement { store, item: id, .. } = movement;
        let item = self.items.get_mut(id).expect("the item has lots");
        item.unreviewed.insert(store.clone());
        self.unreviewed.insert(id.clone());
        self.unsaved.note(id, store, false);
        let row = item.rows.entry(store.clone()).or_insert_with(|| {
            self.by_store.entry(store.clone()).or_default().insert(id.clone(), i32::MAX);
            let newest_change = (movement.kind != MovementKind::Created)
                .then(|| Position::committed(movement.at_utc, movement.prev_seq));
            Row { head: Head { newest_change, ..Head::default() }, ..Row::default() }
        });
        let head = &mut row.head;
        (head.on_hand, head.last_seq) = (movement.on_hand(), movement.seq);
        head.blocked = movement.detail.as_ref().map_or(0, |detail| detail.blocked);
        head
    }

    fn apply(&mut self, movement: &Movement, changes: Changes<'_>, lookup: &impl Lookup) {
        let head = self.follow(movement);
        let changes = positioned(movement, changes, lookup);
        let newest_before = head.newest_change;
        head.newest_change = newest_before.max(changes.iter().map(|(position, _)| *position).max());
        let is_late = changes.iter().any(|(position, _)| Some(*position) < head.last_mark);
        let revises = head.last_mark.is_some() && may_revise(movement, head.has_withdrawn);
        let is_of_block = hold_of(movement).is_some_and(|hold| head.holds.contains(&hold));
        let mut mark = mark_of(movement, lookup);
        if mark.is_none() && !is_late && !revises && !is_of_block && movement.kind != MovementKind::Blocked {
            return;
        }
        if let Some(Mark { kind: MarkKind::Arrival, transfer: Some(transfer), cargo, .. }) = &mut mark {
            *cargo = self.cargo_of(&movement.item, *transfer);
        }
        self.edit(&movement.item, &movement.store, movement.at_utc, |history, needs| {
            *needs = needs.or(Some(movement.seq));
            for (position, change) in &changes {
                history
                    .marks
                    .iter_mut()
                    .filter(|it| it.position > *position)
                    .for_each(|it| it.before += change);
            }
            if revises {
                history.revise(movement, lookup);
            }
            let of_block = is_of_block.then(|| history.change_block(movement, lookup)).flatten();
            let mut insert = |history: &mut History, mut mark: Mark| {
                mark.before = match history.marks.iter().find(|it| it.position == mark.position) {
                    Some(tied) => tied.before,
                    None => on_hand_before(mark.position, (movement, &changes), newest_before, needs, lookup),
                };
                history.insert(mark);
            };
            mark.or(of_block).into_iter().for_each(|mark| insert(history, mark));
            if matches!(
                movement.kind,
                MovementKind::Blocked | MovementKind::Received | MovementKind::TransferIn
            ) {
                history.note_new_block(movement, lookup);
            }
            if history.last_block == movement.seq {
                let open = history
                    .blocks
                    .iter()
                    .filter(|it| it.open > 0)
                    .map(|it| (it.lot.clone(), it.open))
                    .collect();
                let position = Position::committed(movement.at_utc, movement.seq);
                insert(
                    history,
                    Mark { position, qty: 0, event: 0, ..blank_mark(movement, MarkKind::Blocks, open) },
                );
            }
        });
    }

    fn cargo_of(&self, item: &ItemId, transfer: TransferId) -> Vec<Cargo> {
        let item = &self.items[item];
        let mut histories = item
            .routes
            .get(&transfer)
            .into_iter()
            .flatten()
            .map(|store| decode::<History>(&item.rows[store].history));
        histories.find_map(|history| history.cargo_of(transfer).cloned()).unwrap_or_default()
    }

    /// Changes a row's history and the oldest record that it needs. Then passes every cargo that has changed on to its arrivals.
    pub(super) fn edit(
        &mut self,
        item: &ItemId,
        store: &StoreId,
        now: UtcMillis,
        change: impl FnOnce(&mut History, &mut Option<Seq>),
    ) {
        let mut queue = VecDeque::from(self.edit_row(item, store, now, change));
        for _ in 0..MAX_PROPAGATED {
            let Some((transfer, cargo)) = queue.pop_front() else { return };
            let has_arrived = |it: &Mark| {
                it.kind == MarkKind::Arrival && it.transfer == Some(transfer) && it.cargo != cargo
            };
            for store in self.items[item].routes.get(&transfer).cloned().unwrap_or_default() {
                if decode::<History>(&self.items[item].rows[&store].history).marks.iter().any(has_arrived) {
                    queue.extend(self.edit_row(item, &store, now, |history, _| {
                        history
                            .marks
                            .iter_mut()
                            .filter(|it| has_arrived(it))
                            .for_each(|it| it.cargo.clone_from(&cargo));
                    }));
                }
            }
        }
    }

    /// Returns the transfers whose cargo has changed.
    fn edit_row(
        &mut self,
        id: &ItemId,
        store: &StoreId,
        now: UtcMillis,
        change: impl FnOnce(&mut History, &mut Option<Seq>),
    ) -> Vec<(TransferId, Vec<Cargo>)> {
        let item = self.items.get_mut(id).expect("the item has lots");
        let row = item.rows.get_mut(store).expect("the row is followed");
        let mut history: History = decode(&row.history);
        let earlier = BTreeSet::from_iter(history.transfers());
        let (earlier_shelf, ..): Outcome = decode(&row.outcome);
        change(&mut history, &mut row.head.needs);
        let replayed = history.replay();
        for portion in history.compact(now).into_iter().flatten() {
            self.unsaved.add_stay(Stay { item: id.clone(), store: store.clone(), portion });
        }
        row.head.last_mark = history.marks.last().map(|it| it.position);
        row.head.has_withdrawn = history.marks.iter().any(|it| it.is_withdrawn);
        row.head.holds = history.blocks.iter().map(|it| it.hold).collect();
        row.outcome = codec::encode(&(&replayed.shelf, &history.blocks, history.last_block)).into();
        row.history = if history.is_empty() { Box::default() } else { codec::encode(&history).into() };
        item.index(store, (&earlier, &earlier_shelf), &history, &replayed.shelf);
        self.by_store.entry(store.clone()).or_default().insert(id.clone(), replayed.shelf.first_expiry());
        item.unreviewed.insert(store.clone());
        self.unreviewed.insert(id.clone());
        self.unsaved.note(id, store, true);
        replayed.changed
    }

    /// Starts the item's rows over from an earlier record, if a lot was named for a time `at` before the book has followed them.
    fn read_back(&mut self, id: &ItemId, at: UtcMillis, now: UtcMillis, lookup: &impl Lookup) {
        let item = self.items.get_mut(id).expect("the item has lots");
        let earliest = now.0 - WINDOW_DAYS * DAY_MS;
        let Start { since, first_lot_at } = item.start;
        if at >= since || since.min(first_lot_at.unwrap_or_default()).0 <= earliest {
            return;
        }
        // Going twice as far bounds how often reports that are ever later can cause this.
        let since = UtcMillis(at.0.saturating_sub(now.0.saturating_sub(at.0)).max(earliest));
        let mut movements = Vec::new();
        for last in item.rows.values().filter_map(|row| lookup.movement(row.head.last_seq)) {
            movements.extend(recorded_since(since, &last, lookup));
            movements.push(last);
        }
        *item = Item { start: Start { since, first_lot_at }, ..Item::default() };
        self.apply_again(movements, lookup);
    }

    pub(super) fn apply_again(&mut self, mut movements: Vec<Movement>, lookup: &impl Lookup) {
        movements.sort_unstable_by_key(|movement| movement.seq);
        let mut poster = Poster::default();
        for movement in &movements {
            self.apply(movement, &poster.changes(movement, lookup), lookup);
        }
    }

    /// Gives the row on which a merge has `arrived` the lots and the blocks of the row from which it has `departed`.
    fn merge(&mut self, departed: &Movement, arrived: &Movement) {
        let (store, now) = (&arrived.store, arrived.at_utc);
        let Some(old) = self.items[&departed.item].rows.get(store) else { return };
        let (mut shelf, blocks, _): Outcome = decode(&old.outcome);
        shelf.settle(-departed.qty, (now, departed.seq));
        let cargo = shelf
            .open_lots()
            .map(|it| Cargo { lot: it.lot.clone(), likely: it.likely, max: it.max })
            .collect();
        self.edit(&departed.item, store, now, |history, _| history.blocks.clear());
        self.items.get_mut(&arrived.item).expect("the item has lots").start.first_lot_at = None;
        self.edit(&arrived.item, store, now, |history, needs| {
            // The old row's records are not carried over a trim, so this row must be before any.
            *needs = Some(Seq(0));
            history.blocks.extend(blocks);
            let before = arrived.on_hand() - arrived.qty;
            history.insert(Mark { before, cargo, ..blank_mark(arrived, MarkKind::Merge, Vec::new()) });
        });
    }
}

impl Item {
    /// Updates the indexes for a row that had the transfers `earlier`, and the `earlier_shelf`.
    pub(super) fn index(
        &mut self,
        store: &StoreId,
        (earlier, earlier_shelf): (&BTreeSet<TransferId>, &Shelf),
        history: &History,
        shelf: &Shelf,
    ) {
        let current = BTreeSet::from_iter(history.transfers());
        for transfer in earlier.symmetric_difference(&current) {
            let stores = self.routes.entry(*transfer).or_default();
            stores.retain(|other| other != store);
            stores.extend(current.contains(transfer).then(|| store.clone()));
            if stores.is_empty() {
                self.routes.remove(transfer);
            }
        }
        let is_complete = |it: &&Portion| it.lot.code.is_some() && it.lot.expires_on.is_some();
        for portion in shelf.lots().filter(is_complete) {
            *self.dated_codes.entry(portion.lot.clone()).or_default() += 1;
        }
        for portion in earlier_shelf.lots().filter(is_complete) {
            self.dated_codes.entry(portion.lot.clone()).and_modify(|rows| *rows -= 1);
        }
        self.dated_codes.retain(|_, rows| *rows > 0);
    }

    /// The dates that any row knows for a lot's code, the earliest first.
    pub(super) fn dates_of(&self, code: &LotCode) -> impl Iterator<Item = i32> {
        self.dated_codes.keys().filter(|lot| lot.has_code(code)).filter_map(|lot| lot.expires_on)
    }

    /// The lots of the row in `store`. One that has only a code gets its date from the other rows.
    pub(super) fn lots(&self, store: &StoreId, item: &ItemId, now: UtcMillis) -> Option<RowLots> {
        let row = self.rows.get(store)?;
        let (mut shelf, blocks, last_block): Outcome = decode(&row.outcome);
        let Head { on_hand, blocked, last_seq, .. } = row.head;
        shelf.add_dates(|code| self.dates_of(code).next());
        shelf.settle(on_hand, (now, last_seq));
        Some(RowLots {
            store: store.clone(),
            item: item.clone(),
            shelf,
            on_hand,
            blocked,
            blocks,
            last_block,
        })
    }
}

/// For the movement that brings a merged row's stock, the one that has emptied that row.
fn merged_from(movement: &Movement) -> Option<Seq> {
    movement.tagged()?.corrects.filter(|_| {
        movement.kind == MovementKind::Adjusted && movement.reason_code() == Some(ReasonCode::Merged)
    })
}

/// The movements of a row before `last` that were recorded from `since` on, newest first.
fn recorded_since(since: UtcMillis, last: &Movement, lookup: &impl Lookup) -> Vec<Movement> {
    row_chain::before(last, lookup).take_while(|it| it.at_utc >= since && it.item == last.item).collect()
}

fn positioned(movement: &Movement, changes: Changes<'_>, lookup: &impl Lookup) -> Vec<(Position, i64)> {
    // A reversal must cancel its original exactly, even if pairing has dated it.
    let original = movement.reversal().and_then(|reversal| lookup.movement(reversal.of));
    let position = |at| position_of_change(original.as_ref().unwrap_or(movement), at);
    changes.iter().filter(|(_, change)| *change != 0).map(|&(at, change)| (position(at), change)).collect()
}

/// The stock on hand before `position`: that after the row's last movement, less the changes from there on. Unless all earlier changes
/// lie before it, they are read from the ledger. A change is never recorded before it has occurred, which bounds the search.
fn on_hand_before(
    position: Position,
    (last, changes): (&Movement, &[(Position, i64)]),
    newest_earlier: Option<Position>,
    needs: &mut Option<Seq>,
    lookup: &impl Lookup,
) -> i64 {
    let later = |changes: &[(Position, i64)]| {
        changes.iter().filter(|it| it.0 >= position).map(|it| it.1).sum::<i64>()
    };
    let mut on_hand = last.on_hand() - later(changes);
    if newest_earlier >= Some(position) {
        let earlier = recorded_since(position.0, last, lookup);
        *needs = earlier.last().map(|oldest| oldest.seq).into_iter().chain(*needs).min();
        let mut poster = Poster::default();
        for movement in earlier.iter().rev() {
            on_hand -= later(&positioned(movement, &poster.changes(movement, lookup), lookup));
        }
    }
    on_hand
}
