//! Tells whether a book entry is its row's opening stock, because nothing that stands precedes it.

use std::collections::BTreeSet;

use holdfast_model::{Movement, MovementKind, UtcMillis};

use crate::day::occurred;
use crate::{Lookup, row_chain};

/// An import or an undo restates a row's opening stock with a count at this time, which precedes all other changes.
pub const OPENING_TIME: UtcMillis = UtcMillis(0);

/// The most earlier movements that are read for one entry. The first count or change that precedes it ends the search.
const MAX_EARLIER_MOVEMENTS: usize = 100;

pub fn opens_row(entry: &Movement, lookup: &impl Lookup) -> bool {
    let (time, mut reversed, mut restated_units) = (occurred(entry), BTreeSet::new(), 0_i64);
    for earlier in row_chain::before(entry, lookup).take(MAX_EARLIER_MOVEMENTS) {
        reversed.extend(earlier.reversal().map(|reversal| reversal.of));
        let stands = earlier.reversal().is_none() && !reversed.remove(&earlier.seq);
        // At equal times a count follows a change, and restates another count.
        let at = occurred(&earlier);
        match earlier.kind {
            _ if !stands || earlier.is_already_counted_correction() => {}
            MovementKind::Created => return restated_units.saturating_add(earlier.qty) == 0 || time < at,
            MovementKind::Counted if at == OPENING_TIME => {
                restated_units = restated_units.saturating_add(earlier.qty);
            }
            MovementKind::Counted if at < time => return false,
            _ if earlier.goods_moved() != 0 && at <= time => return false,
            _ => {}
        }
    }
    false
}
