//! The fields of stored outcomes and refusals: integers, ids and row lists. They are byte arrays without alignment, so that
//! every variant fits in 32 bytes.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::named_rows::requested;
use crate::dedup::StateReader;
use crate::{
    Command, DeadLetterId, HoldId, OrderId, RowKey, Seq, ShortLine, SourcedLine, StocktakeId, SubscriptionId,
    TransferId, UnsourcedLine,
};

/// The maximum number of rows that a refusal in the dedup table lists. Further rows are only counted.
const KEPT_ROWS: usize = 13;
/// The maximum number of lines with insufficient stock that a refusal in the dedup table lists. Further lines are only counted.
pub const KEPT_LINES: usize = 3;

/// A signed integer in seven bytes. Totals need 53 bits and a sign.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Int([u8; 7]);

impl Int {
    const MAX: i64 = (1 << 55) - 1;

    pub fn signed(number: i64) -> Self {
        let [bytes @ .., _] = number.clamp(-Self::MAX, Self::MAX).to_le_bytes();
        Self(bytes)
    }

    pub fn unsigned(number: u64) -> Self {
        Self::signed(i64::try_from(number).unwrap_or(Self::MAX))
    }

    pub fn get(self) -> i64 {
        let mut bytes = [0; 8];
        bytes[1..].copy_from_slice(&self.0);
        // The value is in the high seven bytes, so the arithmetic shift extends its sign.
        i64::from_le_bytes(bytes) >> 8
    }

    /// The value as an unsigned number, for one that was stored with [`Self::unsigned`].
    pub fn count(self) -> u64 {
        self.get().cast_unsigned()
    }

    pub fn seq(self) -> Seq {
        Seq(self.count())
    }

    /// The value as a model version.
    pub fn version(self) -> u32 {
        u32::try_from(self.count()).unwrap_or(u32::MAX)
    }
}

/// A UUID stored as a byte array, so that it needs no alignment padding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Id([u8; 16]);

impl Id {
    pub fn of(uuid: Uuid) -> Self {
        Self(uuid.into_bytes())
    }

    pub fn hold(self) -> HoldId {
        HoldId::from_uuid(Uuid::from_bytes(self.0))
    }

    pub fn transfer(self) -> TransferId {
        TransferId::from_uuid(Uuid::from_bytes(self.0))
    }

    pub fn order(self) -> OrderId {
        OrderId::from_uuid(Uuid::from_bytes(self.0))
    }

    pub fn stocktake(self) -> StocktakeId {
        StocktakeId::from_uuid(Uuid::from_bytes(self.0))
    }

    pub fn subscription(self) -> SubscriptionId {
        SubscriptionId::from_uuid(Uuid::from_bytes(self.0))
    }

    pub fn letter(self) -> DeadLetterId {
        DeadLetterId::from_uuid(Uuid::from_bytes(self.0))
    }
}

/// A row's position in the list that [`super::named_rows::rows_named`] returns.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowPosition([u8; 2]);

impl RowPosition {
    pub fn of(row: &RowKey, named: &[RowKey]) -> Option<Self> {
        let position = named.iter().position(|other| other == row)?;
        Some(Self(u16::try_from(position).ok()?.to_le_bytes()))
    }

    /// The row at this position in `named`, the rows of the retried command.
    pub fn find(self, named: &[RowKey]) -> Option<RowKey> {
        named.get(usize::from(u16::from_le_bytes(self.0))).cloned()
    }
}

/// A row's slot, for a row that the command does not name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackedRowSlot([u8; 4]);

impl PackedRowSlot {
    pub fn of(row: &RowKey, state: &impl StateReader) -> Option<Self> {
        state.slot_of(row).map(|slot| Self(u32::from(slot).to_le_bytes()))
    }

    pub fn find(self, state: &impl StateReader) -> Option<RowKey> {
        state.row_in(u32::from_le_bytes(self.0).into())
    }
}

/// The first line that a refusal lists, whether or not the command names it, and the number of lines omitted after it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstLine {
    row: PackedRowSlot,
    requested: Int,
    available: Int,
    pub rest: Rest,
}

impl FirstLine {
    /// Packs the first of `lines`, with its row as a slot. `None` if there is no line, or its row has no slot.
    pub fn of(lines: &[ShortLine], state: &impl StateReader) -> Option<Self> {
        let line = lines.first()?;
        let row = PackedRowSlot::of(&line.row, state)?;
        let (requested, available) = (Int::unsigned(line.requested), Int::signed(line.available));
        Some(Self { row, requested, available, rest: Rest::of(lines.len(), 1) })
    }

    /// Unpacks the stored line as the refusal's list of short lines.
    pub fn find(&self, state: &impl StateReader) -> Option<Vec<ShortLine>> {
        let (requested, available) = (self.requested.count(), self.available.get());
        Some(vec![ShortLine { row: self.row.find(state)?, requested, available }])
    }
}

/// The first `KEPT_ROWS` stock rows that a refusal lists, and the number of rows omitted after them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rows {
    first: [RowPosition; KEPT_ROWS],
    pub rest: Rest,
}

/// The first `KEPT_LINES` lines that a refusal lists as requesting too much, and the number of lines omitted after them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lines {
    first: [(RowPosition, Int); KEPT_LINES],
    pub rest: Rest,
}

/// The numbers of stored and omitted elements of a truncated list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rest {
    kept: u8,
    omitted: [u8; 2],
}

impl Rest {
    pub fn of(all: usize, kept: usize) -> Self {
        let omitted = u16::try_from(all - kept).unwrap_or(u16::MAX);
        Self { kept: u8::try_from(kept).unwrap_or_default(), omitted: omitted.to_le_bytes() }
    }

    pub fn kept(&self) -> usize {
        usize::from(self.kept)
    }

    pub fn omitted(&self) -> u32 {
        u32::from(u16::from_le_bytes(self.omitted))
    }
}

impl Rows {
    /// Packs `rows` as positions in `named`, the command's rows. It stops at `KEPT_ROWS`, or at a row that the command does not name.
    pub fn of(rows: &[RowKey], named: &[RowKey]) -> Self {
        let positions = rows.iter().map_while(|row| RowPosition::of(row, named));
        let (mut first, mut kept) = ([RowPosition::default(); KEPT_ROWS], 0);
        for (slot, position) in first.iter_mut().zip(positions) {
            *slot = position;
            kept += 1;
        }
        Self { first, rest: Rest::of(rows.len(), kept) }
    }

    /// Unpacks the rows. `None` if a position is beyond `named`, which means that the retry is a different command.
    pub fn find(&self, named: &[RowKey]) -> Option<Vec<RowKey>> {
        self.first.iter().take(self.rest.kept()).map(|position| position.find(named)).collect()
    }
}

impl Lines {
    /// Packs each line as its row's position in `named` and its available quantity. The requested quantity is in the command.
    pub fn of(lines: &[ShortLine], named: &[RowKey]) -> Self {
        let positions = lines
            .iter()
            .map_while(|line| Some((RowPosition::of(&line.row, named)?, Int::signed(line.available))));
        Self::first_of(positions, lines.len())
    }

    /// Keeps the first `KEPT_LINES` of `positions`, and counts the rest of the `all` lines as omitted.
    fn first_of(positions: impl Iterator<Item = (RowPosition, Int)>, all: usize) -> Self {
        let (mut first, mut kept) = ([(RowPosition::default(), Int::signed(0)); KEPT_LINES], 0);
        for (slot, line) in first.iter_mut().zip(positions) {
            *slot = line;
            kept += 1;
        }
        Self { first, rest: Rest::of(all, kept) }
    }

    /// Unpacks the lines, taking each requested quantity from the retried `command`.
    pub fn find(&self, named: &[RowKey], command: &Command) -> Option<Vec<ShortLine>> {
        let line = |(position, available): &(RowPosition, Int)| {
            let row = position.find(named)?;
            let requested = requested(command, &row);
            Some(ShortLine { row, requested, available: available.get() })
        };
        self.first.iter().take(self.rest.kept()).map(line).collect()
    }

    /// Like `of`, for a command whose lines may name groups. A position is then one in [`Command::sourced_lines`].
    pub fn of_unsourced(lines: &[UnsourcedLine], command: &Command) -> Self {
        let positions = lines.iter().map_while(|short| {
            let position = command
                .sourced_lines()
                .iter()
                .position(|line| line.source == short.source && line.item == short.item)?;
            Some((RowPosition(u16::try_from(position).ok()?.to_le_bytes()), Int::signed(short.available)))
        });
        Self::first_of(positions, lines.len())
    }

    /// Unpacks what [`Self::of_unsourced`] has stored. Lines with the same source and item add up to the requested quantity.
    pub fn find_unsourced(&self, command: &Command) -> Option<Vec<UnsourcedLine>> {
        let all = command.sourced_lines();
        let line = |(position, available): &(RowPosition, Int)| {
            let SourcedLine { source, item, .. } =
                all.get(usize::from(u16::from_le_bytes(position.0)))?.clone();
            let same = all.iter().filter(|line| line.source == source && line.item == item);
            let requested = same.fold(0, |sum: u64, line| sum.saturating_add(line.qty.get()));
            Some(UnsourcedLine { source, item, requested, available: available.get(), launch: None })
        };
        self.first.iter().take(self.rest.kept()).map(line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ItemId, StoreId};

    #[test]
    fn a_stored_integer_keeps_its_sign_and_saturates() {
        for number in [0, 1, -1, (1 << 53) - 1, 1 - (1 << 53), Int::MAX, -Int::MAX] {
            assert_eq!(Int::signed(number).get(), number);
        }
        assert_eq!(Int::signed(i64::MIN).get(), -Int::MAX);
        assert_eq!(Int::unsigned(u64::MAX).count(), Int::MAX.unsigned_abs());
    }

    #[test]
    fn the_first_rows_are_kept_and_the_rest_counted() {
        let row = |number: usize| RowKey {
            store: StoreId::new("S1").unwrap(),
            item: ItemId::new(number.to_string()).unwrap(),
        };
        let named: Vec<RowKey> = (0..100).map(row).collect();
        let kept = Rows::of(&named[50..], &named);
        assert_eq!(kept.find(&named).unwrap(), named[50..63]);
        assert_eq!(kept.rest.omitted(), 37);
        assert_eq!(kept.find(&named[..60]), None, "a command with fewer rows does not match");
        let line = |row: &RowKey| ShortLine { row: row.clone(), requested: 0, available: -5 };
        let lines: Vec<ShortLine> = named[98..].iter().map(line).collect();
        let kept = Lines::of(&lines, &named);
        assert_eq!(kept.find(&named, &Command::Tick).unwrap(), lines);
        assert_eq!(kept.rest.omitted(), 0);
    }
}
