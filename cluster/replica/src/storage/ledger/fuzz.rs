//! Fuzz tests for the ledger: corrupt blocks and metadata, and invalid blocks from a peer, must be rejected or read without a
//! panic.

use bytes::Bytes;
use holdfast_fuzz::{anything, cases, damaged, edits, within};
use holdfast_model::Seq;
use proptest::prelude::*;
use tempfile::TempDir;

use super::{Ledger, block};
use crate::storage::block_log::{DirLocation, StoreLocation};
use crate::tests::inventory;

/// The bytes of memory that decoding may allocate per byte of a block.
const FACTOR: u64 = 64;

/// Creates a ledger with movements 1 to 20, one per block.
fn filled() -> (TempDir, Ledger) {
    let dir = TempDir::new().unwrap();
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    for movements in inventory(20).1 {
        ledger.append(&movements).unwrap();
    }
    (dir, ledger)
}

fn bytes_of(ledger: &Ledger, seq: u64) -> Vec<u8> {
    ledger.block_upto(Seq(seq)).unwrap().unwrap().to_vec()
}

proptest! {
    #![proptest_config(cases(1))]

    #[test]
    fn decoding_a_corrupt_block_uses_bounded_memory(edits in edits(), bytes in anything()) {
        let whole = holdfast_model::codec::encode(&inventory(3).1.concat());
        for bytes in [damaged(&whole, &edits), bytes] {
            drop(within(FACTOR, &bytes, block));
        }
    }
}

proptest! {
    #![proptest_config(cases(16))]

    #[test]
    fn a_corrupt_block_never_panics_the_ledger(edits in edits(), place in 1..=20_u64) {
        let (dir, ledger) = filled();
        let bytes = damaged(&bytes_of(&ledger, place), &edits);
        drop(ledger);
        let location = DirLocation::new(&dir.path().join("ledger"));
        let store = location.open().unwrap();
        store.remove(Seq(place)..=Seq(place)).unwrap();
        store.insert(Seq(place)..=Seq(place), &bytes).unwrap();
        drop(store);
        let (ledger, _) = Ledger::open_at(&location).unwrap();
        let _ = ledger.last_seq();
        for seq in [1, place, 20].map(Seq) {
            let _ = (ledger.movement(seq), ledger.movements(Seq(seq.0 - 1), 30), ledger.history(seq, 10));
            let _ = (ledger.at(Seq(20), seq), ledger.blocks(Seq(seq.0 - 1), Seq(20), 1 << 20));
        }
        let _ = ledger.trim(Seq(place));
        let _ = ledger.abandon_gap(None);
    }

    #[test]
    fn blocks_from_a_peer_shrink_the_gap_or_are_rejected(edits in edits(), place in 1..=5_u64, first in 0..30_u64) {
        let (_other, whole) = filled();
        let dir = TempDir::new().unwrap();
        let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
        ledger.note_snapshot(Seq(20), Seq(1)).unwrap();
        let mut blocks = whole.blocks(Seq(0), Seq(20), 1 << 20).unwrap();
        let at = usize::try_from(place).unwrap();
        blocks[at] = (Seq(first), Bytes::from(damaged(&blocks[at].1, &edits)));
        let before = ledger.gap();
        if ledger.fill(&blocks).is_ok() {
            prop_assert!(ledger.gap() != before, "accepted blocks must shrink the gap");
            let (after, _) = ledger.gap().unwrap_or((Seq(20), Seq(20)));
            let seqs = ledger.movements(Seq(0), 100).map(|found| found.iter().map(|record| record.seq().0).collect::<Vec<_>>());
            if let Ok(seqs) = seqs {
                prop_assert_eq!(seqs, (1..=after.0).collect::<Vec<_>>());
            }
        }
    }

    #[test]
    fn the_ledger_opens_with_corrupt_metadata(edits in edits()) {
        let (dir, ledger) = filled();
        ledger.note_snapshot(Seq(30), Seq(2)).unwrap();
        drop(ledger);
        let location = DirLocation::new(&dir.path().join("ledger"));
        let store = location.open().unwrap();
        for name in ["gap", "start"] {
            let bytes = damaged(&store.note(name).unwrap().unwrap(), &edits);
            store.put_notes(&[(name, bytes)]).unwrap();
        }
        drop(store);
        prop_assert!(Ledger::open_at(&location).is_ok());
    }
}

#[test]
fn a_read_fails_instead_of_skipping_a_missing_block() {
    let dir = TempDir::new().unwrap();
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    for movements in inventory(5).1.iter().filter(|movements| movements[0].seq() != Seq(3)) {
        ledger.append(movements).unwrap();
    }
    assert_eq!(ledger.movements(Seq(0), 2).unwrap().len(), 2);
    assert_eq!(ledger.movements(Seq(3), 10).unwrap().len(), 2);
    for after in [0, 2] {
        let error = ledger.movements(Seq(after), 10).unwrap_err();
        assert!(error.to_string().contains("record 3 is missing"), "{error}");
        let error = ledger.blocks(Seq(after), Seq(5), usize::MAX).unwrap_err();
        assert!(error.to_string().contains("record 3 is missing"), "{error}");
    }
    assert_eq!(ledger.blocks(Seq(0), Seq(2), usize::MAX).unwrap().len(), 2);
    assert_eq!(ledger.blocks(Seq(3), Seq(5), usize::MAX).unwrap().len(), 2);
}
