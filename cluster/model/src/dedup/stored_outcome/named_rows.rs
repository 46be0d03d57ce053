//! Lists the rows that a command refers to, and the quantities that it requests.
//!
//! A stored refusal identifies a row by its position in this list, so the order is part of the storage format.

use std::borrow::Cow;
use std::collections::BTreeSet;

use crate::dedup::StateReader;
use crate::{Command, Line, OrderAction, RowKey, SourcedLine, Target};

/// The command and its rows with merged items' aliases replaced, as the rules saw them. Every row keeps its position in the list, even if a
/// merge has made two of them equal.
pub fn as_performed<'a>(command: &'a Command, state: &impl StateReader) -> (Cow<'a, Command>, Vec<RowKey>) {
    let rows = rows_named(command.plain(), state);
    match state.without_aliases(command) {
        Some(renamed) => (Cow::Owned(renamed), rows.into_iter().map(|row| state.current_row(row)).collect()),
        None => (Cow::Borrowed(command), rows),
    }
}

/// The rows that a command refers to, directly or through its hold or transfer. A retry gets them in the same order.
pub fn rows_named(command: &Command, state: &impl StateReader) -> Vec<RowKey> {
    // A return to another store names the order's rows, and then the rows on which the goods arrive.
    if let Command::Order { action: OrderAction::Return(request), .. } = command
        && let Some(to) = &request.to
    {
        let arriving = request.lines.iter().map(|line| Line { store: to.clone(), ..line.clone() });
        return distinct(&request.lines.iter().cloned().chain(arriving).collect::<Vec<_>>());
    }
    let properties = command.properties();
    if let Some(lines) = properties.lines {
        return distinct(lines);
    }
    if !command.sourced_lines().is_empty() {
        return distinct(&fixed_lines(command));
    }
    match properties.target {
        Target::Row(store, item) => vec![RowKey { store: store.clone(), item: item.clone() }],
        Target::Hold(hold) => state.rows_of_hold(hold),
        Target::NewTransfer { item, from, to, .. } => {
            [from, to].map(|store| RowKey { store: store.clone(), item: item.clone() }).to_vec()
        }
        Target::Transfer(transfer) => state.rows_of_transfer(transfer),
        Target::NewHold(_)
        | Target::Order(_)
        | Target::Store(_)
        | Target::Subscription(_)
        | Target::Stocktake(_)
        | Target::ApiKey(_)
        | Target::Cluster
        | Target::Movement(_)
        | Target::Batch => Vec::new(),
    }
}

/// The command's sourced lines that name a store, leaving out those that name a group of stores.
fn fixed_lines(command: &Command) -> Vec<Line> {
    command.sourced_lines().iter().filter_map(SourcedLine::fixed).collect()
}

/// The distinct rows of `lines`, in order of first appearance. Unlike merging, it cannot fail on a sum that is too large.
fn distinct(lines: &[Line]) -> Vec<RowKey> {
    let mut seen = BTreeSet::new();
    let key_of = |line: &Line| RowKey { store: line.store.clone(), item: line.item.clone() };
    lines.iter().filter(|line| seen.insert((line.store.as_str(), line.item.as_str()))).map(key_of).collect()
}

/// The quantity that the command requests of `row`, or 0 if it states none.
pub fn requested(command: &Command, row: &RowKey) -> u64 {
    if let Command::Transfer { qty, .. } | Command::Ship { qty, .. } = command {
        return qty.get();
    }
    let fixed = fixed_lines(command);
    let lines = command.properties().lines.unwrap_or(&fixed).iter();
    lines
        .filter(|line| line.store == row.store && line.item == row.item)
        .fold(0, |sum, line| sum.saturating_add(line.qty.get()))
}
