//! Generates random activity in the stores: real movements of goods, and mistaken reports of movements that never happened.

use super::act::Act;
use super::{Document, Floor, ITEMS, KIT, Kind};

impl Floor {
    pub(super) fn happen(&mut self) {
        let (shelf, qty) = (self.rng.usize(0..self.shelves.len()), self.rng.u64(1..=4));
        match self.rng.u8(0..100) {
            0..14 => self.count(shelf),
            14..17 if self.shelves[shelf].has_intact(qty) => {
                self.shelves[shelf].units -= qty.cast_signed();
                self.shrunk.push(shelf);
            }
            _ => {
                let is_mistake = self.one_in(6);
                if let Some((shelf, act, qty)) = self.draw_act(shelf, qty, is_mistake) {
                    self.perform(shelf, act, qty, is_mistake);
                }
            }
        }
    }

    pub(super) fn count(&mut self, shelf: usize) {
        self.shrunk.retain(|other| *other != shelf);
        let is_event = self.rng.bool();
        self.report(shelf, Act::Count, self.shelves[shelf].units.cast_unsigned(), is_event);
        // Advance the clock, because a stock change with the same timestamp as the count would be treated as included in the count.
        self.now_ms += 1;
    }

    /// Picks a random store action, with its shelf and quantity. The arguments `shelf` and `qty` are the defaults for an action that
    /// involves no hold, order or transfer.
    fn draw_act(&mut self, shelf: usize, qty: u64, is_mistake: bool) -> Option<(usize, Act, u64)> {
        let choice = self.rng.u8(0..24);
        let kinds: &[Kind] = match choice {
            0..2 => return Some((shelf, Act::Sale, qty)),
            2 => return Some((shelf / ITEMS * ITEMS, Act::KitSale, qty)),
            3..5 => return Some((shelf, Act::Delivery, 3 * qty)),
            5 => return Some((shelf, Act::WalkInReturn, qty)),
            6 => return Some((shelf, Act::Waste, qty)),
            7 => return Some((shelf, if self.rng.bool() { Act::Found } else { Act::Lost }, qty)),
            8..10 => {
                let (transfer, to) = (self.new_id(), self.elsewhere(shelf));
                return Some((shelf, Act::Shipment { transfer, to, block: None }, qty));
            }
            10..12 => return self.draw_return(),
            12..14 => &[Kind::Reservation],
            14..18 => &[Kind::Order],
            18..20 => &[Kind::Block],
            _ => &[Kind::Transfer, Kind::BlockedTransfer],
        };
        let id = self.choose(|it| kinds.contains(&it.kind) && it.open > 0)?;
        let Document { kind, shelf, open, .. } = *self.document(id);
        let act = match kind {
            Kind::Reservation => return Some((shelf, Act::Pickup { hold: id }, open)),
            Kind::Order | Kind::UnpaidOrder => Act::Handover { order: id },
            Kind::Block if !is_mistake && self.one_in(3) => {
                Act::Shipment { transfer: self.new_id(), to: self.elsewhere(shelf), block: Some(id) }
            }
            Kind::Block => Act::WriteOff { block: id },
            Kind::Transfer | Kind::BlockedTransfer => Act::Arrival { transfer: id },
        };
        Some((shelf, act, qty.min(open)))
    }

    fn draw_return(&mut self) -> Option<(usize, Act, u64)> {
        let order = self.choose(|it| !it.refuses_returns && it.at_home.values().any(|qty| *qty > 0))?;
        let (&origin, &qty) = self.document(order).at_home.iter().find(|(_, qty)| **qty > 0)?;
        let shelf = if self.one_in(3) { self.elsewhere(origin) } else { origin };
        Some((shelf, Act::OrderReturn { order, origin }, self.rng.u64(1..=qty)))
    }

    /// Queues the report of a store action, and moves its goods unless the report is a mistake. Does nothing if the goods are not
    /// there.
    fn perform(&mut self, shelf: usize, act: Act, qty: u64, is_mistake: bool) {
        let document = match act {
            Act::Pickup { hold: id }
            | Act::Handover { order: id }
            | Act::OrderReturn { order: id, .. }
            | Act::WriteOff { block: id }
            | Act::Shipment { block: Some(id), .. }
            | Act::Arrival { transfer: id } => Some(id),
            _ => None,
        };
        let mut is_event = matches!(act, Act::Waste | Act::KitSale) || (act.has_event() && self.rng.bool());
        if is_mistake {
            if let Some(known) = document.map(|id| self.document(id)) {
                known.may_conflict = true;
                // Once units have been returned, a handover command can no longer be reversed, but a handover event can still be
                // voided.
                is_event |= known.has_return && matches!(act, Act::Handover { .. });
                known.refuses_returns |= !is_event && matches!(act, Act::Handover { .. });
                // Reversing a mistaken pickup does not reopen the reservation.
                known.open *= u64::from(known.kind != Kind::Reservation);
            }
        } else if !self.move_goods(shelf, act, qty) {
            return;
        }
        let report = self.report(shelf, act, qty, is_event);
        (report.is_mistake, report.document) = (is_mistake, document);
        let id = report.id;
        self.unnoticed.extend(is_mistake.then_some(id));
    }

    /// Applies a store action to a shelf. Returns false, and changes nothing, if the shelf lacks the goods.
    pub(super) fn move_goods(&mut self, index: usize, act: Act, qty: u64) -> bool {
        if act == Act::KitSale {
            let parts = || (index..).zip(KIT.map(|per| per * qty));
            return parts().all(|(shelf, qty)| self.shelves[shelf].has_intact(qty))
                && parts().all(|(shelf, qty)| self.move_goods(shelf, Act::Sale, qty));
        }
        let (units, mut shelf) = (qty.cast_signed(), self.shelves[index]);
        match act {
            Act::Sale | Act::Pickup { .. } | Act::Handover { .. } => shelf.sold += units,
            Act::Delivery | Act::WalkInReturn | Act::OrderReturn { .. } | Act::Arrival { .. } => {
                shelf.arrived += units;
            }
            Act::Shipment { .. } => shelf.shipped += units,
            _ => {}
        }
        let is_inbound = shelf.arrived != self.shelves[index].arrived || act == Act::Found;
        shelf.units += if is_inbound { units } else { -units };
        match act {
            Act::WriteOff { .. } | Act::Shipment { block: Some(_), .. } => shelf.quarantined -= units,
            Act::Arrival { transfer } if self.document(transfer).kind == Kind::BlockedTransfer => {
                shelf.quarantined += units;
            }
            _ => {}
        }
        if !shelf.has_intact(0) {
            return false;
        }
        self.shelves[index] = shelf;
        self.update_document(index, act, qty);
        true
    }

    fn update_document(&mut self, shelf: usize, act: Act, qty: u64) {
        match act {
            Act::Pickup { hold: id } | Act::WriteOff { block: id } | Act::Arrival { transfer: id } => {
                self.document(id).open -= qty;
            }
            Act::Handover { order } => {
                let order = self.document(order);
                order.open -= qty;
                *order.at_home.entry(shelf).or_default() += qty;
            }
            // The return may be reported before the handover.
            Act::OrderReturn { order, origin } => {
                let order = self.document(order);
                *order.at_home.entry(origin).or_default() -= qty;
                (order.has_return, order.may_conflict) = (true, true);
                // A return event does not identify the source shelf, which is ambiguous if the order came from several shelves.
                order.is_disputed |= order.at_home.len() > 1;
            }
            // The arrival may be reported before the shipment.
            Act::Shipment { transfer, to, block } => {
                let kind = if block.is_some() { Kind::BlockedTransfer } else { Kind::Transfer };
                let lorry =
                    Document { kind, shelf: to, open: qty, may_conflict: true, ..Document::default() };
                self.documents.insert(transfer, lorry);
                if let Some(block) = block {
                    self.document(block).open -= qty;
                }
            }
            _ => {}
        }
    }

    pub(super) fn notice_mistake(&mut self) {
        if self.unnoticed.is_empty() {
            return;
        }
        let id = self.unnoticed.swap_remove(self.rng.usize(0..self.unnoticed.len()));
        let mistake = self.reports[&id];
        self.report(mistake.shelf, Act::Undo { report: id }, mistake.qty, mistake.is_event).document =
            mistake.document;
    }
}
