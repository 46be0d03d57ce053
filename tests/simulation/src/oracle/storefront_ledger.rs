//! Checks the ledger invariants for seeds that run the simulated shop. It rebuilds every row's balances (including committed,
//! blocked and incoming stock) and every order's status from the ledger, and compares them with the state. The model's own replay and
//! audit must agree.

use std::collections::BTreeMap;

use holdfast_model::{
    Applied, Cause, History, HoldId, HoldKind, Inventory, Movement, MovementKind, OrderId, OrderStatus,
    Record, Replay, RowKey, Seq, TransferId,
};

/// The state rebuilt from the ledger so far.
#[derive(Default)]
pub struct StorefrontLedger {
    rows: BTreeMap<RowKey, Balances>,
    kinds: BTreeMap<(HoldId, RowKey), HoldKind>,
    in_transit: BTreeMap<TransferId, (RowKey, u64)>,
    orders: BTreeMap<OrderId, OrderStatus>,
    replay: Replay,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Balances {
    available: i64,
    reserved: i64,
    committed: i64,
    blocked: i64,
    last_seq: Seq,
}

impl Balances {
    fn stated(available: i64, reserved_committed_blocked: [u64; 3], last_seq: Seq) -> Self {
        let [reserved, committed, blocked] = reserved_committed_blocked.map(u64::cast_signed);
        Self { available, reserved, committed, blocked, last_seq }
    }
}

impl StorefrontLedger {
    /// Checks the records of the next entry, and the state after it.
    pub fn check(&mut self, history: &History<'_>, applied: &Applied) -> Result<(), String> {
        let inventory: &Inventory = history;
        for record in &applied.records {
            self.replay
                .apply(record)
                .map_err(|violation| format!("{record:?} does not replay: {violation:?}"))?;
            match record {
                Record::Movement(movement) => self.take(movement)?,
                Record::Order(event) => {
                    self.orders.insert(event.order, event.status);
                }
            }
        }
        for (key, balances) in &self.rows {
            let row = inventory.row(&key.store, &key.item).ok_or_else(|| format!("{key:?} is missing"))?;
            let parts = [row.reserved, row.detail.committed, row.detail.blocked];
            let incoming: u64 =
                self.in_transit.values().filter(|(to, _)| to == key).map(|(_, qty)| qty).sum();
            if (Balances::stated(row.available, parts, row.last_seq), row.detail.incoming)
                != (*balances, incoming)
            {
                return Err(format!("the ledger gives {balances:?} and {incoming} incoming for {row:?}"));
            }
        }
        for (&id, &status) in &self.orders {
            let order = history.order(id);
            if order.as_ref().map(|order| order.status) != Some(status) {
                return Err(format!("the last event of {id} says {status:?}, and the state has {order:?}"));
            }
        }
        // Stop tracking archived orders, because they cannot change without writing another order event.
        self.orders.retain(|&id, _| inventory.order(id).is_some());
        if self.replay.stock_digest() != inventory.digest().stock {
            return Err("the model's replay gives another digest of the stock".to_owned());
        }
        let violations = inventory.freeze().audit_with(&self.replay).violations;
        if violations.is_empty() { Ok(()) } else { Err(format!("the model's own audit: {violations:?}")) }
    }

    fn take(&mut self, movement: &Movement) -> Result<(), String> {
        let key = RowKey { store: movement.store.clone(), item: movement.item.clone() };
        let detail = movement.detail.as_deref().cloned().unwrap_or_default();
        if let Some(incoming) = detail.incoming {
            self.in_transit
                .insert(incoming.transfer, (RowKey { store: incoming.to, ..key.clone() }, incoming.qty));
        }
        let (row, qty) = (self.rows.entry(key.clone()).or_default(), movement.qty);
        let (available, reserved) = effect(movement);
        row.available += available;
        row.reserved += reserved;
        if let Cause::Hold { hold, .. } = movement.cause {
            let kind = self.kinds.entry((hold, key)).or_default();
            match (movement.kind, *kind) {
                (MovementKind::Committed, _) => {
                    (*kind, row.committed) = (HoldKind::Committed, row.committed + qty);
                }
                (MovementKind::Blocked, _) => (*kind, row.blocked) = (HoldKind::Block, row.blocked + qty),
                // A revoked payment releases its order's committed units, and reserves them again.
                (MovementKind::Reserved, _) => *kind = HoldKind::Reservation,
                (_, HoldKind::Committed) => row.committed += reserved,
                (_, HoldKind::Block) => row.blocked += reserved,
                _ => {}
            }
        }
        let previous = std::mem::replace(&mut row.last_seq, movement.seq);
        let parts = [movement.reserved, detail.committed, detail.blocked];
        if previous == movement.prev_seq && *row == Balances::stated(movement.available, parts, movement.seq)
        {
            return Ok(());
        }
        Err(format!("the ledger gives {row:?} after record {previous} for {movement:?}"))
    }
}

/// The change that a movement makes to its row's available and reserved quantities.
fn effect(movement: &Movement) -> (i64, i64) {
    use MovementKind as Kind;
    let qty = movement.qty;
    match movement.kind {
        Kind::Created | Kind::Received | Kind::Adjusted | Kind::Counted | Kind::TransferIn => (qty, 0),
        Kind::Sold | Kind::TransferOut => (-qty, 0),
        Kind::Reserved | Kind::Blocked => (-qty, qty),
        Kind::Released | Kind::Expired => (qty, -qty),
        Kind::Confirmed | Kind::WrittenOff => (0, -qty),
        Kind::Reversed if movement.reversal().is_some_and(|it| it.reopened.is_some()) => (0, qty),
        Kind::Reversed => (qty, 0),
        Kind::Committed
        | Kind::Expected
        | Kind::Extended
        | Kind::Shortfall
        | Kind::Policy
        | Kind::Retired
        | Kind::Reactivated => (0, 0),
    }
}
