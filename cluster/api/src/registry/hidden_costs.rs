//! Keeps the invoice costs of stores' events from callers that may read dead letters, but not costs.

use std::collections::BTreeMap;

use serde_json::value::RawValue;

use crate::ItemCost;

/// Replaces the reason of a letter whose cost cannot be removed. An error message may quote any part of its input.
pub(super) const WITHHELD_REASON: &str =
    "the event is malformed; its details are withheld because it has a cost";

/// Returns a letter's body without its cost, or `None` if it is too malformed for that.
pub(super) fn without_cost(body: &[u8]) -> Option<Vec<u8>> {
    let names_cost = |text: &[u8]| text.windows(6).any(|it| it.eq_ignore_ascii_case(b"\"cost\""));
    if !names_cost(body) {
        return Some(body.to_vec());
    }
    let mut event: BTreeMap<String, &RawValue> = serde_json::from_slice(body).ok()?;
    serde_json::from_str::<Option<ItemCost>>(event.remove("cost")?.get()).ok()?;
    serde_json::to_vec(&event).ok().filter(|rest| !names_cost(rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cost_is_removed_or_the_whole_body_is_withheld() {
        let cost = r#""cost":{"amountMinor":777,"currency":"EUR"}"#;
        for (body, expected) in [
            (format!(r#"{{"qty":1,{cost}}}"#), Some(r#"{"qty":1}"#)),
            ("no JSON".to_owned(), Some("no JSON")),
            (format!(r#"{{"qty":1,{cost}"#), None),
            (format!(r#"[{{{cost}}}]"#), None),
            (format!(r#"{{"lines":[{{{cost}}}],{cost}}}"#), None),
            (r#"{"cost":"777 EUR"}"#.to_owned(), None),
        ] {
            assert_eq!(without_cost(body.as_bytes()).as_deref(), expected.map(str::as_bytes), "{body}");
        }
    }
}
