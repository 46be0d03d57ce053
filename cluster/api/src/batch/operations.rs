//! Joins the resources' tables of batch operations.

use holdfast_model::{Command, LetterAction, OrderAction, SubscriptionAction};

use crate::wire::operation::{InvalidCommand, Members, Operation};
use crate::{catalog, holds, ledger, orders, registry, stock, stores, transfers};

const TABLES: [&[Operation]; 8] = [
    holds::routes::OPERATIONS,
    stock::routes::OPERATIONS,
    orders::routes::OPERATIONS,
    transfers::routes::OPERATIONS,
    ledger::routes::OPERATIONS,
    registry::routes::OPERATIONS,
    catalog::routes::OPERATIONS,
    stores::routes::OPERATIONS,
];

// The match has no wildcard, so a new command does not compile until it has an operation or is listed here.
#[allow(unreachable_patterns, reason = "a pattern cannot tell one boxed `Action` from another")]
const _: fn(&Command) = |command| match command {
    stock::routes::stock_commands!() => {}
    holds::routes::hold_commands!() => {}
    transfers::routes::transfer_commands!() => {}
    ledger::routes::ledger_commands!() => {}
    orders::routes::order_commands!() => {}
    registry::routes::registry_commands!() => {}
    catalog::routes::catalog_commands!() => {}
    stores::routes::store_commands!() => {}
    // `Fact` is another form of `count`, `sale` and `receive`, and `Qualified` of the command that it wraps. The others are
    // not batchable.
    Command::Fact(_)
    | Command::Qualified(_)
    | Command::Tick
    | Command::Configure { .. }
    | Command::TrimLedger { .. }
    | Command::RaiseModelVersion { .. }
    | Command::ApiKey { .. }
    | Command::Enrolment { .. }
    | Command::Stocktake { .. }
    | Command::Atomic { .. }
    | Command::ArchiveLookup(_)
    | Command::TrimArchive { .. } => {}
};

/// Parses the remaining members of a JSON command as the operation `op`.
pub fn parse(op: &str, members: &mut Members<'_>) -> Result<Command, InvalidCommand> {
    let operation = TABLES.into_iter().flatten().find(|operation| operation.op == op);
    (operation.ok_or_else(|| format!("there is no op {op:?}"))?.parse)(members)
}

#[cfg(feature = "openapi")]
pub fn operation_schemas(
    generator: &mut schemars::SchemaGenerator,
) -> Vec<crate::wire::operation::OperationSchema> {
    TABLES.into_iter().flatten().map(|operation| (operation.schema)(generator)).collect()
}
