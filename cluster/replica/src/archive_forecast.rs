//! Predicts what a change of settings makes `raft::retention` drop from the archive, so that a node can ask for consent first.

use holdfast_model::{Retention, Seq};

use crate::{Host, Replica};

impl<H: Host> Replica<H> {
    /// Counts the archived records that are dropped within `horizon_ms` if the longest window becomes `window_ms` and the
    /// ledger's limits become `retention`, and that the current window would keep. Records that this member cannot read count as
    /// dropped. Does blocking I/O, for two binary searches.
    #[must_use]
    pub fn archived_records_lost_by(&self, window_ms: u64, retention: Retention, horizon_ms: u64) -> u64 {
        let (state, now) = (&self.0.state, self.cluster_time());
        let (bounds, ledger_start, current_ms) = self.read(|inventory| {
            (
                inventory.archive_bounds(),
                inventory.ledger_start(),
                inventory.config().min_archive_retention_ms(),
            )
        });
        let by_size =
            (retention.ledger_bytes > 0).then(|| state.ledger.start_within(retention.ledger_bytes)).flatten();
        let ledger_start = ledger_start.max(by_size.unwrap_or(ledger_start));
        if window_ms >= current_ms || (ledger_start <= Seq(1) && retention.ledger_ms == 0) {
            return 0;
        }
        let is_dropped = |position: Seq, window_ms: u64| {
            let header = state.archive.header_at(position).ok()?;
            let age_ms = now.since(header.at).saturating_add(horizon_ms);
            let is_trimmed = header.ledger_seq < ledger_start || (1..age_ms).contains(&retention.ledger_ms);
            Some(is_trimmed && age_ms > window_ms)
        };
        let first_kept = |window_ms: u64, if_unreadable: bool| {
            let (mut low, mut high) = (bounds.start.0, bounds.last.next().0);
            while low < high {
                let middle = low.midpoint(high);
                if is_dropped(Seq(middle), window_ms).unwrap_or(if_unreadable) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            low
        };
        first_kept(window_ms, true).saturating_sub(first_kept(current_ms, false))
    }
}
