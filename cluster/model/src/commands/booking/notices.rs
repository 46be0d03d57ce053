//! Notices: the dead letters that tell a person of something which was booked and needs a decision.

use super::letters::NewLetter;
use crate::commands::Step;
use crate::types::stores::letter::POSSIBLE_DOUBLE_RECEIPT;
use crate::{
    CauseCode, DeadLetterId, Direction, Inventory, ItemId, LetterBody, LetterCause, LetterKind, Reason,
    RowKey, StoreId, notice_id,
};

pub enum Notice {
    Raise { id: DeadLetterId, store: StoreId, cause: Box<LetterCause>, reason: Reason, body: LetterBody },
    Close(DeadLetterId),
}

impl Notice {
    pub fn raise(id: DeadLetterId, store: StoreId, cause: LetterCause, reason: Reason, body: String) -> Self {
        Self::Raise { id, store, cause: Box::new(cause), reason, body: LetterBody::new(body.into_bytes()) }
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
            match &notice {
                Notice::Raise { id, store, cause, reason, body } => {
                    let direction = Direction::FromStore;
                    let letter = NewLetter { id: *id, store, direction, reason, body, cause: Some(cause) };
                    // The command stands even if its notice does not fit.
                    if self.keep_letter(&letter).is_err() {
                        self.count_dropped_notice();
                    }
                }
                // The notice may never have been stored.
                Notice::Close(id) => _ = self.remove_letter(step, *id),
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

/// A row has one notice, however many of its deliveries are in doubt, and for whichever cause.
pub fn receipt_notice_id(row: &RowKey) -> DeadLetterId {
    notice_id(POSSIBLE_DOUBLE_RECEIPT, &[row.store.as_str(), row.item.as_str()].join("\0"))
}
