//! Lists the rows that a command refers to, and the quantities that it requests.
//!
//! A stored refusal identifies a row by its position in this list, so the order is part of the storage format.

use std::collections::BTreeSet;

use crate::inventory::dedup::state_reader::StateReader;
use crate::{Command, Line, OrderAction, RowKey};

/// The rows that a command names, or that what it names is about, in an order that a repeat of it has too.
pub fn rows_named(command: &Command, state: &impl StateReader) -> Vec<RowKey> {
    match command {
        Command::CreateSku { store, item, .. }
        | Command::Adjust { store, item, .. }
        | Command::Count { store, item, .. }
        | Command::RecordSale { store, item, .. }
        | Command::Receive { store, item, .. }
        | Command::SetPolicy { store, item, .. }
        | Command::RetireSku { store, item, .. }
        | Command::ReactivateSku { store, item } => {
            vec![RowKey { store: store.clone(), item: item.clone() }]
        }
        Command::Fact(fact) => vec![RowKey { store: fact.store.clone(), item: fact.item.clone() }],
        Command::Reserve { lines, .. }
        | Command::Confirm { lines: Some(lines), .. }
        | Command::Release { lines: Some(lines), .. }
        | Command::Order {
            action: OrderAction::Place { lines, .. } | OrderAction::ReplaceLines { lines, .. },
            ..
        } => distinct(lines),
        Command::Confirm { hold, .. } | Command::Release { hold, .. } => state.rows_of_hold(*hold),
        Command::Transfer { item, from, to, .. } => {
            [from, to].map(|store| RowKey { store: store.clone(), item: item.clone() }).to_vec()
        }
        Command::ReceiveTransfer { transfer, .. }
        | Command::CloseTransfer { transfer, .. }
        | Command::CancelTransfer { transfer, .. } => state.rows_of_transfer(*transfer),
        Command::Order {
            action: OrderAction::Pay { .. } | OrderAction::Cancel { .. } | OrderAction::Refund { .. },
            ..
        }
        | Command::Subscription { .. }
        | Command::DeadLetter { .. }
        | Command::Tick
        | Command::Extend { .. }
        | Command::Configure { .. }
        | Command::TrimLedger { .. }
        | Command::RaiseModelVersion { .. }
        | Command::ApiKey { .. } => Vec::new(),
    }
}

/// The rows of lines, each once, whatever their sums are.
fn distinct(lines: &[Line]) -> Vec<RowKey> {
    let mut seen = BTreeSet::new();
    let key_of = |line: &Line| RowKey { store: line.store.clone(), item: line.item.clone() };
    lines.iter().filter(|line| seen.insert((line.store.as_str(), line.item.as_str()))).map(key_of).collect()
}

/// How many of `row` the command asked for; 0 when it does not say.
pub fn requested(command: &Command, row: &RowKey) -> u64 {
    match command {
        Command::Reserve { lines, .. }
        | Command::Confirm { lines: Some(lines), .. }
        | Command::Release { lines: Some(lines), .. }
        | Command::Order {
            action: OrderAction::Place { lines, .. } | OrderAction::ReplaceLines { lines, .. },
            ..
        } => lines
            .iter()
            .filter(|line| line.store == row.store && line.item == row.item)
            .fold(0, |sum, line| sum.saturating_add(line.qty.get())),
        Command::Transfer { qty, .. } => qty.get(),
        _ => 0,
    }
}
