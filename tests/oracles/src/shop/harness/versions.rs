//! Watches the only order of a day. Its version must rise exactly when its view changes, which no refusal or retry does.

use holdfast_model::{History, OrderView, Reply};

use super::names;
use crate::shop::world::{Checked, ensure};

/// The order is the first act of its day.
pub const ORDER: u64 = 1;

#[derive(Default)]
pub struct OrderWatch {
    pub version: Option<u64>,
    /// The order after the previous entry, without its version.
    view: Option<OrderView>,
}

impl OrderWatch {
    pub fn check_version(&mut self, inventory: &History<'_>, reply: &Reply) -> Checked {
        let mut view = inventory.order(names::order(ORDER)).ok_or("the order is missing")?;
        let is_listed = !inventory.orders_with_refund_due(None, 1).items.is_empty();
        ensure(is_listed == view.is_refund_due(), "the list of orders with a refund due is wrong")?;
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
}
