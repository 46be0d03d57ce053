//! The body of the batch operation with which a store tells the centre that one of its events needs a decision.

use std::collections::BTreeMap;

use holdfast_model::{
    CauseCode, Command, Direction, EventId, LetterAction, LetterBody, LetterCause, LetterKind, Reason,
    StoreId, notice_id,
};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// A notice about a store's event. It is stored as a dead letter, and closes by itself if the event settles or is voided.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NewNotice {
    /// The event, which need not have been booked. It has at most one notice.
    event_id: EventId,
    /// An error code, a colon and a space, and then what to check.
    reason: Reason,
    /// Further members of the letter's body, such as `itemId` and `orderId`.
    #[serde(default)]
    details: NoticeDetails,
    /// The cause by which the notice is grouped and translated, such as `over_receipt`. Without it, the
    /// cause is the code in `reason`.
    #[cfg_attr(feature = "openapi", schemars(with = "Option<String>", pattern("^[a-z0-9_]{1,64}$")))]
    cause: Option<CauseCode>,
}

// Client generators need a named schema for an object inside a batch command.
/// The texts of a notice, by name.
#[derive(Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct NoticeDetails(BTreeMap<String, String>);

impl NewNotice {
    pub fn into_command(self, store: StoreId) -> Command {
        let Self { event_id, reason, details: NoticeDetails(mut details), cause } = self;
        let cause = cause.map(|code| {
            let mut cause = LetterCause::new(LetterKind::Notice, code);
            cause.event = Some(event_id.clone());
            cause.item = details.get("itemId").and_then(|item| item.parse().ok());
            cause.barcode = details.get("code").and_then(|code| code.parse().ok());
            Box::new(cause)
        });
        details.insert("eventId".to_owned(), event_id.to_string());
        let body = LetterBody::new(json!(details).to_string().into_bytes());
        Command::DeadLetter {
            letter: notice_id(store.as_str(), event_id.as_str()),
            action: LetterAction::Keep { store, direction: Direction::FromStore, reason, body },
        }
        .with_tagged(|tagged| tagged.letter_cause = cause)
    }
}
