//! Builds the batch commands of an import.

use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{
    Command, Fact, FactKind, ItemId, NEGATIVE_BALANCE, Occurred, Outcome, Quantity, Reason, ReceiptKind,
    Refusal, Reply, StoreId, UtcMillis,
};
use sha2::{Digest, Sha256};
use uuid::Uuid;

use super::row::{FileRow, RowState};
use super::run::RunLabel;
use crate::runs::OPENING_TIME;
use crate::runs::changes::recorded;

/// Builds the batch command that creates a row.
pub fn create(store: &StoreId, item: &ItemId, available: u64) -> BatchCommand {
    without_key(Command::CreateSku { store: store.clone(), item: item.clone(), opening: available })
}

/// Builds a count of `on_hand`. A negative one is a book entry, and needs model version 9. It needs no idempotency key: a repeated
/// count with the same time corrects nothing.
pub fn count(row: &FileRow, on_hand: i64, as_of: UtcMillis) -> BatchCommand {
    let as_of_seq = row.export_point().map(|point| point.seq);
    let kind = FactKind::Count { counted: on_hand.max(0).unsigned_abs(), as_of_seq };
    let count =
        Fact::new(row.store.clone(), row.item.clone(), kind, Occurred::At(row.time(as_of))).into_command();
    without_key(if on_hand < 0 {
        count.with_tagged(|it| (it.book_entry, it.deficit) = (true, on_hand.unsigned_abs()))
    } else {
        count
    })
}

/// Builds the commands that give a vacant row the file's quantity as its opening stock.
pub fn reopen(row: &FileRow, label: RunLabel) -> impl Iterator<Item = BatchCommand> {
    let counted = if label.has_version_9 { row.on_hand } else { row.on_hand.max(0) };
    std::iter::once(count(row, counted, OPENING_TIME)).chain(negative_balance(
        row,
        row.on_hand - counted,
        Occurred::Unstated,
    ))
}

/// Builds the sale that takes a row below 0 by `delta`, which no count can do below model version 9. A positive `delta`
/// takes back such a sale, and 0 needs no command.
pub fn negative_balance(row: &FileRow, delta: i64, occurred: Occurred) -> Option<BatchCommand> {
    let qty = Quantity::new(delta.unsigned_abs()).ok()?;
    let kind = if delta < 0 { FactKind::Sale(qty) } else { FactKind::Receipt(qty, ReceiptKind::Return) };
    let mut fact = Fact::new(row.store.clone(), row.item.clone(), kind, occurred);
    fact.reason = Reason::new(NEGATIVE_BALANCE).ok();
    Some(BatchCommand { command: fact.into_command(), idempotency_key: Some(Uuid::new_v4().to_string()) })
}

/// Builds the command for a new row's negative balance, if it has one. A sale's idempotency key is the same in every run, because a
/// killed import's last batch may be committed after the next run has found the row missing.
pub fn negative_opening(row: &FileRow, label: RunLabel) -> Option<BatchCommand> {
    if label.has_version_9 {
        return (row.on_hand < 0).then(|| count(row, row.on_hand, OPENING_TIME));
    }
    let mut sale = negative_balance(row, row.on_hand.min(0), Occurred::Unstated)?;
    let hash = Sha256::digest(format!("{}\n{}\n{}", row.store, row.item, row.on_hand));
    sale.idempotency_key = Some(format!("import-{hash:x}"));
    Some(sale)
}

/// Builds the commands that give a row in the state `from` the file's policy and retired flag. They are safe to repeat.
pub fn settings(row: &FileRow, from: RowState, label: RunLabel) -> impl Iterator<Item = BatchCommand> {
    let commands = from.settings.commands(row.over(from).settings, &row.store, &row.item);
    commands.into_iter().map(move |command| recorded(command, label.undoable()))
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
