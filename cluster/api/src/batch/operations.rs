//! The table of a JSON batch's operations: the write routes that have an `op`, and the commands that have no route.

use std::sync::LazyLock;

use holdfast_model::{Command, StoreId};
use serde::de::DeserializeOwned;

use crate::stores::{NewNotice, ReportedEvent};
use crate::wire::operation::{InvalidCommand, Members};
use crate::wire::write::Schema;
use crate::writes::{self, Body, PathIds, Visitor, Write};

type Parser = dyn Fn(&mut Members<'_>) -> Result<Command, InvalidCommand> + Send + Sync;

/// One `op` of a JSON batch.
pub struct Operation {
    pub op: &'static str,
    parse: Box<Parser>,
    /// The members that are path parameters outside a batch.
    #[cfg(feature = "openapi")]
    pub ids: fn(&mut schemars::SchemaGenerator) -> crate::wire::path_ids::Schemas,
    #[cfg(feature = "openapi")]
    pub body: fn(&mut schemars::SchemaGenerator) -> schemars::Schema,
}

impl Operation {
    fn new<I: PathIds, B: DeserializeOwned + Schema + 'static>(
        op: &'static str,
        command: fn(B, I) -> Result<Command, String>,
    ) -> Self {
        Self {
            op,
            parse: Box::new(move |members| {
                let ids = I::take(members)?;
                Ok(command(members.rest()?, ids)?)
            }),
            #[cfg(feature = "openapi")]
            ids: I::schemas,
            #[cfg(feature = "openapi")]
            body: B::json_schema,
        }
    }
}

impl Visitor for Vec<Operation> {
    fn visit<I: PathIds, B: Body, R>(&mut self, write: &'static Write<I, B, R>) {
        self.extend(write.route.batch_op.map(|op| Operation::new(op, write.command)));
    }
}

pub static OPERATIONS: LazyLock<Vec<Operation>> = LazyLock::new(|| {
    let mut operations = Vec::new();
    writes::all(&mut operations);
    operations.extend([
        Operation::new("storeEvent", |body: ReportedEvent, store: StoreId| body.into_command(&store)),
        Operation::new("notice", |body: NewNotice, store: StoreId| Ok(body.into_command(store))),
    ]);
    operations
});

/// Parses the remaining members of a JSON command as the operation `op`.
pub fn parse(op: &str, members: &mut Members<'_>) -> Result<Command, InvalidCommand> {
    let operation = OPERATIONS.iter().find(|operation| operation.op == op);
    (operation.ok_or_else(|| format!("there is no op {op:?}"))?.parse)(members)
}
