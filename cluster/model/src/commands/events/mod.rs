//! What stores report: sales, receipts, counts and other events, and the voids and reversals that take them back.

pub mod fact;
pub mod matching;
mod reports;
pub mod reverse;
pub mod store_event;
mod substitution;
pub mod voids;

use crate::commands::prelude::*;
use crate::{FactKind, ReceiptKind};

/// The properties of a command that reports a fact of this `kind`, whether it names an item or a code.
const fn fact_properties(target: Target<'_>, kind: FactKind) -> Properties<'_> {
    Properties {
        allows_till_role: matches!(kind, FactKind::Sale(_) | FactKind::Receipt(_, ReceiptKind::Return)),
        allows_floor_role: !matches!(kind, FactKind::Sale(_)),
        corrected_rows: matches!(kind, FactKind::Count { .. }) as usize,
        sequel: Sequel::Reconciled,
        ..Properties::new(Role::Stock, target)
    }
}
