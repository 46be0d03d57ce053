//! The content hashes that model version 8 stores for the events which a request with aliases settles.

use crate::commands::op::OrderOp;
use crate::commands::op::content::{Content, LineOrder};
use crate::tables::OrderSlot;
use crate::{Inventory, Seq};

impl Inventory {
    /// Gives the sent hash of `op` to each fulfillment and return after the record `last` that has the content of its renamed form.
    pub(super) fn share_sent_hash(&mut self, ix: OrderSlot, op: &OrderOp<'_>, last: Seq) {
        let request: &dyn Content = match op {
            OrderOp::Fulfil(request) => request,
            OrderOp::Return(request) => request,
            _ => return,
        };
        let Some(sent) = request.sent_hash() else { return };
        let renamed = request.hash(LineOrder::Sorted);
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
