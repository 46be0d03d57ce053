//! Builds the batch commands of an import.

use holdfast_sdk::api::BatchCommand;
use holdfast_sdk::model::{
    Command, Fact, FactKind, ItemId, Occurred, Outcome, Refusal, Reply, StoreId, UtcMillis,
};

use super::lots::with_lots;
use super::row::{FileRow, RowState};
use super::run::RunLabel;
use crate::runs::OPENING_TIME;
use crate::runs::changes::recorded;

/// Builds the batch command that creates a row.
pub fn create(store: &StoreId, item: &ItemId, available: u64) -> BatchCommand {
    without_key(Command::CreateSku { store: store.clone(), item: item.clone(), opening: available })
}

/// Builds a count of `on_hand`, with the row's lots. A negative one is a book entry. It needs no idempotency key: a repeated count with the same time
/// corrects nothing.
pub fn count(row: &FileRow, on_hand: i64, as_of: UtcMillis) -> BatchCommand {
    let as_of_seq = row.export_point().map(|point| point.seq);
    let kind = FactKind::Count { counted: on_hand.max(0).unsigned_abs(), as_of_seq };
    let count =
        Fact::new(row.store.clone(), row.item.clone(), kind, Occurred::At(row.time(as_of))).into_command();
    without_key(if on_hand < 0 {
        count.with_tagged(|it| (it.book_entry, it.deficit) = (true, on_hand.unsigned_abs()))
    } else {
        with_lots(count, row.lots())
    })
}

/// Builds the count that makes the file's quantity a row's opening stock.
pub fn opening(row: &FileRow) -> BatchCommand {
    count(row, row.on_hand, OPENING_TIME)
}

/// Builds the commands that give a row in the state `from` the file's policy and retired flag. They are safe to repeat.
pub fn settings(row: &FileRow, from: RowState, label: RunLabel) -> impl Iterator<Item = BatchCommand> {
    let commands = from.settings.commands(row.over(from).settings, &row.store, &row.item);
    commands.into_iter().map(move |command| recorded(command, Some(label.id)))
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
