//! A *notice* is a dead letter that tells an operator about something that was booked and needs a decision.

use super::letters::NewLetter;
use crate::commands::prelude::*;
use crate::types::stores::letter::POSSIBLE_DOUBLE_RECEIPT;
use crate::{CauseCode, DeadLetterId, Direction, LetterBody, LetterCause, LetterKind, notice_id};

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

pub fn item_notice_cause(code: &'static str, item: &ItemId) -> LetterCause {
    LetterCause { item: Some(item.clone()), ..notice_cause(code) }
}

/// Queues a notice about an item, which is stored when the command ends. The cause's code and item are added to the JSON `body`.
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
    /// Sets the stock signals and stores the notices of a command or an atomic batch, once it can no longer be rolled back.
    #[inline]
    pub(crate) fn end_command(&mut self, step: &mut Step) {
        step.mark_signals();
        if !step.notices.is_empty() {
            self.store_notices(step);
        }
    }

    /// Stores or deletes the dead letters for the notices that the command has queued.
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

    /// Counts a notice that was lost to a limit, and records when, so that operators can see the loss.
    pub(super) fn count_dropped_notice(&mut self) {
        if self.rules().letter_rooms {
            let earlier = self.clock.dropped_notices.map_or(0, |(count, _)| count);
            self.clock.dropped_notices = Some((earlier + 1, self.clock.utc().0));
        }
    }
}

/// The id of the notice that a delivery may have been booked twice. It depends only on the row, so a row has at most one.
pub fn receipt_notice_id(row: &RowKey) -> DeadLetterId {
    notice_id(POSSIBLE_DOUBLE_RECEIPT, &[row.store.as_str(), row.item.as_str()].join("\0"))
}
