//! The input of `intake`, from a till or a source.

use serde_json::Value;
use serde_json::value::RawValue;

pub enum Input {
    Event(Box<RawValue>),
    /// Text that is no event, which an operator must see as a dead letter.
    Invalid {
        text: String,
        reason: String,
    },
    /// Something that books nothing and needs an operator's decision. It is raised once for each cause and body.
    Notice {
        /// A name in snake case, by which dead letters are grouped.
        cause: &'static str,
        /// An object, with `eventId` and `itemId` or `code` where they are known.
        body: Value,
        detail: String,
    },
}
