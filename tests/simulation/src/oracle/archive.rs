//! Checks that the archive loses nothing. A linearizable read must find every acknowledged record. At the end of a run, all members
//! must have identical archive blocks, which contain every record that was evicted and not trimmed.

use bytes::Bytes;
use holdfast_model::{Digest, History, HoldView, OrderView, Seq, TransferView};
use holdfast_replica::NodeId;
use holdfast_replica::storage::archive::block;

use super::committed::Committed;
use super::one_effect::RecordId;

/// An in-flight linearizable read of a hold, order or transfer.
pub struct RecordRead {
    /// A record whose creation was acknowledged before the read began.
    pub id: RecordId,
    /// The digest of the committed state when the read began.
    pub(super) digest: Digest,
}

/// The result of a read.
#[derive(Debug, PartialEq, Eq)]
pub enum RecordView {
    Hold(Box<HoldView>),
    Order(Box<OrderView>),
    Transfer(Box<TransferView>),
}

impl RecordView {
    pub fn of(history: &History<'_>, id: RecordId) -> Option<Self> {
        match id {
            RecordId::Hold(hold) => history.hold(hold).map(|view| Self::Hold(view.into())),
            RecordId::Order(order) => history.order(order).map(|view| Self::Order(view.into())),
            RecordId::Transfer(transfer) => {
                history.transfer(transfer).map(|view| Self::Transfer(view.into()))
            }
        }
    }
}

/// Checks a read that returned `view` from a state with `digest`. The exact value is checked only if the state did not change during
/// the read.
pub fn read(
    committed: &Committed,
    read: &RecordRead,
    digest: Digest,
    view: Option<&RecordView>,
) -> Result<(), String> {
    let (id, inventory) = (read.id, &committed.inventory);
    if view.is_none() && inventory.archive_bounds().start == Seq(1) {
        return Err(format!("a linearizable read did not find {id:?}, which was acknowledged"));
    }
    if digest == read.digest && digest == inventory.digest() {
        let expected = RecordView::of(&committed.history(), id);
        if view != expected.as_ref() {
            return Err(format!("a read of {id:?} saw {view:?} instead of {expected:?}"));
        }
    }
    Ok(())
}

/// Checks every member's retained archive blocks, after all faults have been healed.
pub fn at_end(committed: &Committed, members: &[(NodeId, Vec<Bytes>)]) -> Result<(), String> {
    let Some(((first, blocks), others)) = members.split_first() else { return Ok(()) };
    if let Some((other, _)) = others.iter().find(|(_, theirs)| theirs != blocks) {
        return Err(format!("the archives of members {first} and {other} differ"));
    }
    let mut stored = Vec::new();
    for bytes in blocks {
        stored.extend(block::decode(bytes).map_err(|error| error.to_string())?.1);
    }
    let bounds = committed.inventory.archive_bounds();
    let expected = committed.archived.iter().filter(|record| record.position() >= bounds.start);
    if stored.iter().filter(|record| record.position() >= bounds.start).eq(expected) {
        return Ok(());
    }
    Err(format!("the {} records in every member's archive are not those of {bounds:?}", stored.len()))
}
