//! Builds the batch commands of an import.

use holdfast_sdk::api::{BatchCommand, RowPolicy};
use holdfast_sdk::model::{
    Command, Fact, FactKind, ItemId, Occurred, Outcome, Quantity, Reason, ReceiptKind, Refusal, Reply,
    StoreId, UtcMillis,
};
use sha2::{Digest, Sha256};
use uuid::Uuid;

use super::table::{FileRow, RowState};
use crate::runs::{self, NEGATIVE_BALANCE};

/// Builds the batch command that creates a row.
pub fn create(store: &StoreId, item: &ItemId, available: u64) -> BatchCommand {
    without_key(Command::CreateSku { store: store.clone(), item: item.clone(), opening: available })
}

/// Builds a count of the row's quantity, or of 0 if that is negative. It needs no idempotency key: a repeated count with the same
/// time corrects nothing.
pub fn count(row: &FileRow, as_of: UtcMillis) -> BatchCommand {
    let kind = FactKind::Count { counted: row.on_hand.max(0).unsigned_abs(), as_of_seq: None };
    without_key(Fact::new(row.store.clone(), row.item.clone(), kind, Occurred::At(as_of)).into_command())
}

/// Builds the commands that give a vacant row the file's quantity as its opening stock.
pub fn reopen(row: &FileRow) -> impl Iterator<Item = BatchCommand> {
    let count = runs::opening_count(&row.store, &row.item, row.on_hand.max(0).unsigned_abs());
    let sale = negative_balance(row, row.on_hand.min(0), Occurred::Unstated);
    std::iter::once(without_key(count.into_command())).chain(sale)
}

/// Builds the sale that takes a row below 0 by `delta`, which no opening stock, count or adjustment can do. A positive `delta`
/// takes back such a sale, and 0 needs no command.
pub fn negative_balance(row: &FileRow, delta: i64, occurred: Occurred) -> Option<BatchCommand> {
    let qty = Quantity::new(delta.unsigned_abs()).ok()?;
    let kind = if delta < 0 { FactKind::Sale(qty) } else { FactKind::Receipt(qty, ReceiptKind::Return) };
    let mut fact = Fact::new(row.store.clone(), row.item.clone(), kind, occurred);
    fact.reason = Reason::new(NEGATIVE_BALANCE).ok();
    Some(BatchCommand { command: fact.into_command(), idempotency_key: Some(Uuid::new_v4().to_string()) })
}

/// Builds the sale for a new row's negative balance, if it has one. Its idempotency key is the same in every run, because a killed
/// import's last batch may be committed after the next run has found the row missing.
pub fn negative_opening(row: &FileRow) -> Option<BatchCommand> {
    let mut sale = negative_balance(row, row.on_hand.min(0), Occurred::Unstated)?;
    let hash = Sha256::digest(format!("{}\n{}\n{}", row.store, row.item, row.on_hand));
    sale.idempotency_key = Some(format!("import-{hash:x}"));
    Some(sale)
}

/// Builds the commands that give a row in the state `from` the file's policy and retired flag. They are safe to repeat.
pub fn settings(row: &FileRow, from: RowState) -> Vec<BatchCommand> {
    let to = row.over(from);
    let mut commands = Vec::new();
    let safety_stock = (to.safety_stock != from.safety_stock).then_some(to.safety_stock);
    let backorder_limit = (to.backorder_limit != from.backorder_limit).then_some(to.backorder_limit);
    let low_stock_at = (to.low_stock_at != from.low_stock_at).then_some(to.low_stock_at);
    if safety_stock.is_some() || backorder_limit.is_some() || low_stock_at.is_some() {
        let mut policy = RowPolicy::new();
        (policy.safety_stock, policy.backorder_limit, policy.low_stock_at) =
            (safety_stock, backorder_limit, low_stock_at);
        commands.push(without_key(policy.into_command(row.store.clone(), row.item.clone())));
    }
    if to.retired != from.retired {
        let (store, item) = (row.store.clone(), row.item.clone());
        commands.push(without_key(if to.retired {
            Command::RetireSku { store, item, remove: false }
        } else {
            Command::ReactivateSku { store, item }
        }));
    }
    commands
}

/// Returns a row's state after the commands that got these replies, or the first refusal among them. `state` is its state before.
pub fn state_after(mut state: RowState, replies: &[Reply]) -> Result<RowState, &Refusal> {
    for reply in replies {
        if let Outcome::Row(view) = reply.result.as_ref()? {
            state = RowState::from(view);
        }
    }
    Ok(state)
}

fn without_key(command: Command) -> BatchCommand {
    BatchCommand { command, idempotency_key: None }
}
