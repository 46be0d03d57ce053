//! Reads a row's movements backwards, so that a figure does not depend on the record at which the summary began.

use holdfast_model::{Movement, MovementKind};

use crate::Lookup;

/// The most movements that one search reads. It bounds how long a busy row holds up a report.
const MAX_MOVEMENTS: usize = 20_000;

/// The most rows for which the result of a search is kept. That spares a row with hundreds of late sales a search for each.
pub const MAX_CACHED_ROWS: usize = 4096;

/// The movements of the same row before `movement`, newest first, back to the row's creation or as far as they can be read.
pub fn before(movement: &Movement, lookup: &impl Lookup) -> impl Iterator<Item = Movement> {
    let mut next = Some(movement.prev_seq);
    std::iter::from_fn(move || {
        let earlier = lookup.movement(next?)?;
        next = (earlier.kind != MovementKind::Created).then_some(earlier.prev_seq);
        Some(earlier)
    })
    .take(MAX_MOVEMENTS)
}
