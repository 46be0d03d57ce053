//! Reads a row's movements backwards, so that a figure does not depend on the record at which the summary began.

use holdfast_model::{Movement, MovementKind};

use crate::Lookup;

/// The most movements that one search reads. It bounds how long a busy row holds up a report.
pub const MAX_MOVEMENTS: usize = holdfast_model::MAX_LOOKUP_MOVEMENTS as usize;

/// The most rows for which the result of a search is kept. That spares a row with hundreds of late sales a search for each.
pub const MAX_CACHED_ROWS: usize = 4096;

/// The movements of the same row before `movement`, newest first, back to the row's creation or as far as they can be read.
/// A renamed row continues with the movements under its old id.
pub fn before(movement: &Movement, lookup: &impl Lookup) -> impl Iterator<Item = Movement> {
    let mut next = Some(movement.prev_seq);
    std::iter::from_fn(move || {
        let earlier = lookup.movement(next?)?;
        next = if earlier.kind == MovementKind::Created {
            earlier.tagged().and_then(|it| it.continues)
        } else {
            Some(earlier.prev_seq)
        };
        Some(earlier)
    })
    .take(MAX_MOVEMENTS)
}
