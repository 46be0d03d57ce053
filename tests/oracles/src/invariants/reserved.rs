//! Second invariant: a row's reserved quantity is the sum of what open holds reserve on it.

use std::collections::BTreeMap;

use holdfast_model::RowKey;

use super::ObservedState;

pub fn check(observed: &ObservedState<'_>) {
    let mut held: BTreeMap<&RowKey, u128> = BTreeMap::new();
    for line in observed.holds.iter().flat_map(|hold| &hold.lines) {
        *held.entry(&line.row).or_default() += u128::from(line.reserved);
    }
    for row in &observed.rows {
        let by_holds = held.remove(&row.row).unwrap_or_default();
        assert_eq!(u128::from(row.reserved), by_holds, "second invariant: {row:?}");
    }
    held.retain(|_, qty| *qty > 0);
    assert!(held.is_empty(), "second invariant: holds reserve units of missing rows: {held:?}");
}
