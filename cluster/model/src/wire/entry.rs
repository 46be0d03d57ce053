//! The input and output of one step of the state machine. The replica stores each `Entry` in the Raft log and passes it to `apply`.

use bincode::de::BorrowDecoder;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};
use serde::{Deserialize, Serialize};

use super::qualified::{Qualified, Scope};
use crate::codec::{AtMost, BorrowDecode, Encode, encode};
use crate::types::values::id_rules::MAX_ASCII_ID_BYTES;
use crate::{
    Actor, ApiKeyAction, ClusterTime, Command, Key, LetterAction, Movement, OrderAction, Record, Reply, Seq,
    SubscriptionAction,
};

/// One committed log entry: a cluster timestamp and a batch of commands.
///
/// An entry is not a transaction. Its commands are applied in order, and each succeeds or is refused independently, except
/// for those that [`Command::Atomic`] groups.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The cluster time at which the leader proposed the entry.
    pub stamp: ClusterTime,
    /// A new offset from cluster time to UTC in milliseconds. The leader sets it when the previous offset has drifted.
    pub utc_offset_ms: Option<i64>,
    /// The requests, in the order in which they are applied.
    pub requests: Vec<Request>,
}

impl Encode for Entry {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        (self.stamp, self.utc_offset_ms).encode(encoder)?;
        self.requests.encode(encoder)
    }
}

impl<'de, C> BorrowDecode<'de, C> for Entry {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let (stamp, utc_offset_ms) = BorrowDecode::borrow_decode(decoder)?;
        let AtMost::<{ usize::MAX }, _>(requests) = AtMost::borrow_decode(decoder)?;
        Ok(Self { stamp, utc_offset_ms, requests })
    }
}

/// A command with its caller and its idempotency key.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct Request {
    /// The state change that the caller requested.
    pub command: Command,
    /// The hashed idempotency key, if the caller sent an `Idempotency-Key` header.
    pub key: Option<Key>,
    /// The caller that made the request.
    pub actor: Option<Actor>,
}

/// An upper bound on a request's size in bytes, excluding any hold lines and dead letter body. It covers two 256-byte texts and a
/// few 64-byte ids.
const REQUEST_BYTES: usize = 1024;

/// An upper bound on the size of one hold line in bytes: a store id and an item id of 64 bytes each, plus their overhead.
pub(crate) const LINE_BYTES: usize = 256;

/// An upper bound on the options and guards of a request that are not lists, in bytes.
const OPTIONS_BYTES: usize = 512;

/// An upper bound on the additional bytes of a subscription: its URL and its description.
const SUBSCRIPTION_BYTES: usize = 4096;

impl Request {
    /// Estimates the request's memory use in bytes, for callers that queue many. The encoded request is never larger.
    #[must_use]
    pub fn memory_bytes(&self) -> usize {
        let lines =
            self.command.properties().lines.unwrap_or_default().len() + self.command.sourced_lines().len();
        let content = match self.command.plain() {
            Command::DeadLetter { action: LetterAction::Keep { body, .. }, .. } => body.as_bytes().len(),
            Command::ApiKey { action: ApiKeyAction::Create { stores: Some(stores), .. }, .. }
            | Command::SetGroup { stores, .. } => stores.len() * LINE_BYTES,
            Command::Subscription {
                action: SubscriptionAction::Subscribe { .. } | SubscriptionAction::SubscribeToSignals { .. },
                ..
            } => SUBSCRIPTION_BYTES,
            Command::StoreEvent(event) => event.items().count() * LINE_BYTES,
            Command::Action(action) => encode(action).len(),
            Command::PutCatalogItem(entry) => (1 + entry.codes.len() + entry.components.len()) * LINE_BYTES,
            Command::Order { action: OrderAction::Pick { cleared, .. }, .. } => {
                (lines + cleared.len()) * LINE_BYTES
            }
            Command::Stocktake { action, .. } => lines * LINE_BYTES + action.records() * 2 * LINE_BYTES,
            _ => lines * LINE_BYTES,
        };
        let options =
            if let Command::Qualified(qualified) = &self.command { options_bytes(qualified) } else { 0 };
        // The bounds above allow for 64 bytes per id.
        let mut long_ids = 0;
        self.command.for_each_id(|id| long_ids += id.len().saturating_sub(MAX_ASCII_ID_BYTES));
        REQUEST_BYTES + content + options + long_ids + self.command.originals().len() * 4 * LINE_BYTES
    }
}

/// An upper bound on the memory of a command's options and guards, in bytes. Each element of a list counts as one line.
fn options_bytes(Qualified { options, scope, .. }: &Qualified) -> usize {
    let tagged = &options.tagged;
    let stores = if let Some(Scope::Stores(stores)) = scope { stores.len() } else { 0 };
    let mut listed = stores + options.forced.len() + options.if_picked.len() + options.charged_back.len();
    listed += tagged.closed_notices.len();
    let mut bytes = OPTIONS_BYTES + options.metadata.bytes();
    bytes += tagged.staff.as_ref().map_or(0, |name| name.as_str().len());
    bytes += tagged.letter_cause.as_ref().map_or(0, |cause| encode(cause).len());
    bytes += tagged.item_details.as_ref().map_or(0, |details| encode(details).len());
    if let Some(report) = &tagged.agent_report {
        bytes += encode(report).len();
        listed += report.largest.len();
    }
    if let Some(patch) = &tagged.item_patch {
        bytes += encode(patch).len();
        listed += patch.added_codes.len() + patch.removed_codes.len();
        listed += patch.unquantified_codes.len() + patch.removed_attributes.len();
    }
    if let Some(stated) = &tagged.lots {
        bytes += encode(stated).len();
        listed += stated.lots.len();
    }
    bytes + listed * LINE_BYTES
}

/// The result of applying an entry.
#[derive(Debug, Clone, Default, Eq)]
pub struct Applied {
    /// One reply for each command, in order.
    pub replies: Vec<Reply>,
    /// What the state showed at the time of each refusal.
    pub explanations: crate::Explanations,
    /// Every movement and order event, in order. Their sequence numbers have no gaps.
    pub records: Vec<Record>,
    /// If set, the caller must delete the ledger records before this sequence.
    pub trim_before: Option<Seq>,
}

/// Compares what all members must agree on. Only one of them has the explanations.
impl PartialEq for Applied {
    fn eq(&self, other: &Self) -> bool {
        let Self { replies, explanations: _, records, trim_before } = self;
        (replies, records, trim_before) == (&other.replies, &other.records, &other.trim_before)
    }
}

impl Applied {
    /// The movements among the records, in order.
    pub fn movements(&self) -> impl Iterator<Item = &Movement> {
        self.records.iter().filter_map(Record::movement)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HoldId, ItemId, LetterBody, Line, Quantity, Reason, Reference, StoreId};

    #[test]
    fn the_memory_estimate_of_a_request_bounds_its_encoded_size() {
        let (store, item) = (StoreId::new("S".repeat(128)).unwrap(), ItemId::new("I".repeat(128)).unwrap());
        let line =
            Line { store: store.clone(), item: item.clone(), qty: Quantity::new(crate::MAX_TOTAL).unwrap() };
        let uuid = uuid::Uuid::from_u128(u128::MAX);
        let (hold, letter) = (HoldId::from_uuid(uuid), crate::DeadLetterId::from_uuid(uuid));
        let reason = Reason::new("r".repeat(256)).unwrap();
        let keep = LetterAction::Keep {
            store: store.clone(),
            direction: crate::Direction::FromStore,
            reason: reason.clone(),
            body: LetterBody::new(vec![7; 100_000]),
        };
        let mut options = crate::CommandOptions::default();
        options.if_picked.resize(100, (crate::RowKey { store: store.clone(), item: item.clone() }, u64::MAX));
        options.charged_back.resize(1000, "p".repeat(128).parse().unwrap());
        (options.tagged.if_version, options.tagged.run) =
            (Some(u64::MAX), Some(crate::RunId::from_uuid(uuid)));
        let refund = Command::from(crate::Action::Refund {
            order: crate::OrderId::from_uuid(uuid),
            refund: "r".repeat(128).parse().unwrap(),
            amount: crate::Amount::new(crate::MAX_TOTAL, "EUR".parse().unwrap()).unwrap(),
            payment: options.charged_back.first().cloned(),
            reason: Some(reason.clone()),
        });
        let qualified = refund.clone().with_options(options);
        let adjust = Command::Adjust {
            store,
            item,
            delta: i64::MIN,
            reason: reason.clone(),
            reference: Some(Reference::new("f".repeat(256)).unwrap()),
            expected_version: Some(u64::MAX),
        };
        let release = Command::Release { hold, lines: Some(vec![line; 1000]), reason: Some(reason) };
        for command in
            [Command::Tick, adjust, release, refund, qualified, Command::DeadLetter { letter, action: keep }]
        {
            let actor = Some(Actor::new("a".repeat(64)).unwrap());
            let key = Some(Key { id: u128::MAX, fingerprint: u64::MAX });
            let request = Request { command, key, actor };
            let encoded = encode(&request).len();
            assert!(encoded <= request.memory_bytes(), "{encoded} bytes");
        }
    }
}
