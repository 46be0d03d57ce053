//! Head office's decisions: which stores and items are on sale, and which goods a store is asked to send.

use super::act::{Shipment, Trading};
use super::expectation::Expectation;
use super::units::{ITEMS, Units};
use super::{Checked, Shop, ensure};

/// A request to send goods. They stay on their shelf while it is open.
#[derive(Debug, Clone, Copy)]
pub struct TransferRequest {
    pub shipment: Shipment,
    pub is_open: bool,
}

impl Shop {
    /// Whether a customer may be promised more of a shelf's goods.
    pub(in crate::shop) fn is_on_sale(&self, shelf: usize) -> bool {
        self.trading[shelf / ITEMS] == Trading::Open && !self.is_stopped[shelf % ITEMS]
    }

    pub(super) fn has_off_sale(&self, units: Units) -> bool {
        units.lines().into_iter().any(|(shelf, _)| !self.is_on_sale(shelf))
    }

    pub(super) fn has_stopped(&self, units: Units) -> bool {
        units.lines().into_iter().any(|(shelf, _)| self.is_stopped[shelf % ITEMS])
    }

    pub(super) fn has_closed(&self, units: Units) -> bool {
        units.lines().into_iter().any(|(shelf, _)| self.trading[shelf / ITEMS] == Trading::Closed)
    }

    /// The units that open requests have set aside on a shelf.
    pub(super) fn requested(&self, shelf: usize) -> u64 {
        let open = self.requests.values().filter(|it| it.is_open && it.shipment.from == Some(shelf));
        open.map(|it| it.shipment.qty).sum()
    }

    pub(super) fn request_transfer(&mut self, id: u64, shipment: Shipment) -> Checked {
        let from = shipment.from.expect("a request has a source");
        self.check_free(Units::on(from, shipment.qty), None)?;
        self.shelves[from].has_mixed_queue = true;
        self.requests.insert(id, TransferRequest { shipment, is_open: true });
        Ok(())
    }

    pub(super) fn expect_of_request(&self, id: u64, qty: u64) -> Expectation {
        let TransferRequest { shipment, is_open } = self.requests[&id];
        let from = shipment.from.expect("a request has a source");
        if !self.is_reported(id) {
            return Expectation::Either;
        }
        if !is_open {
            return Expectation::Refuse("a request was shipped or cancelled twice");
        }
        Expectation::surely_if(qty == 0 || (self.is_known(from) && self.has_goods(Units::on(from, qty))))
    }

    /// Sends `qty` units of a request, and frees the rest. A store that has missed a cancellation sends them all the same.
    pub(super) fn ship_request(&mut self, id: u64, qty: u64) -> Checked {
        let has_left = self.deliveries.contains_key(&id);
        ensure(!has_left || qty == 0, "a request was shipped twice")?;
        let request = self.requests.get_mut(&id).expect("the request exists");
        let (shipment, was_open) = (request.shipment, std::mem::take(&mut request.is_open));
        self.situations.note("request cancelled", qty == 0 && was_open);
        self.situations.note("cancellation of a request overtakes its shipment", qty == 0 && has_left);
        self.situations.note("cancelled request shipped", qty > 0 && !was_open);
        self.situations.note("request shipped short", qty > 0 && qty < shipment.qty);
        if qty > 0 {
            self.shelves[shipment.from.expect("a request has a source")].has_setback |= !was_open;
            self.ship(id, Shipment { qty, ..shipment });
        }
        Ok(())
    }
}
