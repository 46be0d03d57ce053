//! The machinery behind the tables of batch operations, in which each resource says how a JSON command of a batch is parsed.

use std::borrow::Cow;
use std::collections::BTreeMap;

#[cfg(feature = "openapi")]
use schemars::{Schema, SchemaGenerator};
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

/// The parts of the JSON schema of one batch operation: its `op` name, its id fields and its body.
#[cfg(feature = "openapi")]
pub struct OperationSchema {
    pub op: &'static str,
    /// The names and schemas of the id fields, such as `storeId`, that are path parameters when the command is sent outside a
    /// batch.
    pub ids: Vec<(&'static str, Schema)>,
    pub body: Schema,
}

/// The error's message without its line and column, which are relative to one JSON field's value and would mislead the client.
fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    match text.rsplit_once(" at line ") {
        Some((what, _)) if error.line() > 0 => what.to_owned(),
        _ => text,
    }
}

/// One `op` of a JSON batch.
pub struct Operation {
    pub op: &'static str,
    pub parse: fn(&mut Members<'_>) -> Result<holdfast_model::Command, InvalidCommand>,
    #[cfg(feature = "openapi")]
    pub schema: fn(&mut SchemaGenerator) -> OperationSchema,
}

/// Defines a resource's `OPERATIONS`, and a macro that expands to the pattern of their commands. A row has this form:
///
/// ```text
/// pattern of the command => "op" ["idMember" variable: IdType, ...] (variable: BodyType) => the command;
/// ```
///
/// `batch::operations` matches on all the patterns, so a new command does not compile until it has a row or is exempt there.
macro_rules! operations {
    (
        $commands:ident:
        $(
            $pattern:pat => $op:literal [$($member:literal $id:ident: $id_type:ty),*] ($body:tt: $body_type:ty)
                => $command:expr;
        )*
    ) => {
        pub(crate) const OPERATIONS: &[$crate::wire::operation::Operation] = &[$($crate::wire::operation::Operation {
            op: $op,
            parse: |members| {
                $(let $id: $id_type = members.take($member)?;)*
                let $body: $body_type = members.rest()?;
                Ok($command)
            },
            #[cfg(feature = "openapi")]
            schema: |generator| $crate::wire::operation::OperationSchema {
                op: $op,
                ids: vec![$(($member, generator.subschema_for::<$id_type>())),*],
                body: <$body_type as schemars::JsonSchema>::json_schema(generator),
            },
        }),*];

        macro_rules! $commands {
            () => { $($pattern)|* };
        }
        pub(crate) use $commands;
    };
}
pub(crate) use operations;
