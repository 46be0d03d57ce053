//! Commands on carts and blocks.

use holdfast_model::{
    Cause, Command, HoldId, HoldKind, HoldLineView, HoldStatus, HoldView, Line, StoreEventKind,
};

use super::values::quantity;
use super::{Draw, Drawn, Kind};

impl Draw<'_> {
    pub fn new_hold(&mut self) -> HoldId {
        HoldId::from_uuid(self.uuid())
    }

    fn known_hold(&mut self, fits: impl Fn(&HoldView) -> bool) -> Option<HoldView> {
        let ids = self
            .recent(|it| if let Cause::Hold { hold, .. } = it.movement()?.cause { Some(hold) } else { None });
        let state = self.state;
        let mut view = self.prefer(ids.into_iter().filter_map(|id| state.hold(id)), fits)?;
        if self.is_careless() && self.chance(3) {
            view.hold = self.new_hold();
        }
        Some(view)
    }

    pub fn cart(&mut self) -> Drawn<HoldView> {
        let fits = |it: &HoldView| {
            it.order.is_none()
                && it.detail.kind != HoldKind::Block
                && matches!(it.status, HoldStatus::Held | HoldStatus::Expired)
        };
        self.known_hold(fits).ok_or(Kind::Reserve)
    }

    pub fn open_block(&mut self) -> Drawn<HoldView> {
        self.known_hold(|it| it.detail.kind == HoldKind::Block && it.status == HoldStatus::Held)
            .ok_or(Kind::Block)
    }

    /// Units of one line of a hold, which usually do not exceed `limit`.
    pub fn part(&mut self, hold: &HoldView, limit: fn(&HoldLineView) -> u64) -> Line {
        let known = self.prefer(hold.lines.iter(), |line| limit(line) > 0);
        let Some(line) = known.filter(|_| !self.is_careless()) else { return self.line() };
        let qty = quantity(self.one_of(&[1, limit(line) / 2, limit(line)]));
        Line { store: line.row.store.clone(), item: line.row.item.clone(), qty }
    }

    pub fn parts(&mut self, hold: &HoldView, limit: fn(&HoldLineView) -> u64) -> Vec<Line> {
        if self.chance(3) {
            self.several(|draw| draw.part(hold, limit))
        } else {
            vec![self.part(hold, limit)]
        }
    }

    /// Some of the units that a hold has not ended, or `None` for all of them.
    pub fn open_parts(&mut self, hold: &HoldView) -> Option<Vec<Line>> {
        self.maybe(2, |draw| draw.parts(hold, |line| line.reserved + line.expired))
    }

    pub fn reserve(&mut self, is_sourced: bool) -> Command {
        let (hold, ttl_ms, allow_partial) = (self.new_hold(), self.maybe(2, Self::ttl_ms), self.rng.bool());
        let owner = self.maybe(3, |draw| draw.label("cart", 2));
        if is_sourced {
            Command::ReserveSourced { hold, lines: self.sourced_lines(), ttl_ms, allow_partial, owner }
        } else {
            Command::Reserve { hold, lines: self.lines(), ttl_ms, allow_partial, owner }
        }
    }

    pub fn confirm(&mut self) -> Drawn {
        let cart = self.cart()?;
        Ok(Command::Confirm { hold: cart.hold, lines: self.open_parts(&cart), reacquire: self.rng.bool() })
    }

    pub fn release(&mut self) -> Drawn {
        let cart = self.cart()?;
        Ok(Command::Release { hold: cart.hold, lines: self.open_parts(&cart), reason: self.note() })
    }

    pub fn replace_hold_lines(&mut self) -> Drawn {
        let lines = if self.chance(5) { Vec::new() } else { self.sourced_lines() };
        Ok(Command::ReplaceHoldLines { hold: self.cart()?.hold, lines })
    }

    pub fn block(&mut self) -> Command {
        Command::Block {
            hold: self.new_hold(),
            lines: self.lines(),
            reason: self.text(),
            reference: self.note(),
        }
    }

    pub fn unblock(&mut self) -> Drawn {
        let block = self.open_block()?;
        let (lines, write_off) = (self.open_parts(&block), self.rng.bool());
        Ok(Command::Unblock {
            hold: block.hold,
            lines,
            write_off,
            reason: self.note(),
            reference: self.note(),
        })
    }

    pub fn waste_event(&mut self) -> Drawn {
        let block = self.open_block()?;
        let Line { store, item, qty } = self.part(&block, |line| line.granted);
        let (block, item) = ((!self.chance(4)).then_some(block.hold), self.item_ref(item));
        Ok(self.store_event(store, StoreEventKind::Waste { block, item, qty }))
    }
}
