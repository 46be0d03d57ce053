//! Stocktakes. Several people tally a store's goods while it trades, and posting books one dated count per item.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::{
    Actor, CountLookup, CounterId, ItemId, ItemName, ItemRef, Place, Reference, RunId, Seq, StocktakeId,
    StoreId, TallyId, UtcMillis,
};

/// The most stocktakes that one store can have open or posting. It allows one for each department.
pub const MAX_OPEN_STOCKTAKES: usize = 10;
/// The most stocktakes in the state, ended ones included. It is the limit of each store, for 5,000 stores.
pub const MAX_STOCKTAKES: usize = 50_000;
/// The most items that a stocktake's scope can list. A larger part of a store needs a prefix.
pub const MAX_STOCKTAKE_ITEMS: usize = 10_000;
/// The most tallies in one command, which keeps its log entry small.
pub const MAX_TALLIES_PER_COMMAND: usize = 1000;
/// The most tallies of one item, withdrawn ones included. They are all part of one line.
pub const MAX_ITEM_TALLIES: usize = 1000;
/// The most units in one tally. The sum of an item's tallies then stays below [`crate::MAX_TOTAL`].
pub const MAX_TALLY_QTY: u64 = 1_000_000_000_000;
/// The most tallies in one stocktake, withdrawn ones included. It covers 100,000 rows that are in two places each.
pub const MAX_STOCKTAKE_TALLIES: usize = 250_000;
/// The most tallies, listed items and results of all stocktakes together below model version 8. See [`crate::Caps`].
pub const MAX_STOCKTAKE_RECORDS: usize = 2_000_000;
/// The most counters of one stocktake. Every read of the stocktake lists them all.
pub const MAX_COUNTERS: usize = 200;
/// The most items of one stocktake that can get tallies after its posting. One command releases them all.
pub const MAX_LATE_ITEMS: usize = 10_000;
/// How long an ended stocktake is kept, and how long before the opening a tally may have occurred. A phone can be offline for this long.
pub const STOCKTAKE_RETENTION_MS: u64 = 7 * 86_400_000;

/// How long before its stocktake's opening a tally may have occurred. The sheets of a year's end can be loaded throughout January.
pub const MAX_TALLY_AGE_MS: u64 = 35 * 86_400_000;

/// An operation on a stocktake.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum StocktakeAction {
    /// Opens the stocktake. Opening an identical one again has no effect.
    Open {
        /// The store that is counted.
        store: StoreId,
        /// The items that are counted.
        scope: Box<StocktakeScope>,
        /// The caller's label.
        reference: Option<Reference>,
    },
    /// Adds, corrects or withdraws tallies, all or nothing.
    Tally(Vec<TallyRequest>),
    /// Closes the stocktake to tallies. The leader then books its counts.
    Post(Uncounted),
    /// Ends an open stocktake without changing any stock.
    Cancel,
    /// Books the counts of these items, except those that are booked already. Only the leader proposes it.
    Book(Vec<(ItemId, CountLookup)>),
    /// Ends the posting if every count is booked. Only the leader proposes it.
    Finish,
    /// Like `Tally`, but the tallies are kept even if the stocktake is no longer open.
    TallyAsFact(Vec<TallyRequest>),
    /// Releases the held items of a posted stocktake. The leader then books their counts.
    PostLate,
    /// Records how far a counter is. It has no effect once the stocktake is no longer open.
    Counter(Box<CounterReport>),
}

impl StocktakeAction {
    /// The size of the action in records: 1, plus its items, tallies or counts. A category counts as the most items that it could have.
    pub(crate) fn records(&self) -> usize {
        1 + match self {
            Self::Open { scope, .. } if matches!(**scope, StocktakeScope::Category(_)) => MAX_STOCKTAKE_ITEMS,
            Self::Open { scope, .. } => scope.items().len(),
            Self::Tally(tallies) | Self::TallyAsFact(tallies) => tallies.len(),
            Self::Book(counts) => counts.len(),
            Self::Post(_) | Self::Cancel | Self::Finish | Self::PostLate | Self::Counter(_) => 0,
        }
    }
}

/// How far a counter is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum CounterStatus {
    /// It may have tallies that it has not sent.
    Counting,
    /// It has sent all of its tallies.
    Finished,
    /// It has finished, and asks a supervisor to post the stocktake.
    Submitted,
}

/// What a device or a person that counts in a stocktake says of itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CounterReport {
    /// The caller's id. Several devices may share an API key.
    pub id: CounterId,
    /// The name by which colleagues know it.
    pub name: Option<Reference>,
    /// How far it is.
    pub status: CounterStatus,
}

impl CounterReport {
    /// Creates a report.
    #[must_use]
    pub const fn new(id: CounterId, name: Option<Reference>, status: CounterStatus) -> Self {
        Self { id, name, status }
    }
}

/// A device or a person that counts in a stocktake.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Counter {
    /// Its latest report.
    pub report: CounterReport,
    /// Who sent that report.
    pub by: Option<Actor>,
    /// When it arrived.
    pub at: UtcMillis,
}

/// The items that a stocktake covers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum StocktakeScope {
    /// Every item.
    Store,
    /// The items whose id starts with this text.
    Prefix(String),
    /// These items.
    Items(Vec<ItemId>),
    /// The items of this category, whatever its case and accents. It needs model version 9.
    Category(Reference),
}

impl StocktakeScope {
    /// The items that the scope lists.
    pub(crate) fn items(&self) -> &[ItemId] {
        if let Self::Items(items) = self { items } else { &[] }
    }
}

/// What posting does with the rows that nobody has tallied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Uncounted {
    /// Their balances stay.
    Keep,
    /// They were empty at the opening or at the first tally, whichever is earlier, except for what has left them since.
    Zero,
}

/// A tally as its caller sends it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TallyRequest {
    /// The caller's id. A known id corrects that tally.
    pub id: TallyId,
    /// What was counted.
    pub item: ItemRef,
    /// How many were found. A code of a case counts cases.
    pub qty: u64,
    /// Where they were found.
    pub place: Option<Place>,
    /// When they were counted. Without it, a new tally occurs on arrival and a correction keeps its time.
    pub occurred_at: Option<UtcMillis>,
    /// The request is ignored if the stored tally has a higher revision.
    pub revision: u32,
    /// Whether the tally is taken back.
    pub withdrawn: bool,
}

impl TallyRequest {
    /// A first tally without a place or a time.
    #[must_use]
    pub const fn new(id: TallyId, item: ItemRef, qty: u64) -> Self {
        Self { id, item, qty, place: None, occurred_at: None, revision: 0, withdrawn: false }
    }
}

/// A point in a store's history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Moment {
    /// The time.
    pub at: UtcMillis,
    /// The last ledger record before it, if the cluster dated it. That orders it among the movements of the same millisecond.
    pub seq: Option<Seq>,
}

/// The units of one item that one person found in one place.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Tally {
    /// The caller's id.
    pub id: TallyId,
    /// The units that were found.
    pub qty: u64,
    /// Where they were found.
    pub place: Option<Place>,
    /// When they were counted.
    pub occurred: Moment,
    /// The time that the caller stated, by which a retry is recognised even if that time was in the future.
    pub(crate) stated: Option<UtcMillis>,
    /// The caller's revision.
    pub revision: u32,
    /// A withdrawn tally stays in the state, so that a delayed retry cannot bring it back.
    pub(crate) withdrawn: bool,
    /// Who sent it.
    pub by: Option<Actor>,
}

impl Place {
    /// Whether this names the sales floor, where stock changes fastest.
    #[must_use]
    pub fn is_sales_floor(&self) -> bool {
        let mut name = self.as_str().to_ascii_lowercase();
        name.retain(|c| !matches!(c, ' ' | '-' | '_'));
        name == "floor"
            || ["salesfloor", "shopfloor", "shelf", "aisle"].iter().any(|start| name.starts_with(start))
    }

    /// Whether this names the sales floor in Spanish or Portuguese.
    pub(crate) fn is_translated_sales_floor(&self) -> bool {
        const NAMES: &str = "piso sala tienda loja salao";
        const STARTS: &str = "pisodeventa pisoventa saladeventa salondeventa areadeventa anaquel estante pasillo gondola \
            exhibicion mostrador areadevenda pisodevenda salaodevenda chaodeloja prateleira corredor";
        let name = self.as_str().to_ascii_lowercase().replace(['á', 'Á', 'ã', 'Ã'], "a");
        let mut name = name.replace(['ó', 'Ó', 'ô', 'Ô'], "o");
        name.retain(|c| c.is_ascii_alphanumeric());
        NAMES.split(' ').any(|whole| name == whole) || STARTS.split(' ').any(|start| name.starts_with(start))
    }
}

/// The progress of a stocktake.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StocktakeStatus {
    /// It takes tallies.
    Open,
    /// Its counts are being booked.
    Posting,
    /// All of its counts are booked.
    Posted,
    /// It ended without changing any stock.
    Cancelled,
}

/// A stocktake without its lines.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StocktakeView {
    /// Its id.
    pub id: StocktakeId,
    /// The store that is counted.
    pub store: StoreId,
    /// Its progress.
    pub status: StocktakeStatus,
    /// The caller's label.
    pub reference: Option<Reference>,
    /// The prefix of its scope, if it has one.
    pub prefix: Option<String>,
    /// The number of items that its scope lists, if it lists them.
    pub scope_items: Option<u64>,
    /// When it was opened.
    pub opened: Moment,
    /// Who opened it.
    pub opened_by: Option<Actor>,
    /// What posting does with uncounted rows, once posting has begun.
    pub uncounted: Option<Uncounted>,
    /// Who posted it, and so is the actor of its counts.
    pub posted_by: Option<Actor>,
    /// When it was cancelled, or its last count was booked.
    pub ended_at: Option<UtcMillis>,
    /// The number of tallies that are not withdrawn.
    pub tallies: u64,
    /// The number of items that have such a tally.
    pub counted_items: u64,
    /// The number of counts in the ledger.
    pub booked_items: u64,
    /// The number of counts that could not be booked.
    pub failed_items: u64,
    /// Whether its lines were removed after it ended, to make space for other stocktakes.
    pub lines_removed: bool,
    /// The creation number of the first row that is newer than the stocktake.
    pub(crate) first_new_row: u64,
    /// A hash of what `Open` asked for, by which its retry is recognised.
    pub(crate) content: u128,
}

/// What posting did with one item.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CountResult {
    /// The count is in the ledger.
    Booked {
        /// Its movement.
        seq: Seq,
        /// What the books had at the time of the count.
        expected: i64,
        /// What it added to the units on hand.
        variance: i64,
    },
    /// The row has a later count, which stands.
    Superseded,
    /// The ledger no longer reaches back to the count, or the count does not fit the row. The item must be counted again.
    Failed,
}

/// A book entry that follows a tally, and only repeats the books.
#[derive(Debug, Clone, Copy)]
pub enum Repetition {
    /// The row's entry in the agreement of this run.
    Agreed(RunId),
    /// A count in the ledger.
    Booked(Seq),
}

/// One item of a stocktake.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct StocktakeLine {
    /// The item.
    pub item: ItemId,
    /// Its name in the catalog.
    pub name: Option<ItemName>,
    /// Its tallies that are not withdrawn, oldest first.
    pub tallies: Vec<Tally>,
    /// Their sum, if there are any.
    pub counted: Option<u64>,
    /// When its count occurs. `None` for an uncounted row that is counted at the opening.
    pub counted_at: Option<UtcMillis>,
    /// The units on hand now.
    pub on_hand: i64,
    /// What the books had at the time of the count.
    pub expected: Option<i64>,
    /// What posting adds, or has added, to the units on hand.
    pub variance: Option<i64>,
    /// The net change of the row between its first tally and its last.
    pub moved: i64,
    /// What posting did. Before that, it is set if posting would not book the count.
    pub result: Option<CountResult>,
    /// Whether it has late tallies that wait for [`StocktakeAction::PostLate`].
    pub held: bool,
}

/// A position among a stocktake's lines. The tallied items come first, by id, and then the uncounted rows in creation order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LineCursor {
    /// After this tallied item, or before the first.
    Counted(Option<ItemId>),
    /// After the row with this creation number, or before the first.
    Uncounted(Option<u64>),
}

impl fmt::Display for LineCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Counted(None) => f.write_str("c-"),
            Self::Counted(Some(item)) => write!(f, "c-{item}"),
            Self::Uncounted(None) => f.write_str("u-"),
            Self::Uncounted(Some(number)) => write!(f, "u-{number}"),
        }
    }
}

impl FromStr for LineCursor {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let cursor = match text.split_once('-') {
            Some(("c", "")) => Some(Self::Counted(None)),
            Some(("u", "")) => Some(Self::Uncounted(None)),
            Some(("c", item)) => item.parse().ok().map(|item| Self::Counted(Some(item))),
            Some(("u", number)) => number.parse().ok().map(|number| Self::Uncounted(Some(number))),
            _ => None,
        };
        cursor.ok_or("after must be the value of next from the previous page")
    }
}

/// Why a command on a stocktake is refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StocktakeRefusal {
    /// No stocktake has this id.
    Unknown(StocktakeId),
    /// Another stocktake has this id.
    Exists(StocktakeId),
    /// The store has no rows, and is more likely a mistyped id.
    UnknownStore(StoreId),
    /// The scope lists an item that is not stocked anywhere and has no catalog entry, or is a kit.
    InvalidItem(ItemId),
    /// The stocktake has this status, which does not allow the command.
    Closed(StocktakeStatus),
    /// The command would exceed a limit.
    Limit(StocktakeLimit),
    /// This tally is invalid, so none of its command is applied.
    InvalidTally(TallyId, TallyFault),
}

/// The limits of stocktakes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StocktakeLimit {
    /// [`MAX_OPEN_STOCKTAKES`].
    OpenInStore,
    /// [`MAX_STOCKTAKES`].
    Stocktakes,
    /// [`MAX_STOCKTAKE_ITEMS`].
    ScopeItems,
    /// [`MAX_TALLIES_PER_COMMAND`].
    CommandTallies,
    /// [`MAX_ITEM_TALLIES`].
    ItemTallies,
    /// [`MAX_STOCKTAKE_TALLIES`].
    StocktakeTallies,
    /// [`crate::Caps::stocktake_records`].
    Records,
    /// [`MAX_COUNTERS`].
    Counters,
    /// [`MAX_LATE_ITEMS`].
    LateItems,
}

/// What is wrong with a tally.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum TallyFault {
    /// Neither a store nor the catalog has this item or code.
    Unknown(ItemRef),
    /// The item is a kit, which has no stock of its own.
    Kit(ItemId),
    /// The stocktake does not cover the item.
    OutsideScope(ItemId),
    /// The id belongs to a tally of this other item, and the revision is no higher. Two counters have probably chosen the same id.
    OtherItem(ItemId),
    /// The tally has more than [`MAX_TALLY_QTY`] units.
    Quantity,
    /// It occurred more than [`MAX_TALLY_AGE_MS`] before the opening, so the sender's clock is probably wrong.
    TooOld,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn aisles_and_shelves_are_on_the_sales_floor() {
        let is_on_floor = |name| Place::new(name).unwrap().is_sales_floor();
        assert!(["SALES_FLOOR", "floor", "Shop floor 2", "Aisle 4", "shelf-B"].into_iter().all(is_on_floor));
        assert!(!["BACK_ROOM", "Floor 2 stockroom", "back shelf"].into_iter().any(is_on_floor));
        let is_on_floor = |name| Place::new(name).unwrap().is_translated_sales_floor();
        assert!(["Piso de venta", "ÁREA DE VENDAS", "Gôndola 3", "Loja"].into_iter().all(is_on_floor));
        assert!(!["Bodega", "Trastienda", "Piso 2 almacén", "Depósito"].into_iter().any(is_on_floor));
    }

    #[test]
    fn a_cursor_survives_its_text_form() {
        let item = ItemId::new("u-1").unwrap();
        for cursor in [
            LineCursor::Counted(None),
            LineCursor::Counted(Some(item)),
            LineCursor::Uncounted(None),
            LineCursor::Uncounted(Some(0)),
        ] {
            assert_eq!(cursor.to_string().parse(), Ok(cursor));
        }
        assert!("7".parse::<LineCursor>().is_err());
    }
}
