//! First invariant: a row's totals add up to its on-hand quantity, each item's transfers balance across all stores, and no row is
//! negative without a cause.

use std::collections::BTreeMap;

use holdfast_model::{ItemId, Movement, MovementKind, RowView};

use super::ObservedState;

pub fn check(observed: &ObservedState<'_>) {
    for row in &observed.rows {
        check_row(row);
        check_sign(row, observed.ledger);
    }
    check_transfers(observed);
}

fn check_row(row: &RowView) {
    let inflow = i128::from(row.opening)
        + i128::from(row.received)
        + i128::from(row.adjusted)
        + i128::from(row.counted)
        + i128::from(row.transferred_in);
    let on_hand = inflow - i128::from(row.transferred_out) - i128::from(row.sold);
    assert_eq!(on_hand, i128::from(row.on_hand()), "first invariant: sums of {row:?}");
    let parts = i128::from(row.available) + i128::from(row.reserved);
    assert_eq!(on_hand, parts, "first invariant: available and reserved of {row:?}");
}

/// Checks that a negative available quantity is explained by a backorder policy, a recorded sale or a count.
fn check_sign(row: &RowView, ledger: &[Movement]) {
    if row.available >= 0 {
        return;
    }
    let of_row =
        ledger.iter().filter(|movement| movement.item == row.row.item && movement.store == row.row.store);
    let is_reason = |movement: &Movement| {
        matches!(movement.kind, MovementKind::Sold | MovementKind::Counted | MovementKind::Policy)
    };
    let since_creation = of_row.rev().take_while(|movement| movement.kind != MovementKind::Created);
    assert!(
        since_creation.into_iter().any(is_reason),
        "first invariant: below zero without a reason: {row:?}"
    );
}

/// Checks that every unit that was transferred out has arrived, is in transit, or was recorded as a shortfall.
fn check_transfers(observed: &ObservedState<'_>) {
    let mut missing: BTreeMap<&ItemId, i128> = BTreeMap::new();
    for movement in observed.ledger {
        let qty = i128::from(movement.qty);
        let gone = match movement.kind {
            MovementKind::TransferOut => qty,
            MovementKind::TransferIn | MovementKind::Shortfall => -qty,
            _ => continue,
        };
        *missing.entry(&movement.item).or_default() += gone;
    }
    for transfer in &observed.transfers {
        *missing.entry(&transfer.item).or_default() -= i128::from(transfer.in_transit());
    }
    for (item, qty) in missing {
        assert_eq!(qty, 0, "first invariant: transfers of {item}");
    }
}
