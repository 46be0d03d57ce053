//! Notices: the dead letters that tell a person of something which was booked and needs a decision.

use super::step::Step;
use crate::inventory::state::Inventory;
use crate::inventory::tables::slots::OrderSlot;
use crate::{
    CauseCode, DeadLetterId, Direction, ItemId, LetterAction, LetterBody, LetterCause, LetterKind, Reason,
    StoreId, notice_id,
};

pub enum Notice {
    Raise(DeadLetterId, LetterAction, Box<LetterCause>),
    Close(DeadLetterId),
}

impl Notice {
    pub fn raise(id: DeadLetterId, store: StoreId, cause: LetterCause, reason: Reason, body: String) -> Self {
        let body = LetterBody::new(body.into_bytes());
        Self::Raise(
            id,
            LetterAction::Keep { store, direction: Direction::FromStore, reason, body },
            Box::new(cause),
        )
    }
}

pub fn notice_cause(code: &'static str) -> LetterCause {
    LetterCause::new(LetterKind::Notice, CauseCode::from_static(code))
}

pub fn cause_about(code: &'static str, item: &ItemId) -> LetterCause {
    LetterCause { item: Some(item.clone()), ..notice_cause(code) }
}

/// Raises a notice about an item. `body` gets its code and the item.
pub fn raise(
    step: &mut Step,
    id: DeadLetterId,
    store: &StoreId,
    cause: LetterCause,
    mut body: serde_json::Value,
    text: &str,
) {
    body["notice"] = cause.code.as_str().into();
    body["itemId"] = cause.item.as_ref().map(ItemId::as_str).into();
    // The bytes enter the digest, so they must not depend on the features of serde_json.
    body.sort_all_objects();
    let reason = Reason::new(format!("{}: {text}", cause.code)).expect("the text has only ids and numbers");
    step.notices.push(Notice::raise(id, store.clone(), cause, reason, body.to_string()));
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

    /// The cause of an open notice. It includes what the earlier commands of an atomic batch have raised or closed.
    pub(crate) fn open_notice<'a>(&'a self, step: &'a Step, id: DeadLetterId) -> Option<&'a LetterCause> {
        for notice in step.notices.iter().rev() {
            match notice {
                Notice::Raise(raised, _, cause) if *raised == id => return Some(cause),
                Notice::Close(closed) if *closed == id => return None,
                _ => {}
            }
        }
        self.letters.find(id.uuid()).and_then(|ix| self.letters.get(ix).cause.as_deref())
    }

    #[cold]
    fn store_notices(&mut self, step: &mut Step) {
        for notice in std::mem::take(&mut step.notices) {
            let (id, action, cause) = match notice {
                Notice::Raise(id, keep, cause) => (id, keep, Some(cause)),
                Notice::Close(id) => (id, LetterAction::Remove, None),
            };
            // A notice may never have been stored, and a full table has an alert of its own. The order shows what has happened in any case.
            _ = self.act_on_letter(step, id, self.letters.find(id.uuid()), &action, cause.as_deref());
        }
    }

    /// Tells a person about the money of order `ix`. Neither `code` nor `text` needs escaping in JSON.
    pub(crate) fn notify(&self, step: &mut Step, ix: OrderSlot, code: &'static str, text: &str) {
        let (order, seq) = (self.orders.get(ix).id, self.clock.last_seq);
        let reason = Reason::new(format!("{code}: order {order} {text}"));
        let (Some(store), Ok(reason)) = (self.stores_of(&[self.hold_of(ix)]).into_iter().next(), reason)
        else {
            return;
        };
        let body = format!(r#"{{"notice":"{code}","orderId":"{order}","seq":{seq}}}"#);
        let id = notice_id(code, &order.to_string());
        step.notices.push(Notice::raise(id, store, notice_cause(code), reason, body));
    }
}
