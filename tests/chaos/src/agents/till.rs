//! Moves goods on a simulated shelf, and produces the events that a till would report. It has no rule about time,
//! counts or voids: a count reports what is there, and a mistaken event moves nothing.

use fastrand::Rng;

use crate::history::{Act, TillEvent};

/// An item that no store has. The cluster refuses its sales.
const UNSTOCKED_ITEM: &str = "unstocked";

/// One item in one store, with the units that are physically there and those that have really moved.
pub struct Shelf {
    pub store: String,
    pub item: String,
    pub units: u64,
    pub sold: u64,
    pub received: u64,
}

/// The only till that reports on its shelf.
pub struct Till {
    pub shelf: Shelf,
    random: Rng,
    events: u64,
    /// The IDs of the mistaken events that have not been voided yet.
    mistakes: Vec<String>,
    /// Whether units have gone missing since the last count.
    has_shrunk: bool,
}

impl Till {
    pub fn new(store: &str, item: String, mut random: Rng) -> Self {
        let shelf = Shelf { store: store.to_owned(), item, units: random.u64(20..60), sold: 0, received: 0 };
        Self { shelf, random, events: 0, mistakes: Vec::new(), has_shrunk: false }
    }

    /// Lets things happen until one is reported.
    pub fn trade(&mut self) -> TillEvent {
        loop {
            if let Some(event) = self.happen() {
                return event;
            }
        }
    }

    /// Returns the next event that closing the store needs: a void for each mistake, and a count if units are missing. An intact
    /// shelf is not counted, because that would hide a wrong balance.
    pub fn close(&mut self) -> Option<TillEvent> {
        self.void().or_else(|| self.has_shrunk.then(|| self.count()))
    }

    fn happen(&mut self) -> Option<TillEvent> {
        let (qty, shelf) = (self.random.u64(1..=4), &mut self.shelf);
        let act = match self.random.u8(..100) {
            0..56 if shelf.units < qty => return None,
            0..48 => {
                shelf.units -= qty;
                shelf.sold += qty;
                Act::Sale(qty)
            }
            48..54 => {
                shelf.units -= qty;
                Act::Waste(qty)
            }
            54..56 => {
                shelf.units -= qty;
                self.has_shrunk = true;
                return None;
            }
            56..70 => {
                shelf.units += 4 * qty;
                shelf.received += 4 * qty;
                Act::Receipt(4 * qty)
            }
            70..78 => {
                shelf.units += qty;
                shelf.received += qty;
                Act::Return(qty)
            }
            78..84 => return Some(self.count()),
            84..91 => return self.mistake(qty),
            91..98 => return self.void(),
            // The agent itself finds this event invalid.
            98 => Act::Sale(0),
            _ => return Some(TillEvent { item: UNSTOCKED_ITEM.to_owned(), ..self.event(Act::Sale(qty)) }),
        };
        Some(self.event(act))
    }

    fn mistake(&mut self, qty: u64) -> Option<TillEvent> {
        let act =
            self.random.choice([Act::Sale(qty), Act::Receipt(qty), Act::Return(qty), Act::Waste(qty)])?;
        let event = self.event(act);
        self.mistakes.push(event.id.clone());
        Some(event)
    }

    fn void(&mut self) -> Option<TillEvent> {
        self.random.shuffle(&mut self.mistakes);
        let mistake = self.mistakes.pop()?;
        Some(self.event(Act::Void(mistake)))
    }

    fn count(&mut self) -> TillEvent {
        self.has_shrunk = false;
        self.event(Act::Count(self.shelf.units))
    }

    fn event(&mut self, act: Act) -> TillEvent {
        self.events += 1;
        let (store, item) = (self.shelf.store.clone(), self.shelf.item.clone());
        TillEvent { id: format!("{store}-{item}-{}", self.events), store, item, act }
    }
}
