//! The body of a batch, in JSON and in the binary encoding.

use std::fmt;

use holdfast_model::{Command, codec};
use serde::de::{DeserializeSeed, Error, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::problem::ErrorCode;
use crate::wire::operation::{InvalidCommand, Members};

/// The maximum number of commands in a batch.
pub const MAX_BATCH_COMMANDS: usize = 10_000;

/// The maximum JSON size of one command in a batch, in bytes. It fits any dead letter, and 6,000 lines with the longest ids.
/// The limit bounds memory use: a dead letter's body is parsed into a tree, which can be a hundred times the size of its text.
pub const MAX_COMMAND_BYTES: usize = 2 << 20;

/// The JSON body of a batch request.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BatchBody {
    /// The commands, which are applied in order. A batch is not a transaction.
    #[serde(deserialize_with = "codec::at_most::<MAX_BATCH_COMMANDS, _, _>")]
    pub commands: Vec<BatchCommand>,
}

/// The JSON body of `POST /batch`. It accepts everything that [`BatchBody`] does.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct BatchRequest {
    /// The commands, in the order in which they are applied.
    #[serde(deserialize_with = "codec::at_most::<MAX_BATCH_COMMANDS, _, _>")]
    pub commands: Vec<BatchCommand>,
    /// Whether all commands take effect or none does. In the binary encoding, [`Command::Atomic`] precedes the commands instead.
    #[serde(default)]
    pub atomic: bool,
}

impl BatchBody {
    /// The error code for a body that failed to decode as a batch: [`ErrorCode::TooLarge`] for too many commands, and otherwise
    /// what [`json_error_code`](crate::json_error_code) returns for the first invalid command.
    #[must_use]
    pub fn error_code(json: &[u8]) -> ErrorCode {
        let mut code = ErrorCode::Malformed;
        // The visitor stops at the first error. If that is outside the commands, the body is malformed.
        let _ = serde_json::Deserializer::from_slice(json).deserialize_map(FirstError(&mut code));
        code
    }
}

/// Walks a batch in the same order as its decoder and records the code of the first error, which a serde error cannot carry.
struct FirstError<'a>(&'a mut ErrorCode);

impl<'de> Visitor<'de> for FirstError<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a batch")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut body: A) -> Result<(), A::Error> {
        let mut key = body.next_key::<String>()?;
        if key.as_deref() == Some("atomic") {
            body.next_value::<bool>()?;
            key = body.next_key()?;
        }
        if key.as_deref() == Some("commands") {
            body.next_value_seed(self)?;
        }
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut commands: A) -> Result<(), A::Error> {
        for _ in 0..=MAX_BATCH_COMMANDS {
            let Some(text) = commands.next_element::<&RawValue>()? else { return Ok(()) };
            if let Err(invalid) = BatchCommand::parse(text) {
                *self.0 = invalid.code;
                return Ok(());
            }
        }
        *self.0 = ErrorCode::TooLarge;
        Ok(())
    }
}

impl<'de> DeserializeSeed<'de> for FirstError<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_seq(self)
    }
}

/// One command of a batch.
#[derive(Debug, Clone, PartialEq, Eq, codec::Encode, codec::BorrowDecode)]
#[bincode(crate = "codec::bincode")]
pub struct BatchCommand {
    /// The command to execute. Any nil id in it is replaced with a generated id before it runs.
    pub command: Command,
    /// The key that makes this command safe to retry, like the `Idempotency-Key` header of a single request.
    pub idempotency_key: Option<String>,
}

impl<'de> Deserialize<'de> for BatchCommand {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Box::<RawValue>::deserialize(deserializer)?;
        Self::parse(&text).map_err(|invalid| D::Error::custom(invalid.message))
    }
}

impl BatchCommand {
    fn parse(text: &RawValue) -> Result<Self, InvalidCommand> {
        if text.get().len() > MAX_COMMAND_BYTES {
            return Err(format!("a command may have {MAX_COMMAND_BYTES} bytes").into());
        }
        let mut members =
            serde_json::from_str::<Members<'_>>(text.get()).map_err(|error| error.to_string())?;
        let op: String = members.take("op")?;
        let idempotency_key = members.take_optional("idempotencyKey")?;
        let command = super::operations::parse(&op, &mut members)?;
        Ok(Self { command, idempotency_key })
    }
}

/// A batch in the binary encoding, whose decoder enforces the limit on the number of commands. Senders encode a plain list with the
/// model's codec.
pub type WireBatch = codec::AtMost<MAX_BATCH_COMMANDS, BatchCommand>;

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{Problem, aborted_batch};

    const VALID: &str = r#"{"op":"retire","storeId":"S1","itemId":"A"}"#;

    fn batch(commands: &[&str]) -> String {
        format!("{{\"commands\":[{}]}}", commands.join(","))
    }

    fn status(json: &str) -> u16 {
        assert!(serde_json::from_str::<BatchBody>(json).is_err(), "{json} is valid");
        BatchBody::error_code(json.as_bytes()).status()
    }

    #[test]
    fn an_integer_out_of_range_in_a_command_is_422() {
        for command in [
            r#"{"op":"sale","storeId":"S1","itemId":"A","qty":0}"#,
            r#"{"op":"sale","storeId":"S1","itemId":"A","qty":-1}"#,
            r#"{"op":"sale","storeId":"S1","itemId":"A","qty":9007199254740992}"#,
            r#"{"op":"adjust","storeId":"S1","itemId":"A","delta":9223372036854775808,"reason":"found"}"#,
            "{\"op\":\"reserve\",\"lines\":[{\n\"storeId\":\"S1\",\"itemId\":\"A\",\n\"qty\": 0\n}]}",
        ] {
            assert_eq!(status(&batch(&[VALID, command, "{}"])), 422, "{command}");
        }
    }

    #[test]
    fn the_position_of_atomic_does_not_change_the_error_code() {
        let command = r#"{"op":"sale","storeId":"S1","itemId":"A","qty":0}"#;
        for (template, status) in [
            (r#"{"atomic":true,"commands":[COMMAND]}"#, 422),
            (r#"{"commands":[COMMAND],"atomic":true}"#, 422),
            (r#"{"atomic":1,"commands":[COMMAND]}"#, 400),
        ] {
            let json = template.replace("COMMAND", command);
            assert!(serde_json::from_str::<BatchRequest>(&json).is_err(), "{json}");
            assert_eq!(BatchBody::error_code(json.as_bytes()).status(), status, "{json}");
        }
    }

    #[test]
    fn an_aborted_batch_lists_each_failure_and_is_retryable_only_if_all_are() {
        let (full, short) = (ErrorCode::KeyTableFull, ErrorCode::InsufficientStock);
        let problem = aborted_batch([(1, Problem::new(full, "full")), (4, Problem::new(short, "short"))]);
        assert_eq!((problem.status, problem.code, problem.retryable), (409, ErrorCode::BatchAborted, false));
        let last = &problem.more["failures"][1];
        assert_eq!((&last["index"], &last["code"]), (&json!(4), &json!("insufficient_stock")));
        assert!(aborted_batch([(0, Problem::new(full, "full"))]).retryable);
    }

    #[test]
    fn every_other_invalid_command_is_400() {
        for command in [
            "0",
            r#"{"op":0}"#,
            r#"{"op":"nothing","qty":0}"#,
            r#"{"op":"sale","storeId":0,"itemId":"A","qty":0}"#,
            r#"{"op":"sale","storeId":"S1","itemId":"A","qty":"0"}"#,
            r#"{"op":"sale","storeId":"S1","itemId":"A","qty":1,"reason":0}"#,
            r#"{"op":"payOrder","orderId":"O-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5","paymentId":"p-1",
                "outcome":"SUCCEEDED","amountMinor":9007199254740992,"currency":"EUR"}"#,
        ] {
            assert_eq!(status(&batch(&[VALID, command])), 400, "{command}");
        }
        for json in ["{}", r#"{"commands":0}"#, r#"{"commands":{}}"#, r#"{"commands":[],"typo":0}"#] {
            assert_eq!(status(json), 400, "{json}");
        }
    }

    #[test]
    fn too_many_commands_are_413_unless_an_invalid_one_comes_first() {
        let mut commands = vec![VALID; MAX_BATCH_COMMANDS];
        assert!(serde_json::from_str::<BatchBody>(&batch(&commands)).is_ok());
        commands.push(VALID);
        assert_eq!(status(&batch(&commands)), 413);
        commands[0] = "{}";
        assert_eq!(status(&batch(&commands)), 400);
    }

    #[test]
    fn input_that_quotes_an_error_message_is_400() {
        for text in ["a quantity must be", "invalid value: integer", codec::TOO_MANY] {
            for template in [
                r#"{"TEXT":0}"#,
                r#"{"commands":[{"op":"TEXT"}]}"#,
                r#"{"commands":[{"op":"reserve","TEXT":0}]}"#,
            ] {
                let json = template.replace("TEXT", text);
                assert_eq!(status(&json), 400, "{json}");
            }
        }
    }
}
