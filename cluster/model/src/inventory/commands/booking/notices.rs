//! Notices: the dead letters that tell a person of something which was booked and needs a decision.

use super::step::Step;
use crate::inventory::state::Inventory;
use crate::inventory::tables::slots::OrderSlot;
use crate::{DeadLetterId, Direction, LetterAction, LetterBody, Reason, notice_id};

pub enum Notice {
    Raise(DeadLetterId, LetterAction),
    Close(DeadLetterId),
}

impl Inventory {
    /// Ends a command or an atomic batch that can no longer be rolled back.
    #[inline]
    pub(crate) fn end_command(&mut self, step: &mut Step) {
        step.mark_signals();
        if !step.notices.is_empty() {
            self.store_notices(step);
        }
    }

    #[cold]
    fn store_notices(&mut self, step: &mut Step) {
        for notice in std::mem::take(&mut step.notices) {
            let (id, action) = match notice {
                Notice::Raise(id, keep) => (id, keep),
                Notice::Close(id) => (id, LetterAction::Remove),
            };
            // A notice may never have been stored, and a full table has an alert of its own. The order shows what has happened in any case.
            _ = self.act_on_letter(step, id, self.letters.find(id.uuid()), &action);
        }
    }

    /// Tells a person about the money of order `ix`. Neither `code` nor `text` needs escaping in JSON.
    pub(crate) fn notify(&self, step: &mut Step, ix: OrderSlot, code: &str, text: &str) {
        let (order, seq) = (self.orders.get(ix).id, self.clock.last_seq);
        let reason = Reason::new(format!("{code}: order {order} {text}"));
        let (Some(store), Ok(reason)) = (self.stores_of(&[self.hold_of(ix)]).into_iter().next(), reason)
        else {
            return;
        };
        let body = format!(r#"{{"notice":"{code}","orderId":"{order}","seq":{seq}}}"#);
        let (id, body) = (notice_id(code, &order.to_string()), LetterBody::new(body.into_bytes()));
        step.notices.push(Notice::Raise(
            id,
            LetterAction::Keep { store, direction: Direction::FromStore, reason, body },
        ));
    }
}
