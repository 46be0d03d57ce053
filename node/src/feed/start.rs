//! Validates a subscriber's cursor against this node's ledger. The `/feed` handler calls it before it starts a stream.

use std::time::Duration;

use holdfast_api::{Cursor, Epoch, ErrorCode, Problem};
use holdfast_model::{Inventory, Seq};
use holdfast_replica::Host;

use super::hub::Feed;
use crate::errors::of_read_error;

impl<H: Host> Feed<H> {
    /// Returns the sequence number to resume after: the cursor's, or the latest if there is no cursor. Waits up to `patience`
    /// for this node to catch up, because the cursor may come from a node that is further ahead.
    ///
    /// # Errors
    /// Fails if the cursor is from another epoch, ahead of the last committed record or before the start of the ledger, or if
    /// this node has no contact with a quorum.
    pub async fn start(
        &self,
        cursor: Option<Cursor>,
        epoch: &Epoch,
        patience: Duration,
    ) -> Result<Seq, Problem> {
        let replica = self.replica();
        let told = cursor.as_ref().and_then(|cursor| cursor.epoch.as_ref());
        if let Some(other) = told.filter(|other| *other != epoch) {
            let detail = format!(
                "the cursor is from epoch {other}, but this cluster is in epoch {epoch}: start from a snapshot"
            );
            return Err(Problem::new(ErrorCode::CursorOtherEpoch, detail).with("epoch", epoch.as_str()));
        }
        self.check_quorum().await?;
        let wanted = cursor.map(|cursor| Seq(cursor.seq));
        if wanted.is_none_or(|wanted| wanted > replica.applied_seq()) {
            replica.read_barrier(patience).await.map_err(|error| of_read_error(&error))?;
        }
        let last = replica.applied_seq();
        let after = wanted.unwrap_or(last);
        if after > last {
            let detail = format!("the last sequence is {last}");
            return Err(Problem::new(ErrorCode::CursorAhead, detail).with("lastSeq", last.0));
        }
        let oldest = replica.read(Inventory::ledger_start);
        if after.next() < oldest {
            let detail = format!("the ledger starts at {oldest}: start from a snapshot");
            return Err(Problem::new(ErrorCode::CursorCompacted, detail).with("oldestSeq", oldest.0));
        }
        Ok(after)
    }
}
