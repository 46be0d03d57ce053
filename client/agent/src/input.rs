//! The input of `intake`, from a till or a source.

use serde_json::value::RawValue;

pub enum Input {
    Event(Box<RawValue>),
    /// Text that is no event, which an operator must see as a dead letter.
    Invalid {
        text: String,
        reason: String,
    },
}
