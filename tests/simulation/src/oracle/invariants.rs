//! Checks the model's invariants, from `holdfast_oracles::invariants`, after every entry.

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_model::{Applied, Entry, Inventory};
use holdfast_oracles::invariants::Witness;

use crate::scheduler::process::panic_message;

/// Turns the first panic of the invariant checker into an error, and skips all later entries.
#[derive(Default)]
pub struct Invariants {
    witness: Witness,
    is_over: bool,
}

impl Invariants {
    /// Checks the state after the next entry.
    pub fn check(&mut self, inventory: &Inventory, entry: &Entry, applied: &Applied) -> Result<(), String> {
        if self.is_over {
            return Ok(());
        }
        let look = AssertUnwindSafe(|| self.witness.look(inventory, entry, applied));
        catch_unwind(look).map_err(|panic| {
            self.is_over = true;
            panic_message(panic.as_ref())
        })
    }
}
