//! Decides which queued requests the leader may put into its next log entry.
//!
//! Every member applies a committed entry, and again on each replay, so a request that is too costly must be stopped before it is
//! proposed. Admission only reads the state, so its rules can change without a new model version.

mod consequences;
pub mod expansion;
pub mod footprint;
mod scarcity;
pub mod work;

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::sync::Arc;

pub use footprint::Footprint;

use self::work::COLD_PAIR;
use crate::commands::RESERVATION;
use crate::state::Body;
use crate::{ArchiveId, ArchiveLookup, ArchivedRecord, ClusterTime, Command, Inventory, Refusal, Request};

/// The most work in one log entry, in reservations of one line. It is four times the largest batch of those, which leaves a margin
/// for errors of the estimate. [`Refusal::TooManyLines`] has this limit if the cause is work rather than the size of a hold.
pub const MAX_ENTRY_WORK: u64 = 40_000;

pub const BUDGET: u64 = MAX_ENTRY_WORK * RESERVATION;

/// What the leader does with the first of a caller's requests. It offers the others again for a later entry.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verdict {
    /// This many requests go into the entry. With 0, they must wait until the entries before them have been applied.
    Admit(usize),
    /// These requests are refused without being proposed.
    Refuse(Vec<Refusal>),
}

/// The admission of requests to one log entry.
pub struct Admission<'a> {
    inventory: &'a Inventory,
    found: BTreeMap<ArchiveId, &'a ArchivedRecord>,
    in_flight: &'a [Arc<Footprint>],
    footprint: Footprint,
    /// The number of stores in the latest scope that a request has listed.
    scope_stores: u64,
    /// The rows that sourcing examines for the current command or atomic batch.
    pairs: u64,
    /// The work that sourcing saves on it by skipping stores without supply. Refusals ignore this, so that they do not depend on stock.
    saved: u64,
    /// The latest time that the entry can have, and the lines of the holds that are overdue by then.
    stamped_by: ClusterTime,
    due_lines: OnceCell<Option<usize>>,
    /// The work of the admitted requests, in the unit of [`RESERVATION`].
    work: u64,
}

impl<'a> Admission<'a> {
    /// Starts an entry. `in_flight` must cover every proposed entry that `inventory` does not include yet.
    #[must_use]
    pub fn new(
        inventory: &'a Inventory,
        lookup: Option<&'a ArchiveLookup>,
        in_flight: &'a [Arc<Footprint>],
    ) -> Self {
        let records = lookup.into_iter().flat_map(|lookup| &lookup.found);
        let found = records.flat_map(|record| record.ids().map(move |id| (id, record))).collect();
        Self {
            inventory,
            found,
            in_flight,
            footprint: Footprint::default(),
            scope_stores: 0,
            pairs: 0,
            saved: 0,
            stamped_by: inventory.now(),
            due_lines: OnceCell::new(),
            work: 0,
        }
    }

    /// Sets the latest timestamp that the entry can get, which decides the holds that may expire first. The default is the state's time.
    #[must_use]
    pub fn stamped_by(self, time: ClusterTime) -> Self {
        Self { stamped_by: time.max(self.stamped_by), ..self }
    }

    /// Decides how many of one caller's requests fit into the entry, without splitting an atomic batch. Unless all of them are admitted,
    /// the leader must add nothing more to the entry.
    ///
    /// Estimates assume the worst of requests that are not applied yet. That may delay a request but must not refuse it, so a request is
    /// refused only when nothing precedes it in this entry or is in flight.
    pub fn admit(&mut self, requests: &[Request]) -> Verdict {
        let (mut position, mut refusals) = (0, Vec::new());
        while let Some(unit) = first_atomic_unit(&requests[position..]) {
            let is_first = self.work == 0;
            match self.judge(unit) {
                Ok(work) if refusals.is_empty() && (is_first || self.work + work <= BUDGET) => {
                    self.work += work;
                }
                Err((offender, refusal)) if is_first && self.in_flight.is_empty() => {
                    refusals.resize(position + unit.len(), Refusal::BatchAborted);
                    refusals[position + offender] = refusal;
                    self.footprint = Footprint::default();
                }
                Ok(_) | Err(_) => break,
            }
            position += unit.len();
        }
        if refusals.is_empty() { Verdict::Admit(position) } else { Verdict::Refuse(refusals) }
    }

    /// The estimated work of the admitted requests, in reservations of one line.
    #[must_use]
    pub const fn work(&self) -> u64 {
        self.work / RESERVATION
    }

    /// Ends the entry. The caller must pass the footprint to later admissions, as `in_flight`, until the entry has been applied.
    #[must_use]
    pub fn into_footprint(self) -> Footprint {
        self.footprint
    }

    /// Estimates the work of one command or atomic batch, or returns the index and refusal of the request that makes it too large.
    /// Adds its effects to the footprint. [`Self::work_of`] checks a single request against the budget, so only a batch's sum is checked here.
    fn judge(&mut self, unit: &[Request]) -> Result<u64, (usize, Refusal)> {
        let mut total = 0_u64;
        (self.pairs, self.saved) = (0, 0);
        for (position, request) in unit.iter().enumerate() {
            let work = self.work_of(request, unit.len() > 1).map_err(|refusal| (position, refusal))?;
            total = total.saturating_add(work);
            if unit.len() > 1 && total > BUDGET {
                return Err((position, too_much_work(total)));
            }
            self.footprint.note(&request.command);
        }
        // Scarce goods shorten a search, and cache misses lengthen it. Both decide how full the entry is, but refuse no request.
        Ok((total - self.saved).saturating_add(self.pairs * COLD_PAIR))
    }

    /// The footprints of all requests that precede the current one and may not have been applied.
    fn pending(&self) -> impl Iterator<Item = &Footprint> {
        self.in_flight.iter().map(Arc::as_ref).chain([&self.footprint])
    }

    /// Decodes an archived record, from the archive in memory or from the leader's look-up for this entry.
    fn archived(&self, id: ArchiveId) -> Option<Body> {
        let Inventory { archive, rows, .. } = self.inventory;
        if archive.is_newer_than_all(id) {
            return None;
        }
        Body::of(archive.find(id).or_else(|| self.found.get(&id).copied())?, rows.slot_count())
    }
}

/// Returns the requests that must be admitted together: the first one, and the rest of its atomic batch if it starts one.
fn first_atomic_unit(requests: &[Request]) -> Option<&[Request]> {
    let grouped =
        if let Command::Atomic { commands } = requests.first()?.command { commands as usize } else { 0 };
    Some(&requests[..requests.len().min(grouped.saturating_add(1))])
}

/// The refusal for a request that exceeds the budget. It reuses `TooManyLines`, because released clients cannot decode a new variant.
const fn too_much_work(work: u64) -> Refusal {
    Refusal::TooManyLines { got: work.div_ceil(RESERVATION), limit: MAX_ENTRY_WORK }
}
