//! A row's marks, and their replay into its shelf. Their encoding is stored in the ledger: see `saving`.

use std::collections::{BTreeMap, HashMap};

use holdfast_model::{HoldId, Lot, LotCause, Seq, TransferId, UtcMillis};
use serde::{Deserialize, Serialize};

use super::shelf::{Cargo, Flow, Portion, Shelf, is_same};
use super::{DAY_MS, WINDOW_DAYS};

/// The most marks of a row. It bounds the work of a movement, and shortens the window of a row whose every sale has a label.
const MAX_MARKS: usize = 512;

/// How long and how many shipments keep their cargo after their marks are gone. A warehouse ships to every store every day.
const CARGO_DAYS: i64 = 90;
const MAX_CARGOES: usize = 2048;

/// Orders a row's changes. At one stated time, goods arrive, then leave, and then are counted. Changes without one follow by `seq`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Position(pub UtcMillis, pub u64);

impl Position {
    pub const ARRIVAL: u64 = 0;
    pub const DEPARTURE: u64 = 1;
    pub const COUNT: u64 = 2;

    pub const fn committed(at: UtcMillis, seq: Seq) -> Self {
        Self(at, Self::COUNT + 1 + seq.0)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum MarkKind {
    Arrival,
    Return,
    /// The stock of a merged row, whose lots are its cargo.
    Merge,
    /// With the number of its reporter, if the goods left with an order.
    Sale(Option<u8>),
    WriteOff,
    Shipment,
    /// A supplier's delivery was announced with its lots.
    Announcement,
    /// A date check of `qty` units.
    Check,
    /// Staff have released a lot's block. Its `lots` has the units that are still blocked.
    Search,
    /// A lot's block has changed. Its `lots` has all blocks that are open afterwards.
    Blocks,
    /// The item's unit has become `qty` times smaller.
    Conversion,
}

/// A movement that matters for lots.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Mark {
    pub position: Position,
    pub kind: MarkKind,
    /// The stock on hand before `position`.
    pub before: i64,
    /// The units that the movement has booked, or 0 once it is reversed.
    pub qty: u64,
    /// The lots that its request has stated. They stand if pairing only books the goods again.
    pub lots: Vec<(Lot, u64)>,
    pub is_withdrawn: bool,
    /// Whether the goods have come from another store.
    pub is_from_store: bool,
    pub cargo: Vec<Cargo>,
    pub transfer: Option<TransferId>,
    /// Hashes of the reference's spelling and of the event's id, or 0.
    pub reference: u64,
    pub event: u64,
    pub seq: Seq,
    pub recorded_at: UtcMillis,
}

/// A block of one lot's units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct LotBlock {
    pub hold: HoldId,
    pub lot: Lot,
    /// `None` if a person has created it.
    pub cause: Option<LotCause>,
    pub open: u64,
}

/// Everything that is known about a row's lots.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct History {
    /// The shelf after the marks that are too old to change, and the position of the last of them.
    base: Shelf,
    base_position: Option<Position>,
    pub marks: Vec<Mark>,
    /// The cargo of the shipments in `base`.
    shipped: Vec<(TransferId, UtcMillis, Vec<Cargo>)>,
    pub blocks: Vec<LotBlock>,
    /// The last movement of any of those blocks.
    pub last_block: Seq,
}

/// What replaying the marks has found.
pub(super) struct Replayed {
    /// The shelf after the last mark.
    pub shelf: Shelf,
    /// The lots that the marks have made obsolete.
    pub forgotten: Vec<Portion>,
    /// The transfers whose cargo has changed.
    pub changed: Vec<(TransferId, Vec<Cargo>)>,
}

impl Mark {
    fn stated(&self) -> &[(Lot, u64)] {
        if self.is_withdrawn { &[] } else { &self.lots }
    }

    pub const fn is_sender(&self) -> bool {
        matches!(self.kind, MarkKind::Shipment | MarkKind::Announcement)
    }

    fn is_arrival(&self) -> bool {
        matches!(self.kind, MarkKind::Arrival | MarkKind::Return)
    }

    /// Whether both report goods of one transfer, or of one delivery note.
    fn shares_document(&self, other: &Self) -> bool {
        (self.transfer.is_some() && self.transfer == other.transfer)
            || (self.reference != 0 && self.reference == other.reference)
    }
}

impl History {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Adds a mark. One that is older than the base counts as if it had occurred just after it.
    pub fn insert(&mut self, mut mark: Mark) {
        if let Some(base) = self.base_position.filter(|base| mark.position <= *base) {
            if mark.kind == MarkKind::Check {
                return;
            }
            mark.position = base;
        }
        // The order within one position must not depend on the order of arrival either.
        let rank = |it: &Mark| (it.position, it.kind, it.lots.clone(), it.transfer, it.qty);
        let first = self.marks.partition_point(|it| it.position < mark.position);
        let ties = self.marks[first..]
            .iter()
            .take_while(|it| it.position == mark.position && rank(it) <= rank(&mark))
            .count();
        self.marks.insert(first + ties, mark);
    }

    /// The cargo of a transfer that this row has sent or announced.
    pub fn cargo_of(&self, transfer: TransferId) -> Option<&Vec<Cargo>> {
        let marked =
            self.marks.iter().rfind(|it| it.is_sender() && it.transfer == Some(transfer)).map(|it| &it.cargo);
        marked.or_else(|| self.shipped.iter().find(|(id, ..)| *id == transfer).map(|(.., cargo)| cargo))
    }

    /// The transfers that the row sends or receives, or has lately.
    pub fn transfers(&self) -> impl Iterator<Item = TransferId> {
        self.marks.iter().filter_map(|it| it.transfer).chain(self.shipped.iter().map(|(id, ..)| *id))
    }

    /// Replays the marks, and stores each shipment's cargo.
    pub fn replay(&mut self) -> Replayed {
        self.replay_first(self.marks.len())
    }

    /// Folds the marks that were recorded before the window into the base. Returns the lots that it forgets, if it has folded any.
    pub fn compact(&mut self, now: UtcMillis) -> Option<Vec<Portion>> {
        let old = self.marks.iter().take_while(|it| it.recorded_at.0 < now.0 - WINDOW_DAYS * DAY_MS).count();
        let excess = if self.marks.len() > MAX_MARKS { MAX_MARKS / 8 } else { 0 };
        let last = self.marks[..old.max(excess)].last()?.position;
        let count = self.marks.partition_point(|it| it.position <= last);
        let Replayed { shelf, forgotten, .. } = self.replay_first(count);
        (self.base, self.base_position) = (shelf, Some(last));
        let senders = self.marks.drain(..count).filter(|it| it.is_sender() && !it.cargo.is_empty());
        self.shipped.extend(senders.filter_map(|it| Some((it.transfer?, it.recorded_at, it.cargo))));
        self.shipped.retain(|(_, at, _)| at.0 >= now.0 - CARGO_DAYS * DAY_MS);
        self.shipped.drain(..self.shipped.len().saturating_sub(MAX_CARGOES));
        Some(forgotten)
    }

    fn replay_first(&mut self, count: usize) -> Replayed {
        let mut replay = Replay::new(self.base.clone(), &self.marks);
        let (mut forgotten, mut cargoes, mut first) = (Vec::new(), Vec::new(), 0);
        for tied in self.marks[..count].chunk_by(|one, next| one.position == next.position) {
            let Mark { position, before, seq, .. } = tied[0];
            // A withdrawn mark must leave no trace, and a mark that was moved after the base has an outdated `before`.
            let has_effect =
                tied.iter().any(|it| it.qty > 0 || !it.stated().is_empty() || it.kind == MarkKind::Blocks);
            if has_effect && Some(position) != self.base_position {
                replay.shelf.settle(before, (position.0, seq));
                forgotten.extend(replay.shelf.forget());
            }
            // All goods come first, because one report can name the lot of those that another has booked.
            tied.iter().for_each(|mark| replay.add_goods(mark, tied));
            for (index, mark) in (first..).zip(tied) {
                replay.shelf.now.1 = mark.seq;
                cargoes.extend(
                    replay.apply(mark, &self.marks[..first + tied.len()]).map(|cargo| (index, cargo)),
                );
            }
            first += tied.len();
        }
        let Replay { shelf, .. } = replay;
        let mut changed = Vec::new();
        for (index, cargo) in cargoes {
            let mark = &mut self.marks[index];
            if mark.cargo != cargo {
                changed.extend(mark.transfer.map(|transfer| (transfer, cargo.clone())));
                mark.cargo = cargo;
            }
        }
        Replayed { shelf, forgotten, changed }
    }
}

/// A shelf, and what the marks so far have said about their documents.
struct Replay {
    shelf: Shelf,
    /// By transfer, the lots that its receipts state, and how many of those units have yet to be booked. They override its cargo.
    stated: HashMap<TransferId, (Vec<(Lot, u64)>, u64)>,
    /// By transfer, the units that have arrived as its cargo.
    unloaded: HashMap<TransferId, u64>,
    /// By lot and reporter, the units that have left with orders.
    handed_over: BTreeMap<Lot, [u64; 4]>,
}

impl Replay {
    fn new(shelf: Shelf, marks: &[Mark]) -> Self {
        let mut stated = HashMap::<_, (Vec<_>, u64)>::new();
        for mark in marks.iter().filter(|it| it.is_arrival() && !it.stated().is_empty()) {
            // A receipt that names only the reference states the lots of the delivery that has booked it.
            let by_reference = || {
                marks
                    .iter()
                    .find_map(|it| it.transfer.filter(|_| it.is_arrival() && it.shares_document(mark)))
            };
            if let Some(transfer) =
                mark.transfer.or_else(|| (mark.reference != 0).then(by_reference).flatten())
            {
                let (lots, units) = stated.entry(transfer).or_default();
                lots.extend_from_slice(&mark.lots);
                *units += mark.lots.iter().map(|(_, qty)| qty).sum::<u64>();
            }
        }
        Self { shelf, stated, unloaded: HashMap::new(), handed_over: BTreeMap::new() }
    }

    fn add_goods(&mut self, mark: &Mark, tied: &[Mark]) {
        if mark.qty > 0 && (mark.is_arrival() || mark.kind == MarkKind::Merge) {
            let has_lot = tied.iter().any(|it| {
                it.is_arrival() && !it.stated().is_empty() && (it.seq == mark.seq || it.event == mark.event)
            });
            self.shelf.arrive(mark.qty);
            if mark.kind == MarkKind::Return && !has_lot {
                self.shelf.allow_for_return(mark.qty);
            }
        }
    }

    /// Applies a mark, which is among the last of `so_far`. Returns its cargo if it sends goods.
    fn apply(&mut self, mark: &Mark, so_far: &[Mark]) -> Option<Vec<Cargo>> {
        let exact = |(lot, qty): &(Lot, u64)| Cargo { lot: lot.clone(), likely: *qty, max: *qty };
        match mark.kind {
            MarkKind::Arrival | MarkKind::Return => {
                self.unload(mark);
                for (lot, qty) in mark.stated() {
                    let new = new_units(mark, lot, *qty, so_far);
                    self.shelf.name(&exact(&(lot.clone(), new)), new, Flow::Received);
                }
            }
            MarkKind::Merge => {
                mark.cargo.iter().for_each(|cargo| self.shelf.name(cargo, cargo.max, Flow::TransferredIn));
            }
            // Reporters of an order's goods may name the same units, so only the largest of their totals is certain.
            MarkKind::Sale(Some(reporter)) => {
                for (lot, qty) in mark.stated() {
                    let totals = self.handed_over.entry(lot.clone()).or_default();
                    let before = totals.iter().copied().max().unwrap_or(0);
                    let own = &mut totals[usize::from(reporter).min(3)];
                    *own += qty;
                    self.shelf.pick(lot, own.saturating_sub(before), Flow::Sold);
                }
            }
            MarkKind::Sale(None) | MarkKind::WriteOff => {
                let flow = if mark.kind == MarkKind::WriteOff { Flow::WrittenOff } else { Flow::Sold };
                mark.stated().iter().for_each(|(lot, qty)| _ = self.shelf.pick(lot, *qty, flow));
                self.shelf.leave(mark.qty);
            }
            MarkKind::Shipment => {
                let mut pick = |(lot, qty): &(Lot, u64)| {
                    exact(&(self.shelf.pick(lot, *qty, Flow::TransferredOut), *qty))
                };
                let cargo = Vec::from_iter(mark.stated().iter().map(&mut pick));
                let stated = mark.stated().iter().map(|(_, qty)| qty).sum::<u64>().min(mark.qty);
                self.shelf.leave(stated);
                return Some([cargo, self.shelf.ship(mark.qty - stated)].concat());
            }
            MarkKind::Announcement => return Some(mark.stated().iter().map(exact).collect()),
            MarkKind::Check if mark.is_withdrawn => {}
            MarkKind::Check => self.shelf.check(&mark.lots, mark.qty),
            MarkKind::Search => mark.lots.iter().for_each(|(lot, qty)| self.shelf.limit(lot, *qty)),
            MarkKind::Blocks => self.shelf.set_blocked(&mark.lots),
            MarkKind::Conversion => self.shelf.scale(mark.qty),
        }
        None
    }

    /// Gives the units of an arrival the lots of its transfer's cargo, as far as no receipt states theirs.
    fn unload(&mut self, mark: &Mark) {
        let Some(transfer) = mark.transfer.filter(|_| !mark.cargo.is_empty()) else { return };
        let (stated, unbooked) = self.stated.entry(transfer).or_default();
        let units = mark.qty.saturating_sub(*unbooked);
        *unbooked = unbooked.saturating_sub(mark.qty);
        let unloaded = self.unloaded.entry(transfer).or_default();
        let (mut skipped, mut rest) = (*unloaded, units);

        let flow = if mark.is_from_store { Flow::TransferredIn } else { Flow::Received };
        for Cargo { lot, likely, max } in &mark.cargo {
            let named: u64 = stated.iter().filter(|(other, _)| is_same(lot, other)).map(|(_, qty)| qty).sum();
            let (likely, max) = (likely.saturating_sub(named), max.saturating_sub(named));
            let here = likely.saturating_sub(skipped).min(rest);
            (skipped, rest) = (skipped.saturating_sub(likely), rest - here);
            if max.min(units) > 0 {
                let new = max.saturating_sub(*unloaded).min(units);
                self.shelf.name(&Cargo { lot: lot.clone(), likely: here, max: max.min(units) }, new, flow);
            }
        }
        *unloaded += units;
    }
}

/// How many of the `qty` units of `lot` that `mark` states are new. Several reporters may name the units of one document, and together
/// they cannot name more than it has booked.
fn new_units(mark: &Mark, lot: &Lot, qty: u64, so_far: &[Mark]) -> u64 {
    let related = || so_far.iter().filter(|it| it.is_arrival() && it.shares_document(mark));
    let booked: u64 = related().map(|it| it.qty).sum();
    let earlier = related().take_while(|it| it.seq != mark.seq).flat_map(Mark::stated);
    let named: u64 = earlier.filter(|(other, _)| is_same(lot, other)).map(|(_, qty)| qty).sum();
    if booked == 0 { qty } else { qty.min(booked.saturating_sub(named)) }
}
