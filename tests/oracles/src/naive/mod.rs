//! A deliberately simple reference model of the inventory, which tests compare with the real one.
//!
//! It stores every movement of a row and sums them on each read, and derives reserved quantities from the open holds. It has no
//! indexes or packed encodings, and finds records by linear search. It detects overflow by making a change, checking the totals and
//! rolling back. It shares only data types and the derivation of ids with the real model.
//!
//! It has the basic commands on rows, holds, orders, transfers and the registry, under the rules of model versions 10 and 11. At version
//! 10, receipt notices must be off. Its payments only succeed or fail, and it keeps what the real model archives. `mixed`
//! tests the other commands.

mod admin;
mod backorders;
mod checkout;
mod clock;
mod details;
mod facts;
mod holds;
mod memory;
mod orders;
mod registry;
mod replies;
mod rows;
mod transfers;

use std::collections::BTreeMap;

use holdfast_model::{
    Actor, ApiKeyAction, Applied, Cause, ClusterTime, Command, Config, DeadLetterView, Entry, IfShort,
    ItemId, MAX_TOTAL, Movement, MovementKind, OrderAction, Outcome, Reason, ReasonCode, Record, Reference,
    Refusal, Reply, Request, RowKey, Seq, StoreId, SubscriptionView,
};

use holds::Hold;
use memory::{EventMemory, KeyMemory};
pub use orders::Order;
pub use replies::{Replies, copy_refund_keys};
use rows::Row;
use transfers::Transfer;

/// The whole state of the reference model. Every list is in creation order.
#[derive(Clone)]
pub struct Naive {
    now: ClusterTime,
    utc_offset_ms: Option<i64>,
    /// Every offset to UTC, with the last record before it took effect.
    offsets: Vec<(Seq, i64)>,
    ledger: Vec<Record>,
    /// For each movement, whether its row was in stock afterwards.
    in_stock: BTreeMap<Seq, bool>,
    ledger_start: Seq,
    /// The new start of the ledger, if the current entry has trimmed it.
    trimmed: Option<Seq>,
    model_version: u32,
    config: Config,
    rows: Vec<Row>,
    holds: Vec<Hold>,
    transfers: Vec<Transfer>,
    orders: Vec<Order>,
    subscriptions: Vec<SubscriptionView>,
    letters: Vec<DeadLetterView>,
    api_keys: Vec<(Actor, ApiKeyAction)>,
    keys: Vec<KeyMemory>,
    events: Vec<EventMemory>,
}

/// The result of a command. The sequence number is set only for a replay, and is that of the original record.
type Decision = Result<(Outcome, Option<Seq>), Refusal>;

/// The actor, reason and reference to record on a movement.
#[derive(Clone, Default)]
struct Attribution {
    actor: Option<Actor>,
    reason: Option<Reason>,
    reference: Option<Reference>,
    code: Option<ReasonCode>,
}

impl Default for Naive {
    fn default() -> Self {
        Self::new()
    }
}

impl Naive {
    pub fn new() -> Self {
        Self {
            now: ClusterTime(0),
            utc_offset_ms: None,
            offsets: Vec::new(),
            ledger: Vec::new(),
            in_stock: BTreeMap::new(),
            ledger_start: Seq(1),
            trimmed: None,
            model_version: 1,
            config: Config::default(),
            rows: Vec::new(),
            holds: Vec::new(),
            transfers: Vec::new(),
            orders: Vec::new(),
            subscriptions: Vec::new(),
            letters: Vec::new(),
            api_keys: Vec::new(),
            keys: Vec::new(),
            events: Vec::new(),
        }
    }

    pub fn apply(&mut self, entry: &Entry) -> Applied {
        let before = self.ledger.len();
        self.trimmed = None;
        self.now = self.now.max(entry.stamp);
        if let Some(offset_ms) = entry.utc_offset_ms {
            self.set_offset(offset_ms);
        }
        self.sweep();
        self.forget_keys(entry.requests.len());
        let replies = entry.requests.iter().map(|request| self.decide(request)).collect();
        let records = self.ledger[before..].to_vec();
        Applied { replies, records, trim_before: self.trimmed, ..Applied::default() }
    }

    fn decide(&mut self, request: &Request) -> Reply {
        if let Some(refusal) = self.unknown_setting(&request.command) {
            return Reply { result: Err(refusal), seq: Seq(0), replayed: false };
        }
        if let Some(reply) = self.reply_for_key(request) {
            return reply;
        }
        let reply = self.reply_for_event(request).unwrap_or_else(|| {
            let reply = self.perform_and_reply(request);
            self.remember_event(request, &reply);
            reply
        });
        self.remember_key(request, &reply);
        reply
    }

    fn perform_and_reply(&mut self, request: &Request) -> Reply {
        let before = self.last_seq();
        let result = self.perform(request);
        let made = if self.last_seq() > before { self.last_seq() } else { Seq(0) };
        self.link_movements(before);
        self.add_details(before);
        match result {
            Ok((outcome, None)) => Reply { result: Ok(outcome), seq: made, replayed: false },
            Ok((outcome, Some(seq))) => Reply { result: Ok(outcome), seq, replayed: true },
            Err(refusal) => Reply { result: Err(refusal), seq: Seq(0), replayed: false },
        }
    }

    fn perform(&mut self, request: &Request) -> Decision {
        let attribution = attribution(request);
        let has_key = request.key.is_some();
        if let Some(fact) = facts::fact_of(&request.command) {
            return self.timed_fact(&fact, attribution);
        }
        let options = &request.command.options().tagged;
        match request.command.plain() {
            Command::ReactivateSku { store, item } => self.reactivate(&key(store, item), &attribution),
            Command::Tick => Ok((Outcome::Ticked, None)),
            Command::CreateSku { store, item, opening } => {
                self.create(&key(store, item), u128::from(*opening), attribution)
            }
            Command::Reserve { .. } => self.reserve(&request.command, attribution),
            Command::Confirm { hold, lines, reacquire } => {
                let refuses_short = options.if_short == Some(IfShort::Refuse);
                self.confirm(*hold, lines.as_deref(), *reacquire, refuses_short, has_key, attribution)
            }
            Command::Release { hold, lines, .. } => {
                self.release(*hold, lines.as_deref(), has_key, attribution)
            }
            Command::Extend { hold, ttl_ms } => self.extend(*hold, *ttl_ms, attribution),
            Command::Adjust { store, item, delta, expected_version, .. } => {
                self.adjust(&key(store, item), i128::from(*delta), *expected_version, attribution)
            }
            Command::Transfer { .. } => self.ship(&request.command, attribution),
            Command::ReceiveTransfer { transfer, qty } => self.arrive(*transfer, *qty, has_key, attribution),
            Command::CloseTransfer { transfer, .. } => self.close(*transfer, attribution),
            Command::CancelTransfer { transfer, .. } => self.cancel(*transfer, attribution),
            Command::Order { order, action } => self.act_on_order(*order, action, options, &attribution),
            Command::SetPolicy { .. } => self.set_policy(&request.command, attribution),
            Command::RetireSku { store, item, remove: false } => self.retire(&key(store, item), attribution),
            Command::RetireSku { store, item, remove: true } => self.remove(&key(store, item), attribution),
            Command::Subscription { subscription, action } => self.act_on_subscription(*subscription, action),
            Command::DeadLetter { letter, action } => self.act_on_letter(*letter, action),
            Command::Configure { changes } => self.configure(changes, options.receipt_notices),
            Command::TrimLedger { before } => self.trim(*before),
            Command::RaiseModelVersion { to } => self.raise(*to),
            Command::ApiKey { name, action } => self.act_on_api_key(name, action),
            other => unreachable!("the generator does not draw {other:?}"),
        }
    }

    pub fn last_seq(&self) -> Seq {
        self.ledger.last().map_or(Seq(0), Record::seq)
    }

    /// Appends a movement to the ledger. The caller must already have updated the hold that it concerns.
    fn book(&mut self, row: &RowKey, kind: MovementKind, qty: i128, cause: Cause, attribution: &Attribution) {
        let seq = self.last_seq().next();
        let found = self.rows.iter_mut().find(|other| other.key == *row).expect("the row was looked up");
        let prev_seq = found.last_seq();
        found.movements.push((seq, kind, qty));
        let found = found.clone();
        let reserved = self.reserved(row);
        self.in_stock.insert(seq, !found.retired && self.sellable(row) > 0);
        self.ledger.push(Record::Movement(Movement {
            seq,
            at: self.now,
            at_utc: self.now.to_utc(self.utc_offset_ms.unwrap_or(0)),
            kind,
            store: row.store.clone(),
            item: row.item.clone(),
            qty: i64::try_from(qty).expect("a quantity of a movement"),
            available: i64::try_from(found.on_hand() - reserved)
                .expect("a balance stays near `MAX_TOTAL` or below"),
            reserved: u64::try_from(reserved).expect("a balance stays near `MAX_TOTAL` or below"),
            version: found.movements.len() as u64,
            prev_seq,
            cause,
            actor: attribution.actor.clone(),
            reason: attribution.reason.clone(),
            reference: attribution.reference.clone(),
            detail: None,
        }));
        let sellable = if found.retired { 0 } else { self.sellable(row) };
        if sellable != self.available(row) {
            self.last_movement().tagged_mut().sellable = Some(rows::signed(sellable));
        }
        if attribution.code.is_some() {
            self.last_movement().tagged_mut().reason_code = attribution.code;
        }
    }

    /// Applies `change`, and rolls it back if any total would exceed `MAX_TOTAL`.
    fn unless_too_large(&mut self, change: impl FnOnce(&mut Self)) -> Result<(), Refusal> {
        let before = self.clone();
        change(self);
        let made = &self.ledger[before.ledger.len()..];
        let made = || made.iter().filter_map(Record::movement);
        let too_large = made().map(row_of).find(|row| {
            let balances = made().filter(|movement| row_of(movement) == *row);
            !self.totals_fit(row) || !balances.into_iter().all(balances_fit)
        });
        match too_large {
            None => Ok(()),
            Some(row) => {
                *self = before;
                Err(Refusal::QuantityOutOfRange { row: Some(row) })
            }
        }
    }
}

fn fits(total: i128) -> bool {
    total.unsigned_abs() <= u128::from(MAX_TOTAL)
}

fn balances_fit(movement: &Movement) -> bool {
    let (available, reserved) = (i128::from(movement.available), i128::from(movement.reserved));
    fits(available) && fits(reserved) && fits(available + reserved)
}

fn row_of(movement: &Movement) -> RowKey {
    key(&movement.store, &movement.item)
}

fn key(store: &StoreId, item: &ItemId) -> RowKey {
    RowKey { store: store.clone(), item: item.clone() }
}

fn attribution(request: &Request) -> Attribution {
    let (reason, reference) = match &request.command {
        Command::Adjust { reason, reference, .. } => (Some(reason), reference.as_ref()),
        Command::Count { reason, reference, .. }
        | Command::RecordSale { reason, reference, .. }
        | Command::Receive { reason, reference, .. }
        | Command::Transfer { reason, reference, .. } => (reason.as_ref(), reference.as_ref()),
        Command::Release { reason, .. }
        | Command::CancelTransfer { reason, .. }
        | Command::Order { action: OrderAction::Cancel { reason }, .. } => (reason.as_ref(), None),
        Command::CloseTransfer { reason, .. } => (Some(reason), None),
        _ => (None, None),
    };
    Attribution {
        actor: request.actor.clone(),
        reason: reason.cloned(),
        reference: reference.cloned(),
        code: None,
    }
}
