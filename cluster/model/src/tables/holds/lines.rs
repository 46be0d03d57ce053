//! The lines of a hold: the quantity granted on each row, and how much of it is reserved, confirmed, released or expired.
//!
//! The hold table stores them in a compact in-memory form, which does not affect their snapshot encoding.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::collections::u56::U56;
use crate::tables::RowSlot;

/// One line of a hold. The part of `granted` that is not reserved, confirmed or released has expired.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldLine {
    /// The row's slot, which stays valid even if the row is removed.
    pub row: RowSlot,
    pub requested: u64,
    pub granted: u64,
    pub reserved: u64,
    pub confirmed: u64,
    pub released: u64,
}

impl HoldLine {
    pub fn expired(&self) -> u64 {
        self.granted - self.reserved - self.confirmed - self.released
    }

    /// Whether the line's quantities fit within `granted`, and `granted` within `requested`.
    pub fn is_consistent(&self) -> bool {
        let used = self.reserved.checked_add(self.confirmed).and_then(|used| used.checked_add(self.released));
        used.is_some_and(|used| used <= self.granted) && self.granted <= self.requested
    }
}

/// The state shared by all units of a hold line that has not been partly confirmed or released.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LineState {
    Reserved,
    Confirmed,
    Released,
    Expired,
}

/// A line that was granted in full and whose units are all in the same state, as is nearly always the case. It takes a quarter of
/// the memory of a `HoldLine`, which matters because lines are numerous and fresh memory is expensive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Undivided {
    row: RowSlot,
    qty: U56,
    whole: LineState,
}

const _: () = assert!(size_of::<Undivided>() == 12);

impl Undivided {
    /// The compact form of `line`, or `None` if it would lose information.
    fn of(line: &HoldLine) -> Option<Self> {
        let (row, qty) = (line.row, U56::try_from(line.granted).ok()?);
        let states = [LineState::Reserved, LineState::Confirmed, LineState::Released, LineState::Expired];
        let undivided = states.map(|whole| Self { row, qty, whole });
        undivided.into_iter().find(|undivided| HoldLine::from(*undivided) == *line)
    }
}

impl From<Undivided> for HoldLine {
    fn from(Undivided { row, qty, whole }: Undivided) -> Self {
        let qty = qty.get();
        let all_if = |state: LineState| if whole == state { qty } else { 0 };
        Self {
            row,
            requested: qty,
            granted: qty,
            reserved: all_if(LineState::Reserved),
            confirmed: all_if(LineState::Confirmed),
            released: all_if(LineState::Released),
        }
    }
}

/// The lines of a hold. A single line that was granted in full and whose units all share one state needs no heap allocation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HoldLines {
    One(Undivided),
    Undivided(Box<[Undivided]>),
    Divided(Box<[HoldLine]>),
}

impl FromIterator<HoldLine> for HoldLines {
    fn from_iter<I: IntoIterator<Item = HoldLine>>(lines: I) -> Self {
        let mut lines = lines.into_iter();
        match (lines.next(), lines.next()) {
            (Some(line), None) => Self::one(line),
            (first, second) => Self::several(first.into_iter().chain(second).chain(lines)),
        }
    }
}

impl HoldLines {
    fn one(line: HoldLine) -> Self {
        Undivided::of(&line).map_or_else(|| Self::Divided([line].into()), Self::One)
    }

    /// Stores the lines in compact form if all of them allow it, and otherwise all in full form.
    fn several(mut lines: impl Iterator<Item = HoldLine>) -> Self {
        let mut undivided = Vec::with_capacity(lines.size_hint().0);
        while let Some(line) = lines.next() {
            let Some(whole) = Undivided::of(&line) else {
                let before = undivided.into_iter().map(HoldLine::from);
                return Self::Divided(before.chain([line]).chain(lines).collect());
            };
            undivided.push(whole);
        }
        Self::Undivided(undivided.into())
    }

    pub fn iter(&self) -> impl Iterator<Item = HoldLine> + Clone {
        let (undivided, divided) = match self {
            Self::One(line) => (std::slice::from_ref(line), &[][..]),
            Self::Undivided(lines) => (&lines[..], &[][..]),
            Self::Divided(lines) => (&[][..], &lines[..]),
        };
        undivided.iter().map(|&line| line.into()).chain(divided.iter().copied())
    }

    pub fn len(&self) -> usize {
        match self {
            Self::One(_) => 1,
            Self::Undivided(lines) => lines.len(),
            Self::Divided(lines) => lines.len(),
        }
    }

    /// Lets `change` modify the lines, then stores them in the most compact form.
    pub fn change(&mut self, change: impl FnOnce(&mut [HoldLine])) {
        if let Self::One(line) = *self {
            let mut line = line.into();
            change(std::slice::from_mut(&mut line));
            *self = Self::one(line);
        } else {
            let mut lines: Vec<HoldLine> = self.iter().collect();
            change(&mut lines);
            *self = lines.into_iter().collect();
        }
    }
}

/// The snapshot encoding of a hold's lines.
#[derive(Serialize, Deserialize)]
#[serde(rename = "HoldLines")]
enum Written {
    One(HoldLine),
    Many(Vec<HoldLine>),
}

impl Serialize for HoldLines {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut lines = self.iter();
        match (lines.next(), lines.next()) {
            (Some(line), None) => Written::One(line),
            _ => Written::Many(self.iter().collect()),
        }
        .serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for HoldLines {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(match Written::deserialize(deserializer)? {
            Written::One(line) => Self::one(line),
            Written::Many(lines) => lines.into_iter().collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn every_representation_of_hold_lines_has_the_same_contents_and_encoding() {
        let line = |reserved, confirmed, released| HoldLine {
            row: RowSlot::from(7),
            requested: 5,
            granted: 5,
            reserved,
            confirmed,
            released,
        };
        let undivided = [line(5, 0, 0), line(0, 5, 0), line(0, 0, 5), line(0, 0, 0)];
        let divided = [line(4, 1, 0), line(0, 2, 3), HoldLine { requested: 6, ..line(5, 0, 0) }];
        for one in undivided.into_iter().chain(divided) {
            let mut lines = HoldLines::from_iter([one]);
            assert_eq!(matches!(lines, HoldLines::One(_)), undivided.contains(&one));
            assert!(lines.iter().eq([one]));
            let written = codec::encode(&Written::One(one));
            assert_eq!(codec::encode(&lines), written);
            assert_eq!(codec::decode::<HoldLines>(&written).unwrap(), lines);
            lines.change(|lines| lines[0] = line(1, 1, 1));
            assert!(lines.iter().eq([line(1, 1, 1)]));
        }
        let alone = undivided.len();
        for several in [&undivided[..], &divided, &[undivided, [divided[0]; 4]].concat(), &[]] {
            let mut lines = HoldLines::from_iter(several.iter().copied());
            assert_eq!(
                matches!(lines, HoldLines::Undivided(_)),
                several.len() <= alone && several != divided
            );
            assert!(lines.iter().eq(several.iter().copied()));
            assert_eq!(codec::encode(&lines), codec::encode(&Written::Many(several.to_vec())));
            assert_eq!(codec::decode::<HoldLines>(&codec::encode(&lines)).unwrap(), lines);
            lines.change(|lines| lines.fill(line(0, 5, 0)));
            assert!(!matches!(lines, HoldLines::Divided(_)), "undivided lines return to the compact form");
            assert!(lines.iter().eq(vec![line(0, 5, 0); several.len()]));
        }
    }
}
