//! Draws head office's pauses, closures, recalls and transfer requests, and what the stores ship.

use super::Traffic;
use crate::shop::world::act::{Act, Shipment, Trading};
use crate::shop::world::reports::Channel;
use crate::shop::world::units::{ITEMS, Units};

impl Traffic {
    /// A store that is not open soon opens again, so that most of the day has trade.
    pub(super) fn change_store(&mut self, store: usize) -> Option<()> {
        let state = match self.shop.trading[store] {
            Trading::Open if self.dice.one_in(2) => return None,
            Trading::Open => Some(*self.dice.choose(&[Trading::Paused, Trading::Closed])?),
            _ => self.dice.one_in(2).then_some(Trading::Open),
        };
        self.request_all(vec![Act::SetTrading { store, state }], false)
    }

    pub(super) fn recall(&mut self, shelf: usize) -> Option<()> {
        let item = shelf % ITEMS;
        let is_stopped = !self.shop.is_stopped[item];
        (!is_stopped || self.dice.one_in(3)).then_some(())?;
        self.request_all(vec![Act::StopSale { item, is_stopped }], false)
    }

    /// Staff send goods to a store whose id they have mistyped, once the chain accepts only known stores.
    pub(super) fn mistype_store(&mut self, shelf: usize) -> Option<()> {
        let act =
            if self.shop.requires_known_stores { Act::ShipAstray { shelf } } else { Act::RequireKnownStores };
        self.request_all(vec![act], false)
    }

    pub(super) fn request_transfer(&mut self, shelf: usize, qty: u64) -> Option<()> {
        let shipment = self.shipment(Some(shelf), self.elsewhere(shelf), qty);
        self.request(Act::Request(Shipment { due_ms: None, ..shipment }))
    }

    /// Head office cancels a request, or its store ships what it finds, often while it is offline.
    pub(super) fn settle_request(&mut self) -> Option<()> {
        let is_stray = self.dice.one_in(4);
        let known = self.shop.requests.iter().rev().filter(|(_, it)| it.is_open || is_stray);
        let &(&request, &it) = self.dice.choose(&Vec::from_iter(known.take(3)))?;
        if self.dice.one_in(4) {
            return self.request(Act::ShipRequest { request, qty: 0 });
        }
        let from = it.shipment.from?;
        let qty = self.shop.findable(Units::on(from, self.dice.between(1, it.shipment.qty))).total();
        (qty > 0 && !self.shop.deliveries.contains_key(&request)).then_some(())?;
        let act = Act::ShipRequest { request, qty };
        if self.prefers_request() {
            return self.request(act);
        }
        self.perform(&act);
        self.file(self.report(act, from, Channel::Command));
        Some(())
    }
}
