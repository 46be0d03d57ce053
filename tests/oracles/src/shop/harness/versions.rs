//! Watches the only order of a day. Its version must rise exactly when its view changes, which no refusal or retry does, and it must
//! accept whatever model version 7 accepts.

use holdfast_model::{History, OrderView, Reply, Request};

use super::{names, views};
use crate::leader::Leader;
use crate::shop::world::{Checked, Shop, ensure};

/// The order is the first act of its day.
pub const ORDER: u64 = 1;

pub struct OrderWatch {
    pub version: Option<u64>,
    /// The order after the previous entry, without its version.
    view: Option<OrderView>,
    /// The same shop under model version 7, for as long as both versions treat the order alike.
    released: Option<Leader>,
}

impl OrderWatch {
    pub const fn new(released: Leader) -> Self {
        Self { version: None, view: None, released: Some(released) }
    }

    pub fn check_version(&mut self, inventory: &History<'_>, reply: &Reply) -> Checked {
        let mut view = inventory.order(names::order(ORDER)).ok_or("the order is missing")?;
        let is_listed = !inventory.orders_with_refund_due(None, 1).items.is_empty();
        ensure(
            is_listed != views::order(&view).due.is_empty(),
            "the list of orders with a refund due is wrong",
        )?;
        let version = view.detail.get_or_insert_default().tagged.version.take();
        let has_changed = self.view.as_ref() != Some(&view);
        let is_idle = reply.replayed || reply.result.is_err();
        if version < self.version || (version > self.version) != has_changed || (has_changed && is_idle) {
            return Err(format!("the version went from {:?} to {version:?} with {reply:?}", self.version));
        }
        self.version = version;
        self.view = Some(view);
        Ok(())
    }

    pub fn compare_with_release(&mut self, shop: &mut Shop, request: Request, is_accepted: bool) -> Checked {
        let Some(mut released) = self.released.take() else { return Ok(()) };
        let was_accepted = released.commit(vec![request], shop.now_ms)[0].result.is_ok();
        ensure(is_accepted || !was_accepted, "only model version 7 accepts the request")?;
        let order = &shop.orders[&ORDER];
        shop.situations.note_of(order.state(), "compared with version 7", was_accepted);
        let has_same_refunds = released
            .inventory
            .order(names::order(ORDER))
            .is_some_and(|it| views::order(&it).shares == order.shown.shares);
        self.released = (was_accepted == is_accepted && has_same_refunds).then_some(released);
        Ok(())
    }
}
