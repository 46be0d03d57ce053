//! Commands on transfers and expected deliveries.

use holdfast_model::{
    Action, Cause, Command, Line, Origin, StoreEventKind, StoreId, TransferId, TransferStatus, TransferView,
};

use super::values::quantity;
use super::{Draw, Drawn, Kind};

impl Draw<'_> {
    fn open_transfer(&mut self) -> Drawn<TransferView> {
        let ids = self.recent(|it| match it.movement()?.cause {
            Cause::Transfer { transfer } => Some(transfer),
            Cause::Hold { hold, .. } => Some(hold.as_request()),
            _ => None,
        });
        // Lost goods may turn up.
        let (state, takes_closed) = (self.state, self.chance(4));
        let known = self.prefer(ids.into_iter().filter_map(|id| state.transfer(id)), |it| {
            it.status == TransferStatus::Shipped || (takes_closed && it.shortfall > 0)
        });
        let mut view = known.ok_or_else(|| self.one_of(&[Kind::Transfer, Kind::Ship, Kind::Reverse]))?;
        if self.is_careless() && self.chance(3) {
            view.transfer = TransferId::from_uuid(self.uuid());
        }
        Ok(view)
    }

    /// A new transfer's id, its goods in their source store, and its destination.
    fn route(&mut self) -> (TransferId, Line, StoreId) {
        let row = self.row_with(1);
        let goods = match self.maybe(2, Self::open_block) {
            Some(Ok(block)) => self.part(&block, |line| line.reserved),
            _ => Line { qty: self.qty_of(&row), store: row.store, item: row.item },
        };
        let to =
            (0..5).map(|_| self.store()).find(|to| *to != goods.store).unwrap_or_else(|| goods.store.clone());
        (TransferId::from_uuid(self.uuid()), goods, to)
    }

    pub fn transfer(&mut self) -> Command {
        let (transfer, Line { store: from, item, qty }, to) = self.route();
        let (at_once, reason, reference) = (self.rng.bool(), self.note(), self.note());
        Command::Transfer { transfer, item, from, to, qty, at_once, reason, reference }
    }

    pub fn ship(&mut self) -> Command {
        let (transfer, Line { store, item, qty }, to) = self.route();
        let from =
            Box::new(if self.rng.bool() { Origin::Store(store) } else { Origin::Supplier(self.note()) });
        let (expected_at, reason, reference) =
            ((!self.chance(4)).then(|| self.future()), self.note(), self.note());
        Command::Ship { transfer, item, from, to, qty, expected_at, reason, reference }
    }

    /// Ships a request, or first makes one.
    pub fn ship_request(&mut self) -> Command {
        let ids = self.recent(|it| {
            if let Cause::Hold { hold, .. } = it.movement()?.cause { Some(hold.as_request()) } else { None }
        });
        let (state, takes_cancelled) = (self.state, self.chance(4));
        let is_waiting =
            |it: &TransferView| it.is_request() && (takes_cancelled || it.status == TransferStatus::Shipped);
        match self.prefer(ids.into_iter().filter_map(|id| state.transfer(id)), is_waiting) {
            Some(it) => {
                Action::ShipRequest { transfer: it.transfer, qty: self.maybe(2, |draw| draw.number(3)) }
                    .into()
            }
            None => self.transfer().with_tagged(|tagged| tagged.requested = true),
        }
    }

    pub fn receive_transfer(&mut self) -> Drawn {
        Ok(Command::ReceiveTransfer {
            transfer: self.open_transfer()?.transfer,
            qty: self.maybe(2, Self::qty),
        })
    }

    pub fn close_transfer(&mut self) -> Drawn {
        Ok(Command::CloseTransfer { transfer: self.open_transfer()?.transfer, reason: self.text() })
    }

    pub fn cancel_transfer(&mut self) -> Drawn {
        Ok(Command::CancelTransfer { transfer: self.open_transfer()?.transfer, reason: self.note() })
    }

    pub fn reschedule(&mut self) -> Drawn {
        Ok(Command::Reschedule {
            transfer: self.open_transfer()?.transfer,
            expected_at: self.maybe(2, Self::future),
        })
    }

    pub fn amend_delivery(&mut self) -> Drawn {
        let TransferView { transfer, received, detail, .. } = self.open_transfer()?;
        if !detail.is_delivery && !self.is_careless() {
            return Err(Kind::Ship);
        }
        let qty = if self.chance(4) { self.qty() } else { quantity(received.saturating_add(self.number(4))) };
        let expected_at = self.maybe(2, |draw| draw.maybe(2, Self::future));
        Ok(Action::AmendDelivery { transfer, qty, expected_at }.into())
    }

    pub fn receipt_event(&mut self) -> Drawn {
        let TransferView { transfer, item, to, .. } = self.open_transfer()?;
        let kind = StoreEventKind::Receipt { transfer, item: self.item_ref(item), qty: self.qty() };
        Ok(self.store_event(to, kind))
    }
}
