//! Sends many commands in one `/batch` request, in the binary encoding. IDs and idempotency keys are assigned before the first
//! attempt, so that retries are safe.

use holdfast_api::{BatchCommand, WireReplies};
use holdfast_model::{Reply, codec};
use reqwest::Method;
use uuid::Uuid;

use crate::attempt::{Call, Payload};
use crate::calls::new_key;
use crate::{Client, Error};

impl Client {
    /// Executes many commands in one request and returns one reply per command, in order. Each command succeeds or fails
    /// independently.
    ///
    /// A command that creates something gets a new ID if its ID is nil, and a command that is not idempotent gets an idempotency
    /// key, so retries within this call take effect once. A request may contain up to [`holdfast_api::MAX_BATCH_COMMANDS`]
    /// commands.
    ///
    /// # Errors
    /// See [`Error`]. An error applies to the whole request; the refusal of a single command is in its reply.
    pub async fn batch(&self, mut commands: Vec<BatchCommand>) -> Result<Vec<Reply>, Error> {
        commands.iter_mut().for_each(make_idempotent);
        self.send_batch(&commands, true).await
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

    async fn send_batch(&self, commands: &[BatchCommand], is_repeatable: bool) -> Result<Vec<Reply>, Error> {
        let payload = Payload::Octets(codec::encode_fast(commands).into());
        let call = Call { method: Method::POST, path: "/batch", key: None, payload, is_repeatable };
        let body = self.call(&call).await?;
        let codec::AtMost(replies): WireReplies =
            codec::decode_fast(&body).map_err(|error| Error::Protocol(error.to_string()))?;
        if replies.len() == commands.len() {
            Ok(replies)
        } else {
            Err(Error::Protocol(format!("{} replies to {} commands", replies.len(), commands.len())))
        }
    }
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
    use holdfast_model::{Command, HoldId, ItemId, Line, OrderAction, OrderId, Quantity, StoreId};

    use super::*;
    use crate::calls::new_hold_id;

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
    fn a_hold_gets_an_id_and_no_key() {
        let hold = HoldId::from_uuid(Uuid::nil());
        let made = named(Command::Reserve {
            hold,
            lines: vec![line()],
            ttl_ms: None,
            allow_partial: false,
            owner: None,
        });
        let Command::Reserve { hold: given, .. } = made.command else { panic!("it stays a reservation") };
        assert!(!given.uuid().is_nil());
        assert_eq!(made.idempotency_key, None);
    }

    #[test]
    fn a_part_of_a_hold_gets_a_key_and_the_whole_needs_none() {
        let hold = new_hold_id();
        let part = Command::Confirm { hold, lines: Some(vec![line()]), reacquire: false };
        assert!(named(part).idempotency_key.is_some());
        assert_eq!(named(Command::Confirm { hold, lines: None, reacquire: false }).idempotency_key, None);
        assert_eq!(named(Command::Release { hold, lines: None, reason: None }).idempotency_key, None);
        assert!(named(Command::Extend { hold, ttl_ms: 1000 }).idempotency_key.is_some());
    }

    #[test]
    fn an_order_gets_ids_and_no_key() {
        let (order, hold) = (OrderId::from_uuid(Uuid::nil()), HoldId::from_uuid(Uuid::nil()));
        let (lines, ttl_ms, owner, reference) = (vec![line()], None, None, None);
        let action = OrderAction::Place { hold, lines, ttl_ms, owner, reference };
        let made = named(Command::Order { order, action });
        let Command::Order { order, action: OrderAction::Place { hold, .. } } = made.command else {
            panic!("it stays an order")
        };
        assert!(!order.uuid().is_nil() && !hold.uuid().is_nil() && made.idempotency_key.is_none());
    }

    #[test]
    fn the_caller_s_own_key_stays() {
        let command = Command::RetireSku { store: line().store, item: line().item, remove: true };
        let mut request = BatchCommand { command, idempotency_key: Some("mine".to_owned()) };
        make_idempotent(&mut request);
        assert_eq!(request.idempotency_key.as_deref(), Some("mine"));
    }
}
