//! The content hashes that model version 8 stores for the events which a request with aliases settles.

use crate::commands::Handler;
use crate::tables::OrderSlot;
use crate::{Inventory, Seq};

impl Inventory {
    /// Gives the hash `sent` to each fulfillment and return after the record `last` that has the content of `command`.
    pub(crate) fn share_sent_hash(&mut self, ix: OrderSlot, sent: u64, command: &dyn Handler<'_>, last: Seq) {
        let Some(renamed) = command.sorted_hash().filter(|_| !self.rules().filed_reports) else { return };
        self.change_order(ix, |order| {
            let Some(detail) = &mut order.detail else { return };
            let fulfillments = detail.fulfillments.iter_mut().map(|part| (part.seq, &mut part.content));
            let returns = detail.returns.iter_mut().map(|part| (part.seq, &mut part.content));
            for (seq, content) in fulfillments.chain(returns) {
                if seq > last && *content == renamed {
                    *content = sent;
                }
            }
        });
    }
}
