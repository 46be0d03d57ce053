//! Reads the summary of a dead letter that has no [`crate::LetterCause`] from its reason and its JSON body. Such a letter is from
//! before model version 9, or from an older service.
//!
//! The summary decides which event id a deletion uses up, so these results must not change.

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

use crate::{DeadLetterId, Direction, EventId, ItemId, LetterKind, LetterSummary, letter_id, notice_id};

/// The members of a body or of one of its lines. Each is read separately, because any of them may be invalid.
#[derive(Default, Clone, Copy, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Members<'a> {
    #[serde(borrow)]
    notice: Option<&'a RawValue>,
    event_id: Option<&'a RawValue>,
    item_id: Option<&'a RawValue>,
    code: Option<&'a RawValue>,
    lines: Option<&'a RawValue>,
}

/// Parses one member of a JSON body. `None` if it is absent or has another type.
fn read<T: DeserializeOwned>(member: Option<&RawValue>) -> Option<T> {
    serde_json::from_str(member?.get()).ok()
}

impl Members<'_> {
    /// The line whose item or code `reason` names, as `S1/A` or as `"4011"`.
    fn line_named_in(&self, reason: &str) -> Option<Self> {
        let lines: Vec<&RawValue> = serde_json::from_str(self.lines?.get()).ok()?;
        // With a comma after every id, `/A,` cannot match the start of a longer one.
        let reason = format!("{reason},");
        lines.into_iter().filter_map(|line| serde_json::from_str(line.get()).ok()).find(|line: &Self| {
            read::<ItemId>(line.item_id).is_some_and(|item| reason.contains(&format!("/{item},")))
                || read::<String>(line.code).is_some_and(|code| reason.contains(&format!("{code:?}")))
        })
    }
}

impl LetterSummary {
    /// Summarizes the letter `id` of `store` from its text. [`crate::Inventory::dead_letter_summary`] prefers a stored cause.
    #[must_use]
    pub fn of(id: DeadLetterId, store: &str, direction: Direction, reason: &str, body: &[u8]) -> Self {
        let members: Members<'_> = match direction {
            Direction::FromStore => serde_json::from_slice(body).unwrap_or_default(),
            Direction::ToStore => Members::default(),
        };
        let event_id: Option<EventId> = read(members.event_id);
        let is_code =
            |text: &str| !text.is_empty() && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'_'));
        let cause = match reason.split_once(": ") {
            Some((code, _)) if is_code(code) => code,
            _ if direction == Direction::ToStore => "delivery_failed",
            _ if event_id.is_none() => "malformed",
            _ => "other",
        };
        // Releases before model version 8 derived a conflict's id from the event id as it was sent.
        let spellings = [event_id.as_ref().map(ToString::to_string), read(members.event_id)];
        let is_conflict = spellings.iter().flatten().any(|event| id == notice_id(store, event));
        // A till can send the body of a notice as an event, but the id of that letter is the body's hash.
        let is_notice = read::<String>(members.notice).is_some_and(|code| code == cause)
            && id != letter_id(&[store.as_bytes(), body]);
        let kind = if is_conflict || is_notice { LetterKind::Notice } else { LetterKind::Failure };
        let goods = members.line_named_in(reason).unwrap_or(members);
        Self { kind, cause: cause.to_owned(), event_id, item_id: read(goods.item_id), code: read(goods.code) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(reason: &str, body: &str) -> LetterSummary {
        let id = letter_id(&[b"S1", body.as_bytes()]);
        LetterSummary::of(id, "S1", Direction::FromStore, reason, body.as_bytes())
    }

    #[test]
    fn an_invalid_member_does_not_hide_the_others() {
        let summary = refused("malformed: eventId", r#"{"eventId":7,"itemId":"A","lines":{}}"#);
        assert_eq!((summary.event_id, summary.item_id), (None, "A".parse().ok()));
        assert_eq!(refused("the body is not JSON: EOF", "{").cause, "malformed");
    }

    #[test]
    fn a_hand_over_is_about_the_line_that_was_refused() {
        let body = r#"{"lines":[{"itemId":"A"},{"itemId":"AB"},{"code":"40"},{"code":"4011"}]}"#;
        assert_eq!(refused("unknown_item: not stocked: S1/AB", body).item_id, "AB".parse().ok());
        assert_eq!(refused(r#"unknown_code: no item has the code "4011""#, body).code, "4011".parse().ok());
    }

    #[test]
    fn a_refused_event_cannot_pass_for_a_notice() {
        for body in [r#"{"notice":"over_return"}"#, r#"{"eventId":"e"}"#] {
            let (id, reason) = (notice_id("S1", "e"), "over_return: check the order");
            let notice = LetterSummary::of(id, "S1", Direction::FromStore, reason, body.as_bytes());
            assert_eq!((notice.kind, refused(reason, body).kind), (LetterKind::Notice, LetterKind::Failure));
        }
    }
}
