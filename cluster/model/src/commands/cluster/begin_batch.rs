//! The marker at the start of an atomic batch. `crate::apply::transaction` applies the batch.

use crate::commands::prelude::*;

pub struct BeginBatch;

impl<'a> Handler<'a> for BeginBatch {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            batchable: false,
            allows_till_role: true,
            ..Properties::new(Role::Read, Target::Batch)
        }
    }

    /// Refuses a misplaced marker. One that starts a batch is consumed by `apply::transaction`, and never reaches this.
    fn apply(&self, _: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        Err(Refusal::BatchAborted)
    }
}
