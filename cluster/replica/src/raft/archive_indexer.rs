//! A background task that keeps the archive's index up with its blocks. It runs on every member, so that each can serve reads of
//! archived records and take over as leader.

use std::sync::Arc;
use std::time::Duration;

use openraft::AsyncRuntime;

use super::RaftNode;
use crate::host::Host;
use crate::host::disk::Disk as _;

/// The pause between two steps while records are being archived. It batches the index's writes, and they stay in the archive tail
/// meanwhile.
const BATCH_INTERVAL: Duration = Duration::from_millis(25);

/// The pause while there is nothing to index, or after a failure.
const IDLE_INTERVAL: Duration = Duration::from_millis(200);

/// Indexes archived records until the member stops.
pub async fn run<H: Host>(node: Arc<RaftNode<H>>) {
    let mut reported = None;
    while node.stop.reason().is_none() {
        let (archive, last) = (node.state.archive.clone(), node.state.archive_bounds().last);
        let step =
            if last.0 == 0 { Ok(false) } else { node.files.disk.run(move || archive.index_more(last)).await };
        match step {
            Ok(true) if node.state.archive.indexed() < last => {}
            Ok(true) => H::Runtime::sleep(BATCH_INTERVAL).await,
            Ok(false) => H::Runtime::sleep(IDLE_INTERVAL).await,
            Err(error) => {
                if reported.as_ref() != Some(&error) {
                    tracing::warn!(%error, "cannot index the archive; retrying");
                    reported = Some(error);
                }
                H::Runtime::sleep(IDLE_INTERVAL).await;
            }
        }
    }
}
