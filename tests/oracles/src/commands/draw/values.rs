//! The ids, texts, numbers and times of commands. They come from small pools, so that they collide.

use std::fmt::Debug;
use std::str::FromStr;

use holdfast_model::{
    Amount, Command, Event, GroupId, ItemId, ItemRef, Line, MAX_ID_BYTES, MAX_TOTAL, Quantity, RowKey, RunId,
    Seq, Source, SourcedLine, StoreEvent, StoreEventKind, StoreId, UtcMillis,
};
use uuid::{Builder, Uuid};

use super::{Draw, utc_now};
use crate::sequence::STORES;

/// Two stocked items, one that is usually a kit, and one whose id is also a code.
pub const ITEMS: [&str; 4] = ["A", "B", "KIT", "code0"];

/// The first millisecond of the years 0 and 10000. With an offset, RFC 3339 can express times on both sides of each.
const YEAR_0_MS: i64 = -62_167_219_200_000;
const YEAR_10000_MS: i64 = 253_402_300_800_000;

pub fn parsed<T: FromStr<Err: Debug>>(text: &str) -> T {
    text.parse().expect("the text is valid")
}

/// The quantity that is closest to `units`.
pub fn quantity(units: u64) -> Quantity {
    Quantity::new(units.clamp(1, MAX_TOTAL)).expect("the units are in range")
}

impl Draw<'_> {
    pub fn chance(&mut self, times: u32) -> bool {
        self.rng.u32(..times) == 0
    }

    /// Draws a value with a probability of one in `times`.
    pub fn maybe<T>(&mut self, times: u32, draw: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.chance(times).then(|| draw(self))
    }

    pub fn one_of<T: Copy>(&mut self, values: &[T]) -> T {
        values[self.rng.usize(..values.len())]
    }

    /// A short list, which is empty only by carelessness.
    pub fn several<T>(&mut self, mut draw: impl FnMut(&mut Self) -> T) -> Vec<T> {
        let length = if self.is_careless() { self.rng.u8(..6) } else { self.one_of(&[1, 1, 2, 2, 3]) };
        (0..length).map(|_| draw(self)).collect()
    }

    pub fn is_careless(&mut self) -> bool {
        self.rng.u8(..100) < self.habits.careless_percent
    }

    pub fn is_extreme(&mut self) -> bool {
        self.rng.u8(..100) < self.habits.extreme_percent
    }

    pub fn name<T: FromStr<Err: Debug>>(&mut self, prefix: &str, count: u8) -> T {
        parsed(&format!("{prefix}{}", self.rng.u8(..count)))
    }

    /// Like `name`, for a type that accepts Unicode. An extreme one has the greatest length.
    pub fn label<T: FromStr<Err: Debug>>(&mut self, prefix: &str, count: u8) -> T {
        if self.is_extreme() { parsed(&"ö\\/".repeat(MAX_ID_BYTES / 4)) } else { self.name(prefix, count) }
    }

    pub fn text<T: FromStr<Err: Debug>>(&mut self) -> T {
        if self.is_extreme() { parsed(&"東\"".repeat(64)) } else { self.name("ref", 2) }
    }

    pub fn note<T: FromStr<Err: Debug>>(&mut self) -> Option<T> {
        self.maybe(3, Self::text)
    }

    /// An id for a new record. A careless one is probably taken. The timestamps of UUIDv7 repeat and arrive out of order.
    pub fn uuid(&mut self) -> Uuid {
        if self.is_careless() {
            return self.one_of(&[Uuid::from_u128(1), Uuid::max()]);
        }
        if self.rng.bool() {
            return Builder::from_random_bytes(self.rng.u128(..).to_le_bytes()).into_uuid();
        }
        let ms = self.ledger.len() as u64 + self.rng.u64(..8);
        Builder::from_unix_timestamp_millis(ms, &std::array::from_fn(|_| self.rng.u8(..))).into_uuid()
    }

    pub fn store(&mut self) -> StoreId {
        let count = if self.is_careless() { STORES.len() } else { self.habits.stores };
        parsed(self.one_of(&STORES[..count]))
    }

    pub fn stores(&mut self) -> Vec<StoreId> {
        self.several(Self::store)
    }

    pub fn group(&mut self) -> GroupId {
        let second = parsed("G1");
        let is_known = self.state.group(&second).is_some();
        if (is_known && self.chance(3)) || self.is_careless() { second } else { parsed("G0") }
    }

    pub fn any_item(&mut self) -> ItemId {
        parsed(self.one_of(&ITEMS))
    }

    pub fn item(&mut self) -> ItemId {
        if self.is_careless() { self.any_item() } else { parsed(self.one_of(&ITEMS[..self.habits.items])) }
    }

    pub fn item_or_kit(&mut self) -> ItemId {
        let kit = parsed(ITEMS[2]);
        if self.chance(3) && self.state.catalog_item(&kit).is_some() { kit } else { self.item() }
    }

    /// Usually `item`, and sometimes a code or a kit.
    pub fn item_ref(&mut self, item: ItemId) -> ItemRef {
        match self.rng.u8(..5) {
            0 if self.state.catalog_count() > 0 => ItemRef::Code(self.name("code", 2)),
            1 => self.item_or_kit().into(),
            _ => item.into(),
        }
    }

    pub fn row(&mut self) -> RowKey {
        self.row_with(i64::MIN)
    }

    /// Usually a row that exists and can sell `units`, if there is one.
    pub fn row_with(&mut self, units: i64) -> RowKey {
        loop {
            let (store, item) = (self.store(), self.item());
            if self.state.row(&store, &item).is_some_and(|view| view.sellable() >= units) || self.chance(6) {
                return RowKey { store, item };
            }
        }
    }

    /// A number up to `most`, unless it is extreme.
    pub fn number(&mut self, most: u64) -> u64 {
        if !self.is_extreme() {
            self.rng.u64(..=most)
        } else if self.chance(6) {
            self.one_of(&[MAX_TOTAL + 1, u64::MAX / 2, u64::MAX / 2 + 1, u64::MAX])
        } else {
            self.one_of(&[MAX_TOTAL, MAX_TOTAL, MAX_TOTAL - 1, MAX_TOTAL - 20, MAX_TOTAL / 2 + 1, 1 << 32])
        }
    }

    pub fn qty(&mut self) -> Quantity {
        quantity(self.number(3))
    }

    /// A quantity that often takes exactly what `row` has on hand.
    pub fn qty_of(&mut self, row: &RowKey) -> Quantity {
        match self.state.row(&row.store, &row.item) {
            Some(view) if self.chance(3) => quantity(view.on_hand().unsigned_abs()),
            _ => self.qty(),
        }
    }

    pub fn line(&mut self) -> Line {
        let mut row = self.row_with(2);
        if self.state.catalog_count() > 0 {
            row.item = self.item_or_kit();
        }
        let qty = if self.chance(5) { self.qty_of(&row) } else { self.qty() };
        Line { store: row.store, item: row.item, qty }
    }

    pub fn lines(&mut self) -> Vec<Line> {
        self.several(Self::line)
    }

    /// Lets some of `lines` name a group instead of their store.
    pub fn sourced(&mut self, lines: Vec<Line>) -> Vec<SourcedLine> {
        let sourced = |Line { store, item, qty }| {
            let group =
                self.maybe(2, |draw| Source::Group { group: draw.group(), allow_split: draw.rng.bool() });
            SourcedLine { source: group.unwrap_or(Source::Store(store)), item, qty }
        };
        lines.into_iter().map(sourced).collect()
    }

    pub fn sourced_lines(&mut self) -> Vec<SourcedLine> {
        let lines = self.lines();
        self.sourced(lines)
    }

    pub fn ttl_ms(&mut self) -> u64 {
        if self.is_extreme() && self.chance(3) {
            return self.one_of(&[0, 1, self.state.config().max_ttl_ms, u64::MAX]);
        }
        self.rng.u64(1..20) * 1000
    }

    pub fn amount(&mut self) -> Amount {
        let units = if self.is_extreme() { MAX_TOTAL } else { self.one_of(&[0, 100, 300, 700, 1000]) };
        Amount::new(units, parsed(if self.is_careless() { "USD" } else { "EUR" }))
            .expect("the amount is in range")
    }

    pub fn run(&mut self) -> RunId {
        RunId::from_uuid(Uuid::from_u128(self.rng.u128(1..3)))
    }

    pub fn past(&mut self) -> UtcMillis {
        self.time(-1000)
    }

    pub fn future(&mut self) -> UtcMillis {
        self.time(30_000)
    }

    fn time(&mut self, step_ms: i64) -> UtcMillis {
        UtcMillis(if self.is_extreme() {
            self.one_of(&[i64::MIN, YEAR_0_MS - 1, YEAR_0_MS, 0, YEAR_10000_MS - 1, YEAR_10000_MS, i64::MAX])
        } else {
            utc_now(self.state).0 + step_ms * self.one_of(&[-1, 0, 0, 1, 2, 5, 20])
        })
    }

    pub fn seq(&mut self) -> Seq {
        Seq(self.number(self.state.last_seq().0 + 2))
    }

    pub fn event(&mut self) -> Event {
        Event { id: self.label("e", (self.ledger.len() + 8).min(250) as u8), occurred_at: self.past() }
    }

    pub fn store_event(&mut self, store: StoreId, kind: StoreEventKind) -> Command {
        let store = if self.is_careless() { self.store() } else { store };
        let mut event = StoreEvent::new(store, self.event(), kind);
        (event.reason, event.reference) = (self.note(), self.note());
        event.into_command()
    }
}
