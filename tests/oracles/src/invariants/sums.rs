//! First invariant: a row's sums give what is on hand; over all stores an item's transfers come out even; nothing is
//! below zero without a reason.

use std::collections::BTreeMap;

use holdfast_model::{ItemId, Movement, MovementKind, RowView};

use super::Seen;

pub fn check(seen: &Seen<'_>) {
    for row in &seen.rows {
        check_row(row);
        check_sign(row, seen.ledger);
    }
    check_transfers(seen);
}

fn check_row(row: &RowView) {
    let came = i128::from(row.opening)
        + i128::from(row.received)
        + i128::from(row.adjusted)
        + i128::from(row.counted)
        + i128::from(row.transferred_in);
    let on_hand = came - i128::from(row.transferred_out) - i128::from(row.sold);
    assert_eq!(on_hand, i128::from(row.on_hand()), "first invariant: sums of {row:?}");
    let parts = i128::from(row.available) + i128::from(row.reserved);
    assert_eq!(on_hand, parts, "first invariant: available and reserved of {row:?}");
}

/// Available is below zero only where goods were promised ahead, or a fact took more than there was.
fn check_sign(row: &RowView, ledger: &[Movement]) {
    if row.available >= 0 {
        return;
    }
    let of_row =
        ledger.iter().filter(|movement| movement.item == row.row.item && movement.store == row.row.store);
    let is_reason = |movement: &Movement| {
        matches!(movement.kind, MovementKind::Sold | MovementKind::Counted | MovementKind::Policy)
    };
    let since_made = of_row.rev().take_while(|movement| movement.kind != MovementKind::Created);
    assert!(since_made.into_iter().any(is_reason), "first invariant: below zero without a reason: {row:?}");
}

/// What left stores for others has arrived, is under way, or fell short.
fn check_transfers(seen: &Seen<'_>) {
    let mut missing: BTreeMap<&ItemId, i128> = BTreeMap::new();
    for movement in seen.ledger {
        let qty = i128::from(movement.qty);
        let gone = match movement.kind {
            MovementKind::TransferOut => qty,
            MovementKind::TransferIn | MovementKind::Shortfall => -qty,
            _ => continue,
        };
        *missing.entry(&movement.item).or_default() += gone;
    }
    for transfer in &seen.transfers {
        *missing.entry(&transfer.item).or_default() -= i128::from(transfer.in_transit());
    }
    for (item, qty) in missing {
        assert_eq!(qty, 0, "first invariant: transfers of {item}");
    }
}
