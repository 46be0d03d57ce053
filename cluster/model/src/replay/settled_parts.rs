//! The content hashes that model version 8 stores for the events which a request with aliases settles.

use crate::commands::prelude::*;

impl Inventory {
    /// Replaces the content hash of `command`, which has its item aliases resolved, with the hash `sent` of the request as it was sent.
    /// This applies to every fulfillment and return after the record `last`, including those of waiting events that the command settled.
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
