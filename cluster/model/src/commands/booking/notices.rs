//! Notices: the dead letters that tell a person of something which was booked and needs a decision.

use crate::commands::Step;
use crate::{
    CauseCode, DeadLetterId, Direction, Inventory, ItemId, LetterAction, LetterBody, LetterCause, LetterKind,
    Reason, StoreId,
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

    #[cold]
    fn store_notices(&mut self, step: &mut Step) {
        for notice in std::mem::take(&mut step.notices) {
            let (id, action, cause) = match notice {
                Notice::Raise(id, keep, cause) => (id, keep, Some(cause)),
                Notice::Close(id) => (id, LetterAction::Remove, None),
            };
            let result =
                self.act_on_letter(step, id, self.letters.find(id.uuid()), &action, cause.as_deref());
            // The command stands even if its notice does not fit. A notice that it closes may never have been stored.
            if result.is_err() && cause.is_some() {
                self.count_dropped_notice();
            }
        }
    }

    pub(super) fn count_dropped_notice(&mut self) {
        if self.rules().letter_rooms {
            let earlier = self.clock.dropped_notices.map_or(0, |(count, _)| count);
            self.clock.dropped_notices = Some((earlier + 1, self.clock.utc().0));
        }
    }
}
