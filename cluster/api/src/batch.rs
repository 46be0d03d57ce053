//! Batches: many commands in one request and one log entry. Each command succeeds or fails independently, unless
//! the batch is atomic.
//!
//! In JSON, a command is an object with its name in `op`, the ids of the row, hold, transfer or order that it targets, and the
//! body members of its own route: `{"op": "adjust", "storeId": "S1", "itemId": "A", "delta": -1, "reason": "broken"}`.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

use holdfast_model::{
    Command, DeadLetterId, GroupId, HoldId, ItemId, LetterAction, OrderAction, OrderId, Outcome, Refusal,
    Reply, StoreId, SubscriptionAction, SubscriptionId, TransferId, codec,
};
#[cfg(feature = "openapi")]
use schemars::{Schema, SchemaGenerator};
use serde::de::value::MapDeserializer;
use serde::de::{DeserializeOwned, DeserializeSeed, Error, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;
use serde_json::{Value, json};

use crate::body::{Hold, Row, Transfer, settings};
use crate::{
    Adjust, Adjustment, CancelOrder, Count, EndBlock, ErrorCode, Extend, Group, GroupStores,
    HoldConfirmation, NewBlock, NewDeadLetter, NewFilteredSubscription, NewFulfillment, NewHoldLines,
    NewOrder, NewOrderLines, NewReturn, NewReversal, NewShipment, NewSku, NewSourcedHold, Order, Policy,
    Problem, Receive, ReleaseHold, ReportPayment, ReportRefund, Retire, RowPolicy, Sale,
    TransferCancellation, TransferClosure, TransferReceipt, json_error_code,
};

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

/// The problem for an atomic batch that was not applied. `failures` has the position and the problem of each refused command.
pub fn aborted_batch(failures: impl IntoIterator<Item = (usize, Problem)>) -> Problem {
    let failures: Vec<(usize, Problem)> = failures.into_iter().collect();
    let mut problem = Problem::from(&Refusal::BatchAborted);
    if let Some((index, first)) = failures.first() {
        problem.detail =
            format!("nothing was applied, because command {index} was refused: {}", first.detail);
        problem.retryable = failures.iter().all(|(_, failure)| failure.retryable);
    }
    let listed = failures.into_iter().map(|(index, failure)| json!(failure.with("index", index)));
    problem.with("failures", listed.collect::<Vec<_>>())
}

impl BatchBody {
    /// The error code for a body that failed to decode as a batch: [`ErrorCode::TooLarge`] for too many commands, and otherwise
    /// what [`json_error_code`] returns for the first invalid command.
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
        let command = members.command(&op)?;
        Ok(Self { command, idempotency_key })
    }
}

/// Why a JSON value is not a command.
struct InvalidCommand {
    code: ErrorCode,
    message: String,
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
struct Members<'a>(#[serde(borrow)] BTreeMap<Name<'a>, &'a RawValue>);

/// The name of a JSON field, borrowed from the input unless it contains escapes.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
struct Name<'a>(#[serde(borrow)] Cow<'a, str>);

impl Members<'_> {
    fn take<T: DeserializeOwned>(&mut self, name: &'static str) -> Result<T, String> {
        self.take_optional(name)?.ok_or_else(|| format!("there is no {name}"))
    }

    fn take_optional<T: DeserializeOwned>(&mut self, name: &'static str) -> Result<Option<T>, String> {
        let Some(value) = self.0.remove(&Name(name.into())) else { return Ok(None) };
        serde_json::from_str(value.get()).map_err(|error| format!("{name}: {}", without_position(&error)))
    }

    /// Decodes the remaining JSON fields as `T`, the request body that the command has outside a batch. Unknown fields are
    /// rejected.
    fn rest<T: DeserializeOwned>(&self) -> Result<T, InvalidCommand> {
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

/// The parts of the JSON schema of one batch operation: its `op` name, its id fields and its body.
#[cfg(feature = "openapi")]
pub(crate) struct OperationSchema {
    pub op: &'static str,
    /// The names and schemas of the id fields, such as `storeId`, that are path parameters when the command is sent outside a
    /// batch.
    pub ids: Vec<(&'static str, Schema)>,
    pub body: Schema,
}

/// Generates the parser and the schemas of the batch operations from one table. A row has this form:
///
/// ```text
/// pattern of the command => "op" ["idMember" variable: IdType, ...] (variable: BodyType) => the command;
/// ```
///
/// The patterns form an exhaustive match, so a new command does not compile until it has a row or is listed in `no_row`.
macro_rules! operations {
    (
        no_row: $no_row:pat,
        $(
            $pattern:pat => $op:literal [$($member:literal $id:ident: $id_type:ty),*] ($body:tt: $body_type:ty)
                => $command:expr;
        )*
    ) => {
        impl Members<'_> {
            fn command(&mut self, op: &str) -> Result<Command, InvalidCommand> {
                let command = match op {
                    $($op => {
                        $(let $id: $id_type = self.take($member)?;)*
                        let $body: $body_type = self.rest()?;
                        $command
                    })*
                    _ => return Err(format!("there is no op {op:?}").into()),
                };
                Ok(command)
            }
        }

        #[cfg(feature = "openapi")]
        pub(crate) fn operation_schemas(generator: &mut SchemaGenerator) -> Vec<OperationSchema> {
            vec![$(OperationSchema {
                op: $op,
                ids: vec![$(($member, generator.subschema_for::<$id_type>())),*],
                body: <$body_type as schemars::JsonSchema>::json_schema(generator),
            }),*]
        }

        const _: fn(&Command) = |command| match command {
            $($pattern => {})*
            $no_row => {}
        };
    };
}

operations! {
    // `Fact` is another form of `count`, `sale` and `receive`, and `Qualified` of the command that it wraps. The sync service
    // sends a `StoreEvent` in the binary encoding. The others are not batchable.
    no_row: Command::Fact(_)
        | Command::Qualified(_)
        | Command::StoreEvent(_)
        | Command::Tick
        | Command::Configure { .. }
        | Command::TrimLedger { .. }
        | Command::RaiseModelVersion { .. }
        | Command::ApiKey { .. }
        | Command::Atomic { .. } | Command::ArchiveLookup(_) | Command::TrimArchive { .. },

    Command::CreateSku { .. } =>
        "createSku" [] (body: NewSku) => body.into_command();
    Command::Reserve { .. } | Command::ReserveSourced { .. } =>
        "reserve" [] (body: NewSourcedHold) => body.into_command()?;
    Command::ReplaceHoldLines { .. } =>
        "replaceHoldLines" ["holdId" hold: HoldId] (body: NewHoldLines) => body.into_command(hold)?;
    Command::Block { .. } => "block" [] (body: NewBlock) => body.into_command();
    Command::Unblock { write_off: false, .. } =>
        "releaseBlock" ["holdId" hold: HoldId] (body: EndBlock) => body.into_release(hold);
    Command::Unblock { write_off: true, .. } =>
        "writeOff" ["holdId" hold: HoldId] (body: EndBlock) => body.into_write_off(hold);
    Command::SetGroup { .. } =>
        "setGroup" ["groupId" group: GroupId] (body: GroupStores) => body.into_command(group);
    Command::DeleteGroup { .. } =>
        "deleteGroup" ["groupId" group: GroupId] (_: Retire) => Command::DeleteGroup { group };
    Command::Confirm { .. } =>
        "confirm" ["holdId" hold: HoldId] (body: HoldConfirmation) => body.into_command(hold);
    Command::Release { .. } =>
        "release" ["holdId" hold: HoldId] (body: ReleaseHold) => body.into_command(hold);
    Command::Extend { .. } =>
        "extend" ["holdId" hold: HoldId] (body: Extend) => body.into_command(hold);
    Command::Adjust { .. } =>
        "adjust" ["storeId" store: StoreId, "itemId" item: ItemId] (body: Adjustment) =>
        body.into_command(store, item);
    Command::Count { .. } =>
        "count" ["storeId" store: StoreId, "itemId" item: ItemId] (body: Count) =>
        body.into_command(store, item)?;
    Command::RecordSale { .. } =>
        "sale" ["storeId" store: StoreId, "itemId" item: ItemId] (body: Sale) =>
        body.into_command(store, item)?;
    Command::Receive { .. } =>
        "receive" ["storeId" store: StoreId, "itemId" item: ItemId] (body: Receive) =>
        body.into_command(store, item)?;
    Command::SetPolicy { .. } | Command::SetLowStock { .. } =>
        "policy" ["storeId" store: StoreId, "itemId" item: ItemId] (body: RowPolicy) =>
        body.into_command(store, item);
    Command::RetireSku { remove: false, .. } =>
        "retire" ["storeId" store: StoreId, "itemId" item: ItemId] (_: Retire) =>
        Command::RetireSku { store, item, remove: false };
    Command::ReactivateSku { .. } =>
        "reactivate" ["storeId" store: StoreId, "itemId" item: ItemId] (_: Retire) =>
        Command::ReactivateSku { store, item };
    Command::RetireSku { remove: true, .. } =>
        "remove" ["storeId" store: StoreId, "itemId" item: ItemId] (_: Retire) =>
        Command::RetireSku { store, item, remove: true };
    Command::Transfer { .. } | Command::Ship { .. } =>
        "transfer" [] (body: NewShipment) => body.into_command()?;
    Command::ReceiveTransfer { .. } =>
        "receiveTransfer" ["transferId" transfer: TransferId] (body: TransferReceipt) =>
        body.into_command(transfer);
    Command::CloseTransfer { .. } =>
        "closeTransfer" ["transferId" transfer: TransferId] (body: TransferClosure) =>
        body.into_command(transfer);
    Command::CancelTransfer { .. } =>
        "cancelTransfer" ["transferId" transfer: TransferId] (body: TransferCancellation) =>
        body.into_command(transfer);
    Command::Reverse(_) => "reverse" ["seq" seq: u64] (body: NewReversal) => body.into_command(seq);
    Command::Order { action: OrderAction::Place { .. } | OrderAction::Checkout(_), .. } =>
        "placeOrder" [] (body: NewOrder) => body.into_command()?;
    Command::Order { action: OrderAction::ReplaceLines { .. } | OrderAction::ReplaceSourced { .. }, .. } =>
        "replaceOrderLines" ["orderId" order: OrderId] (body: NewOrderLines) => body.into_command(order)?;
    Command::Order { action: OrderAction::Pay { .. } | OrderAction::PayForHold { .. }, .. } =>
        "payOrder" ["orderId" order: OrderId] (body: ReportPayment) => body.into_command(order)?;
    Command::Order { action: OrderAction::Cancel { .. } | OrderAction::CancelLines { .. }, .. } =>
        "cancelOrder" ["orderId" order: OrderId] (body: CancelOrder) => body.into_command(order)?;
    Command::Order { action: OrderAction::Refund { .. } | OrderAction::RefundLines { .. }, .. } =>
        "refundOrder" ["orderId" order: OrderId] (body: ReportRefund) => body.into_command(order)?;
    Command::Order { action: OrderAction::Extend { .. }, .. } =>
        "extendOrder" ["orderId" order: OrderId] (body: Extend) => body.into_order_command(order);
    Command::Order { action: OrderAction::Fulfil { .. }, .. } =>
        "fulfilOrder" ["orderId" order: OrderId] (body: NewFulfillment) => body.into_command(order);
    Command::Order { action: OrderAction::Return(_), .. } =>
        "returnOrder" ["orderId" order: OrderId] (body: NewReturn) => body.into_command(order);
    Command::Subscription {
        action: SubscriptionAction::Subscribe { .. } | SubscriptionAction::SubscribeToSignals { .. }, ..
    } =>
        "subscribe" [] (body: NewFilteredSubscription) => body.into_command()?;
    Command::Subscription { action: SubscriptionAction::Unsubscribe, .. } =>
        "unsubscribe" ["subscriptionId" subscription: SubscriptionId] (_: Retire) =>
        Command::Subscription { subscription, action: SubscriptionAction::Unsubscribe };
    Command::DeadLetter { action: LetterAction::Keep { .. }, .. } =>
        "deadLetter" [] (body: NewDeadLetter) => body.into_command()?;
    Command::DeadLetter { action: LetterAction::Requeue, .. } =>
        "requeueDeadLetter" ["deadLetterId" letter: DeadLetterId] (_: Retire) =>
        Command::DeadLetter { letter, action: LetterAction::Requeue };
    Command::DeadLetter { action: LetterAction::Remove, .. } =>
        "removeDeadLetter" ["deadLetterId" letter: DeadLetterId] (_: Retire) =>
        Command::DeadLetter { letter, action: LetterAction::Remove };
}

/// The error's message without its line and column, which are relative to one JSON field's value and would mislead the client.
fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    match text.rsplit_once(" at line ") {
        Some((what, _)) if error.line() > 0 => what.to_owned(),
        _ => text,
    }
}

impl Adjust {
    /// Builds the model command that applies this request to the row of `item` in `store`.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { delta, reason, reference, expected_version } = self;
        Command::Adjust { store, item, delta, reason, reference, expected_version }
    }
}

impl Policy {
    /// Builds the model command that applies this request to the row of `item` in `store`.
    #[must_use]
    pub fn into_command(self, store: StoreId, item: ItemId) -> Command {
        let Self { safety_stock, backorder_limit, expected_version } = self;
        Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version }
    }
}

impl NewSku {
    /// Converts this request body into the model's command.
    #[must_use]
    pub fn into_command(self) -> Command {
        Command::CreateSku { store: self.store_id, item: self.item_id, opening: self.available }
    }
}

/// A batch in the binary encoding, whose decoder enforces the limit on the number of commands. Senders encode a plain list with the
/// model's codec.
pub type WireBatch = codec::AtMost<MAX_BATCH_COMMANDS, BatchCommand>;

/// The replies to a batch in the binary encoding.
pub type WireReplies = codec::AtMost<MAX_BATCH_COMMANDS, Reply>;

/// The response to a batch. Clients decode each body as arbitrary JSON, and the server encodes it from an [`AnswerBody`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema), schemars(rename = "BatchResult"))]
#[serde(rename_all = "camelCase")]
pub struct BatchResult<B = Value> {
    /// One outcome for each command, in order.
    pub outcomes: Vec<BatchOutcome<B>>,
}

/// The outcome of one command in a batch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema), schemars(rename = "BatchOutcome"))]
#[serde(rename_all = "camelCase")]
pub struct BatchOutcome<B = Value> {
    /// The HTTP status that the command would have returned on its own.
    pub status: u16,
    /// Whether the command was a retry whose earlier outcome was replayed.
    pub replayed: bool,
    /// The sequence number of the command's last movement, or 0 if it caused none.
    pub seq: u64,
    /// The body that the command would have returned on its own: a row, hold, transfer, order or problem.
    pub body: B,
}

impl BatchOutcome<AnswerBody> {
    /// Converts a reply. If `created` is set, a success that is not a replay has status 201 instead of 200.
    #[must_use]
    pub fn of(reply: &Reply, created: bool) -> Self {
        let ok = if created && !reply.replayed { 201 } else { 200 };
        let (status, body) = match &reply.result {
            Ok(outcome) => (ok, AnswerBody::from(outcome)),
            Err(refusal) => {
                let problem = Problem::from(refusal);
                (problem.status, AnswerBody::Problem(problem))
            }
        };
        Self { status, replayed: reply.replayed, seq: reply.seq.0, body }
    }
}

/// The response body of a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum AnswerBody {
    /// The row after the command.
    Row(Row),
    /// The hold after the command.
    Hold(Hold),
    /// The transfer after the command.
    Transfer(Transfer),
    /// The order after the command.
    Order(Order),
    /// Why the command was refused.
    Problem(Problem),
    /// The result of any other command.
    Other(Value),
}

impl From<&Outcome> for AnswerBody {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Row(row) | Outcome::Removed(row) => Self::Row(row.into()),
            Outcome::Hold(hold) => Self::Hold(hold.into()),
            Outcome::Transfer(transfer) => Self::Transfer(transfer.into()),
            Outcome::Order(order) => Self::Order(order.into()),
            Outcome::Ticked => Self::Other(json!({})),
            Outcome::Booked(booked) => Self::Other(json!({"conflict": booked.conflict.map(Problem::from)})),
            Outcome::Group(group) => Self::Other(json!(Group::from(group))),
            Outcome::GroupDeleted(group) => Self::Other(json!({"groupId": group})),
            Outcome::Subscribed(id) | Outcome::Unsubscribed(id) => Self::Other(json!({"subscriptionId": id})),
            Outcome::DeadLetter(id) | Outcome::DeadLetterRemoved(id) => {
                Self::Other(json!({"deadLetterId": id}))
            }
            Outcome::Configured(config) => Self::Other(json!(settings(config))),
            Outcome::Trimmed(start) => Self::Other(json!({"oldestSeq": start.0})),
            Outcome::ModelVersion(version) => Self::Other(json!({"modelVersion": version})),
            Outcome::ApiKeyCreated(name) | Outcome::ApiKeyRevoked(name) => Self::Other(json!({"name": name})),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
