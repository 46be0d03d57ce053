//! Reads records whether they are in memory or in this member's archive. The node's read routes and its authorization call it.

use std::time::Duration;

use holdfast_model::{Fetched, History, OrderQuery, OrderView, Reference, ReferenceKey, Scan, Seq};
use openraft::AsyncRuntime;

use crate::host::disk::Disk as _;
use crate::host::{Host, Moment};
use crate::raft::LEADER_POLL;
use crate::replica::Replica;
use crate::storage::archive::Finder;
use crate::types::{ArchiveError, ArchiveStatus};

/// The most bytes of archived records that one read fetches. It matches what one log entry can bring back.
const MAX_FETCHED_BYTES: usize = 16 << 20;

/// The most orders with one reference that one step examines.
const ORDERS_PER_STEP: usize = 64;

impl<H: Host> Replica<H> {
    /// Like [`Self::read`], but `look` also finds archived records. It runs again after they have been fetched, so it must have no
    /// side effects.
    ///
    /// # Errors
    /// Fails if this member cannot tell within `timeout` whether an id is archived.
    pub async fn read_history<T>(
        &self,
        timeout: Duration,
        look: impl Fn(&History<'_>) -> T,
    ) -> Result<T, ArchiveError> {
        let start = Moment::<H>::now();
        let (mut fetched, mut fetched_bytes) = (Fetched::new(), 0);
        loop {
            let (missing, covered) = {
                let (result, missing, covered) = self.read(|inventory| {
                    let history = inventory.history(&fetched);
                    (look(&history), history.into_missing(), inventory.archive_bounds().covered)
                });
                if missing.is_empty() {
                    return Ok(result);
                }
                (missing, covered)
            };
            let state = self.0.state.clone();
            let fetch = move |finder: &mut Finder<'_>| {
                let (mut found, mut bytes) = (Fetched::new(), fetched_bytes);
                for &id in &missing {
                    if found.contains_key(&id) {
                        continue;
                    }
                    let record = finder.find(id)?;
                    if let Some(record) = &record {
                        // After a restart, the index can be ahead of the log's replay.
                        let last = state.archive_bounds().last;
                        if record.position() > last {
                            return Err(ArchiveError::CatchingUp {
                                indexed: last,
                                needed: record.position(),
                            });
                        }
                        if bytes > MAX_FETCHED_BYTES {
                            return Err(ArchiveError::TooLarge { limit_bytes: MAX_FETCHED_BYTES });
                        }
                        bytes += record.size_bytes();
                    }
                    found.insert(id, record);
                }
                Ok((found, bytes))
            };
            let (found, bytes) = self.search(covered, timeout.saturating_sub(start.elapsed()), fetch).await?;
            fetched.extend(found);
            fetched_bytes = bytes;
        }
    }

    /// Like [`holdfast_model::Inventory::scan_orders`] for the orders with `reference`, including archived ones.
    ///
    /// # Errors
    /// See [`Self::read_history`].
    pub async fn scan_orders_by_reference(
        &self,
        reference: &Reference,
        query: &OrderQuery<'_>,
        after: Option<u64>,
        limit: usize,
        timeout: Duration,
    ) -> Result<Scan<OrderView>, ArchiveError> {
        let (after, limit) = (after.unwrap_or(0), limit.clamp(1, ORDERS_PER_STEP));
        // Memory is read first. An order that leaves it afterwards has been seen, and one that left before is in the index.
        let (mut candidates, bounds) = self.read(|inventory| {
            (inventory.orders_with_reference(reference, after, limit), inventory.archive_bounds())
        });
        if bounds.start <= bounds.covered {
            let from = ReferenceKey::new(reference, after);
            candidates.extend(
                self.search(bounds.covered, timeout, move |finder| finder.orders(from, limit)).await?,
            );
        }
        let candidates: Vec<_> = candidates.into_iter().take(limit).collect();
        let mut query = *query;
        query.reference = Some(reference);
        let mut items = Vec::new();
        for &(cursor, order) in &candidates {
            let found = self.read_history(timeout, |history| history.order_at(cursor, order, &query)).await?;
            items.extend(found.map(|order| (cursor, order)));
        }
        let resume = candidates.last().filter(|_| candidates.len() == limit).map(|&(cursor, _)| cursor);
        Ok(Scan::new(items, resume))
    }

    /// Runs look-ups that must see the archive up to `covered`, and retries transient failures until `timeout`.
    async fn search<T: Send + 'static>(
        &self,
        covered: Seq,
        timeout: Duration,
        search: impl Fn(&mut Finder<'_>) -> Result<T, ArchiveError> + Clone + Send + 'static,
    ) -> Result<T, ArchiveError> {
        let start = Moment::<H>::now();
        loop {
            let (archive, search) = (self.0.state.archive.clone(), search.clone());
            match self.0.files.disk.run(move || search(&mut archive.finder(covered)?)).await {
                Err(error) if error.is_transient() && start.elapsed() + LEADER_POLL < timeout => {}
                done => return done,
            }
            H::Runtime::sleep(LEADER_POLL).await;
        }
    }

    /// Reports this member's copy of the archive.
    #[must_use]
    pub fn archive_status(&self) -> ArchiveStatus {
        self.0.state.archive.status(self.0.state.archive_bounds())
    }

    /// Gives up the archived records that no member has, so that their ids count as new. Returns their first and last position, or
    /// `None` if this member knows of no such records. Other members fetch the decision like any archive block.
    ///
    /// # Errors
    /// Fails if the archive cannot be written.
    pub async fn accept_archive_loss(&self) -> Result<Option<(Seq, Seq)>, ArchiveError> {
        let (archive, seq, now) = (self.0.state.archive.clone(), self.applied_seq(), self.cluster_time());
        let accepted = self.0.files.disk.run(move || archive.accept_loss(seq, now)).await?;
        if let Some((first, last)) = accepted {
            tracing::error!(
                first = first.0,
                last = last.0,
                "the loss of archived records was accepted: their ids can take effect again"
            );
        }
        Ok(accepted)
    }
}
