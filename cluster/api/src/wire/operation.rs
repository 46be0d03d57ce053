//! Decodes the members of one command in a JSON batch.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::de::DeserializeOwned;
use serde::de::value::MapDeserializer;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use crate::problem::{ErrorCode, json_error_code};

/// Why a JSON value is not a command.
pub struct InvalidCommand {
    pub code: ErrorCode,
    pub message: String,
}

impl From<String> for InvalidCommand {
    fn from(message: String) -> Self {
        Self { code: ErrorCode::Malformed, message }
    }
}

/// The fields of a batch command's JSON object that have not been decoded yet. They stay raw JSON, so that typed fields are decoded
/// without building a tree.
#[derive(Deserialize)]
#[serde(transparent)]
pub struct Members<'a>(#[serde(borrow)] BTreeMap<Name<'a>, &'a RawValue>);

impl Members<'_> {
    pub fn take<T: DeserializeOwned>(&mut self, name: &'static str) -> Result<T, String> {
        self.take_optional(name)?.ok_or_else(|| format!("there is no {name}"))
    }

    pub fn take_optional<T: DeserializeOwned>(&mut self, name: &'static str) -> Result<Option<T>, String> {
        let Some(value) = self.0.remove(&Name(name.into())) else { return Ok(None) };
        serde_json::from_str(value.get()).map_err(|error| format!("{name}: {}", without_position(&error)))
    }

    /// Decodes the remaining JSON fields as `T`, the request body that the command has outside a batch. Unknown fields are
    /// rejected.
    pub fn rest<T: DeserializeOwned>(&self) -> Result<T, InvalidCommand> {
        let members = self.0.iter().map(|(Name(name), value)| (&**name, *value));
        T::deserialize(MapDeserializer::new(members)).map_err(|error: serde_json::Error| InvalidCommand {
            code: self.error_code::<T>(),
            message: without_position(&error),
        })
    }

    /// The error code that the command would get outside a batch if its remaining JSON fields were sent as a body of type `T`.
    fn error_code<T: DeserializeOwned>(&self) -> ErrorCode {
        let json = serde_json::to_vec(&self.0).unwrap_or_default();
        match serde_json::from_slice::<T>(&json) {
            Ok(_) => ErrorCode::Malformed,
            Err(error) => json_error_code::<T>(&json, &error),
        }
    }
}

/// The name of a JSON field, borrowed from the input unless it contains escapes.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
struct Name<'a>(#[serde(borrow)] Cow<'a, str>);

/// The error's message without its line and column, which are relative to one JSON field's value and would mislead the client.
fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    match text.rsplit_once(" at line ") {
        Some((what, _)) if error.line() > 0 => what.to_owned(),
        _ => text,
    }
}
