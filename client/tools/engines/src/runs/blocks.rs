//! The blocks with which an import keeps units off sale.

use holdfast_sdk::model::{Command, HoldId, Line, LotCause, Quantity, Reason};
use sha2::{Digest, Sha256};

use crate::output::row_name::RowId;

/// The reasons for promised and for unfit units. Later imports find the blocks by them, so they must not change.
pub const REASONS: [&str; 2] = ["reserved in an imported file", "unsellable in an imported file"];

/// Returns the position of a reason among the [`REASONS`].
pub fn kind(reason: Option<&str>) -> Option<usize> {
    REASONS.iter().position(|known| Some(*known) == reason)
}

/// Returns whether a reason is one with which the cluster blocks an expired or a recalled lot.
pub fn is_for_lot(reason: Option<&str>) -> bool {
    [LotCause::Expired, LotCause::Recalled].iter().any(|cause| Some(cause.reason()) == reason)
}

/// Builds the command that blocks `units`, unless there are none. It is safe to repeat.
pub fn block(hold: HoldId, (store, item): &RowId, units: u64, kind: usize) -> Option<Command> {
    let line = Line { store: store.clone(), item: item.clone(), qty: Quantity::new(units).ok()? };
    Some(Command::Block { hold, lines: vec![line], reason: reason(kind), reference: None })
}

/// Builds the command that releases a block. It repeats the reason, with which an undo blocks the units again.
pub fn release(hold: HoldId, kind: usize) -> Command {
    Command::Unblock { hold, lines: None, write_off: false, reason: Some(reason(kind)), reference: None }
}

/// The ID of the block with which an undo replaces a released one. It is derived, so that a repeated undo blocks once.
pub fn successor(released: &str) -> HoldId {
    let hash = Sha256::digest(format!("undo {released}"));
    let bytes = *hash.first_chunk().expect("a hash is longer than a UUID");
    HoldId::from_uuid(uuid::Builder::from_custom_bytes(bytes).into_uuid())
}

fn reason(kind: usize) -> Reason {
    Reason::new(REASONS[kind]).expect("the reasons are short and printable")
}
