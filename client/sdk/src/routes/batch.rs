//! Sends many commands in one `/batch` request, in the binary encoding. IDs and idempotency keys are assigned before the first
//! attempt, so that retries are safe.

use holdfast_api::routes::BatchRoute;
use holdfast_api::{BatchCommand, BatchRequest, BatchResult, MAX_BATCH_COMMANDS, Problem, aborted_batch};
use holdfast_model::{Command, Refusal, Reply};
use serde::Deserialize;
use serde_json::Value;
use uuid::Uuid;

use crate::routes::ids::new_key;
use crate::routes::write::{Idempotency, at};
use crate::transport::attempt::Call;
use crate::transport::binary_batch::{background_call, batch_call, decode_replies};
use crate::{Client, Error};

impl Client {
    /// Executes many commands in one request and returns one reply per command, in order. Each command succeeds or fails
    /// independently.
    ///
    /// A command that creates something gets a new ID if its ID is nil, and a command that is not idempotent gets an idempotency
    /// key, so retries within this call take effect once. A request may contain up to [`MAX_BATCH_COMMANDS`]
    /// commands.
    ///
    /// # Errors
    /// See [`Error`]. An error applies to the whole request; the refusal of a single command is in its reply. Returns
    /// [`Error::Invalid`] for a [`Command::Atomic`], which only [`Client::batch_atomic`] sends.
    pub async fn batch(&self, mut commands: Vec<BatchCommand>) -> Result<Vec<Reply>, Error> {
        commands.iter_mut().for_each(make_idempotent);
        self.send_batch(&commands, true).await
    }

    /// Like [`Client::batch`], for work that can wait, such as a store's backlog. The leader runs one such batch at a time, so
    /// many senders together do not delay other writes. Keep each batch to a few hundred commands.
    ///
    /// # Errors
    /// As [`Client::batch`].
    pub async fn batch_in_background(&self, mut commands: Vec<BatchCommand>) -> Result<Vec<Reply>, Error> {
        commands.iter_mut().for_each(make_idempotent);
        check_no_marker(&commands)?;
        self.exchange(&background_call(&commands), commands.len()).await
    }

    /// Executes a batch without assigning IDs or idempotency keys. The cluster does not deduplicate commands that have neither,
    /// so the request is not retried once it may have been applied. Use this when the caller can safely retry by itself, for
    /// example to make sure that rows exist.
    ///
    /// # Errors
    /// As [`Client::batch`].
    pub async fn batch_as_is(&self, commands: &[BatchCommand]) -> Result<Vec<Reply>, Error> {
        self.send_batch(commands, false).await
    }

    /// Executes a batch without assigning IDs or idempotency keys, and retries it even if it may have been applied. Use this when
    /// applying each command twice is harmless, as for a count with a stated time, and keys would only fill the cluster's table.
    /// After a retry, the replies are those of the last attempt.
    ///
    /// # Errors
    /// As [`Client::batch`].
    pub async fn batch_repeatable(&self, commands: &[BatchCommand]) -> Result<Vec<Reply>, Error> {
        self.send_batch(commands, true).await
    }

    /// Executes all of `commands` or none, and returns one successful reply per command, in order. IDs and idempotency keys are
    /// assigned as in [`Client::batch`]. The batch may have up to 9,999 commands on rows, holds, orders and transfers.
    ///
    /// # Errors
    /// If any command is refused, returns [`Error::Refused`] with the code `batch_aborted`. The problem's `failures` lists each
    /// refused command with its `index`. Returns [`Error::Invalid`] if there are too many commands, or one cannot be atomic.
    pub async fn batch_atomic(&self, mut commands: Vec<BatchCommand>) -> Result<Vec<Reply>, Error> {
        let marker = atomic_marker(&commands)?;
        if commands.is_empty() {
            return Ok(Vec::new());
        }
        commands.iter_mut().for_each(make_idempotent);
        commands.insert(0, marker);
        let mut replies = self.exchange(&batch_call(&commands, true), commands.len()).await?;
        let problem = match replies.remove(0).result {
            Ok(_) => return Ok(replies),
            Err(Refusal::BatchAborted) => {
                aborted_batch(replies.iter().enumerate().filter_map(|(index, reply)| match &reply.result {
                    Ok(_) | Err(Refusal::BatchAborted) => None,
                    Err(refusal) => Some((index, Problem::from(refusal))),
                }))
            }
            Err(refusal) => Problem::from(&refusal),
        };
        Err(Error::Refused(Box::new(problem)))
    }

    /// Executes a JSON batch in the format of [`BatchRequest`]. Each command succeeds or fails independently, unless the batch
    /// is `atomic`. A request that may have been applied is retried only if the client has an idempotency key, or every
    /// command is idempotent or has its own. [`Client::batch`] adds the missing IDs and keys, and is faster.
    ///
    /// # Errors
    /// See [`Error`]. Returns [`Error::Invalid`] if the JSON is not a valid batch.
    pub async fn batch_json(&self, batch: &Value) -> Result<BatchResult, Error> {
        let body = BatchRequest::deserialize(batch)
            .map_err(|error| Error::Invalid(format!("invalid batch: {error}")))?;
        let is_safe =
            |one: &BatchCommand| one.idempotency_key.is_some() || one.command.properties().idempotent;
        let is_repeatable = self.key().is_some() || body.commands.iter().all(is_safe);
        let idempotency = if is_repeatable { Idempotency::Inherent } else { Idempotency::Never };
        self.change(at(BatchRoute::Commands, &[]), idempotency, batch).await
    }

    async fn send_batch(&self, commands: &[BatchCommand], is_repeatable: bool) -> Result<Vec<Reply>, Error> {
        check_no_marker(commands)?;
        self.exchange(&batch_call(commands, is_repeatable), commands.len()).await
    }

    async fn exchange(&self, call: &Call<'_>, commands: usize) -> Result<Vec<Reply>, Error> {
        let body = self.call(call).await?;
        let replies = decode_replies(&body).map_err(|error| Error::Protocol(error.to_string()))?;
        if replies.len() == commands {
            Ok(replies)
        } else {
            Err(Error::Protocol(format!("{} replies to {commands} commands", replies.len())))
        }
    }
}

fn check_no_marker(commands: &[BatchCommand]) -> Result<(), Error> {
    match commands.iter().position(|one| matches!(one.command, Command::Atomic { .. })) {
        Some(index) => Err(Error::Invalid(format!(
            "command {index} is the marker of an atomic batch; remove it and use Client::batch_atomic"
        ))),
        None => Ok(()),
    }
}

/// The command that precedes `commands` to make them atomic. It counts towards the batch's limit.
fn atomic_marker(commands: &[BatchCommand]) -> Result<BatchCommand, Error> {
    if let Some(index) = commands.iter().position(|one| !one.command.can_be_atomic()) {
        return Err(Error::Invalid(format!(
            "command {index} cannot be atomic; only commands on rows, holds, orders and transfers can"
        )));
    }
    let count = u32::try_from(commands.len()).ok().filter(|_| commands.len() < MAX_BATCH_COMMANDS);
    let count = count.ok_or_else(|| {
        let (limit, got) = (MAX_BATCH_COMMANDS - 1, commands.len());
        Error::Invalid(format!("an atomic batch may have up to {limit} commands, got {got}"))
    })?;
    Ok(BatchCommand { command: Command::Atomic { commands: count }, idempotency_key: None })
}

/// Makes a command safe to retry: assigns its missing IDs, and adds an idempotency key if it still needs one.
fn make_idempotent(request: &mut BatchCommand) {
    request.command.assign_ids(Uuid::now_v7);
    if !request.command.properties().idempotent {
        request.idempotency_key.get_or_insert_with(new_key);
    }
}

#[cfg(test)]
mod tests {
    use holdfast_model::{HoldId, ItemId, Line, OrderAction, OrderId, Quantity, StoreId};

    use super::*;
    use crate::routes::ids::new_hold_id;

    fn line() -> Line {
        let (store, item) = (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap());
        Line { store, item, qty: Quantity::new(1).unwrap() }
    }

    fn named(command: Command) -> BatchCommand {
        let mut request = BatchCommand { command, idempotency_key: None };
        make_idempotent(&mut request);
        request
    }

    #[test]
    fn a_reservation_gets_a_hold_id_and_no_idempotency_key() {
        let hold = HoldId::from_uuid(Uuid::nil());
        let made = named(Command::Reserve {
            hold,
            lines: vec![line()],
            ttl_ms: None,
            allow_partial: false,
            owner: None,
        });
        let Command::Reserve { hold: given, .. } = made.command else { panic!("expected a reservation") };
        assert!(!given.uuid().is_nil());
        assert_eq!(made.idempotency_key, None);
    }

    #[test]
    fn partial_confirms_and_extensions_get_an_idempotency_key_but_ending_a_whole_hold_does_not() {
        let hold = new_hold_id();
        let part = Command::Confirm { hold, lines: Some(vec![line()]), reacquire: false };
        assert!(named(part).idempotency_key.is_some());
        assert_eq!(named(Command::Confirm { hold, lines: None, reacquire: false }).idempotency_key, None);
        assert_eq!(named(Command::Release { hold, lines: None, reason: None }).idempotency_key, None);
        assert!(named(Command::Extend { hold, ttl_ms: 1000 }).idempotency_key.is_some());
    }

    #[test]
    fn an_order_gets_ids_and_no_idempotency_key() {
        let (order, hold) = (OrderId::from_uuid(Uuid::nil()), HoldId::from_uuid(Uuid::nil()));
        let (lines, ttl_ms, owner, reference) = (vec![line()], None, None, None);
        let action = OrderAction::Place { hold, lines, ttl_ms, owner, reference };
        let made = named(Command::Order { order, action });
        let Command::Order { order, action: OrderAction::Place { hold, .. } } = made.command else {
            panic!("expected an order")
        };
        assert!(!order.uuid().is_nil() && !hold.uuid().is_nil() && made.idempotency_key.is_none());
    }

    #[test]
    fn an_idempotency_key_from_the_caller_is_kept() {
        let command = Command::RetireSku { store: line().store, item: line().item, remove: true };
        let mut request = BatchCommand { command, idempotency_key: Some("mine".to_owned()) };
        make_idempotent(&mut request);
        assert_eq!(request.idempotency_key.as_deref(), Some("mine"));
    }
}
