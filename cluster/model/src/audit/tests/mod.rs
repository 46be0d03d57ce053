//! Audits a state with corrupt rows, which only the crate itself can build. The integration tests corrupt the ledger.

mod history;

use self::history::{apply_history, starts, violations};
use crate as model;
use crate::Seq;
use crate::tables::Row;

#[test]
fn the_compact_replay_detects_every_corrupt_row_that_the_exact_one_does() {
    let (inventory, records) = apply_history();
    let changes: [fn(&mut Row); 9] = [
        |row| row.version += 1,
        |row| row.last_seq += 1,
        |row| (row.available, row.adjusted) = (row.available + 1, row.adjusted + 1),
        |row| (row.counted, row.adjusted) = (row.counted + (1 << 32), row.adjusted - (1 << 32)),
        |row| [&mut row.received, &mut row.sold].into_iter().for_each(|total| *total += 1),
        |row| row.safety_stock += 1,
        |row| row.retired ^= true,
        |row| row.removed ^= true,
        |row| row.number = row.number.next(),
    ];
    for (slot, change) in (0..3).flat_map(|slot| changes.map(|change| (slot, change))) {
        let mut frozen = inventory.freeze();
        change(frozen.rows.get_mut(slot.into()));
        // A bug in a command would update the digest too.
        frozen.sums = frozen.recomputed();
        for first in starts(&inventory) {
            let found = violations(&inventory, &frozen, first, &records);
            let [exact, compact] = found.each_ref().map(|found| found.iter().any(|one| one.invariant == 4));
            assert!(compact || !exact, "from {first}: {found:?}");
            assert!(compact || first > Seq(1), "{:?}", frozen.rows.get(slot.into()));
        }
    }
}
