//! Cancelling a transfer whose source row was removed before its receipt was reversed. Entries of model version 7 strand its units,
//! and the raise restores them.

use std::collections::BTreeSet;

use holdfast_model::{
    Command, CompactReplay, HoldId, Inventory, MODEL_VERSION, MovementKind, Replay, Reverse, STRANDED_UNITS,
    TransferId, VERSION_10,
};

use super::submit;
use super::workloads::{Leader, item, line, store, uuid, with};

fn create(at: u64, opening: u64) -> Command {
    Command::CreateSku { store: store(at), item: item(0), opening }
}

/// Sends all five units of store 0 to store 1. Returns the removal, the reversal and the cancellation.
fn received(version: u32, is_blocked: bool) -> (Leader, Vec<Command>) {
    let (mut leader, transfer) = (Leader::at_version(version), TransferId::from_uuid(uuid(0)));
    let (block, units) = (is_blocked.then(|| HoldId::from_uuid(uuid(0))), line(0, 0, 5));
    let send = Command::Transfer {
        transfer,
        item: item(0),
        from: store(0),
        to: store(1),
        qty: units.qty,
        at_once: false,
        reason: None,
        reference: None,
    };
    leader.prepare([create(0, 5), create(1, 0)]);
    leader.prepare(block.map(|hold| Command::Block {
        hold,
        lines: vec![units],
        reason: "recall".parse().unwrap(),
        reference: None,
    }));
    leader.prepare([
        with(send, |options| options.from_block = block),
        Command::ReceiveTransfer { transfer, qty: None },
    ]);
    let receipt = leader
        .ledger
        .iter()
        .find(|record| record.movement().is_some_and(|it| it.kind == MovementKind::TransferIn));
    let reverse = Reverse::command(receipt.unwrap().seq(), "mistake".parse().unwrap());
    let remove = Command::RetireSku { store: store(0), item: item(0), remove: true };
    (leader, vec![remove, reverse, Command::CancelTransfer { transfer, reason: None }])
}

/// Restarts from a snapshot, and returns the invariants that either audit reports for any start of the ledger.
fn restart_and_audit(leader: &mut Leader) -> BTreeSet<u8> {
    let frozen = leader.inventory.freeze();
    leader.inventory = Inventory::restore(frozen.chunks()).unwrap();
    assert_eq!(leader.inventory.digest(), frozen.digest());
    let mut violations = Vec::new();
    for ledger in (0..leader.ledger.len()).map(|start| &leader.ledger[start..]) {
        let first = ledger[0].seq();
        let (mut replay, mut compact) = (Replay::starting_at(first), CompactReplay::starting_at(first));
        for record in ledger {
            replay.apply(record).unwrap();
            compact.apply(record, leader.inventory.row_slot_of(record)).unwrap();
        }
        violations.extend(frozen.audit_from(first, &replay).violations);
        violations.extend(frozen.audit_with_compact(&compact).violations);
    }
    violations.iter().map(|violation| violation.invariant).collect()
}

fn assert_source_has(leader: &mut Leader, on_hand: i64, is_blocked: bool) {
    assert_eq!(restart_and_audit(leader), [].into());
    let (row, blocked) = (leader.inventory.row(&store(0), &item(0)).unwrap(), 5 * u64::from(is_blocked));
    assert_eq!((row.on_hand(), row.reserved, row.detail.blocked), (on_hand, blocked, blocked));
}

#[test]
fn a_cancellation_creates_the_source_row_again() {
    for is_blocked in [false, true] {
        let (mut leader, batch) = received(MODEL_VERSION, is_blocked);
        assert_eq!(submit(&mut leader, batch), (vec![None; 3], 1));
        assert_source_has(&mut leader, 5, is_blocked);
    }
}

#[test]
fn stranded_units_load_and_the_raise_restores_them() {
    for is_blocked in [false, true] {
        let (mut leader, batch) = received(7, is_blocked);
        leader.prepare(batch);
        assert_eq!(restart_and_audit(&mut leader), [STRANDED_UNITS].into());
        leader.prepare([Command::RaiseModelVersion { to: VERSION_10 }]);
        assert_source_has(&mut leader, 5, is_blocked);
    }
}

#[test]
fn a_row_that_was_created_again_gets_its_units_unless_its_stock_was_stated() {
    for (opening, on_hand, is_blocked) in [(0, 5, false), (0, 5, true), (7, 7, false)] {
        let (mut leader, batch) = received(7, is_blocked);
        leader.prepare(batch.into_iter().chain([create(0, opening)]));
        assert_eq!(restart_and_audit(&mut leader), [STRANDED_UNITS].into());
        leader.prepare([Command::RaiseModelVersion { to: VERSION_10 }]);
        assert_source_has(&mut leader, on_hand, is_blocked);
    }
}

#[test]
fn a_row_that_was_created_and_removed_again_gets_its_units() {
    for is_blocked in [false, true] {
        let (mut leader, batch) = received(7, is_blocked);
        let remove = batch[0].clone();
        leader.prepare(batch.into_iter().chain([create(0, 0), remove]));
        assert_eq!(restart_and_audit(&mut leader), [STRANDED_UNITS].into());
        leader.prepare([Command::RaiseModelVersion { to: VERSION_10 }]);
        assert_source_has(&mut leader, 5, is_blocked);
    }
}
