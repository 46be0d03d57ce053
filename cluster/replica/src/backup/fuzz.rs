//! Fuzz tests for backups: a corrupt or inconsistent file must be rejected, or yield the original state.

use bytes::Bytes;
use holdfast_fuzz::{anything, cases, damaged, edits, peak_bytes};
use holdfast_model::{Seq, UtcMillis, codec};
use proptest::prelude::*;
use proptest::sample::Index;
use tempfile::TempDir;

use super::record::{Counts, Item, StateHead};
use super::{Chain, Head, Point};
use crate::tests::fuzz::{join, split};
use crate::tests::{entry, inventory};
use crate::types::ClusterId;

/// The most memory, in bytes, that reading a backup chain may use in these tests: a buffer per file and a few small inventories.
const MEMORY_BYTES: u64 = 16 << 20;

/// The index of the last entry in the full backup's snapshot.
const SNAPSHOT_INDEX: u64 = 3;

/// Builds a full backup and an incremental one based on it.
fn pair() -> [Vec<u8>; 2] {
    [backup(None, Seq(1), 8), backup(Some(8), Seq(1), 12)]
}

/// Builds a backup that ends at log index `end` and is based on the backup that ends at index `base`. Its ledger starts at sequence
/// number `ledger_start`.
pub(super) fn backup(base: Option<u64>, ledger_start: Seq, end: u64) -> Vec<u8> {
    let point = |index: u64| {
        let state = inventory(index).0;
        Point { index, seq: state.last_seq(), digest: state.digest().total(), archived: Seq(0) }
    };
    let head = Head {
        kind: super::BackupKind::Plain,
        cluster: ClusterId(5),
        member: 1,
        at: UtcMillis(0),
        base: base.map(point),
        has_state: base.is_none(),
        ledger_start,
        archive_start: Seq(1),
        end: point(end),
    };
    let first = base.unwrap_or(SNAPSHOT_INDEX) + 1;
    let mut items: Vec<Item> = (first..=end)
        .map(|index| Item::Entry { index, bytes: codec::encode(&entry(index)).into() })
        .collect();
    let mut counts = Counts { entries: items.len() as u64, ..Counts::default() };
    if base.is_none() {
        let saved = inventory(SNAPSHOT_INDEX).0.freeze();
        let (seq, digest) = (saved.last_seq(), saved.digest());
        items.push(Item::State(Box::new(StateHead { index: Some(SNAPSHOT_INDEX), seq, digest })));
        let chunks: Vec<Item> = saved.chunks().map(|chunk| Item::Chunk(chunk.into())).collect();
        counts.chunks = chunks.len() as u64;
        items.extend(chunks);
    }
    let after = base.unwrap_or(ledger_start.0 - 1);
    for (seq, records) in (1..).zip(inventory(end).1).filter(|(seq, _)| *seq > after) {
        items.push(Item::Block { first: Seq(seq), bytes: Bytes::from(codec::encode(&records)) });
        counts.blocks += 1;
    }
    items.push(Item::End(counts));
    let mut bytes = format!("{head}\n").into_bytes();
    items.iter().for_each(|item| item.put(&mut bytes));
    bytes
}

/// Returns the digest of the chain's final state, or `None` if the chain is rejected.
fn read(files: &[Vec<u8>; 2]) -> Option<u128> {
    let dir = TempDir::new().unwrap();
    let paths = ["full", "next"].map(|name| dir.path().join(name));
    for (path, bytes) in paths.iter().zip(files) {
        std::fs::write(path, bytes).unwrap();
    }
    let (found, peak) = peak_bytes(|| {
        let chain = Chain::open(&paths).ok()?;
        let checked = chain.verify().ok().filter(|checked| checked.violations.is_empty())?;
        Some(checked.end.digest)
    });
    assert!(peak < MEMORY_BYTES, "{peak} bytes of memory");
    found
}

fn is_rejected_or_unchanged(files: &[Vec<u8>; 2]) -> bool {
    read(files).is_none_or(|digest| digest == inventory(12).0.digest().total())
}

#[test]
fn intact_backups_verify() {
    assert_eq!(read(&pair()), Some(inventory(12).0.digest().total()));
}

#[test]
fn a_position_at_the_end_of_the_integer_range_is_rejected() {
    let saved = inventory(SNAPSHOT_INDEX).0.freeze();
    let state = StateHead { index: Some(u64::MAX), seq: saved.last_seq(), digest: saved.digest() };
    for item in [
        Item::Entry { index: u64::MAX, bytes: Bytes::new() },
        Item::State(Box::new(state)),
        Item::Block { first: Seq(u64::MAX), bytes: codec::encode(&inventory(1).1[0]).into() },
    ] {
        let mut bytes = backup(None, Seq(1), 8);
        bytes.truncate(bytes.iter().position(|byte| *byte == b'\n').unwrap() + 1);
        item.put(&mut bytes);
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, bytes).unwrap();
        let error = super::check_file(file.path()).unwrap_err().to_string();
        assert!(error.contains("out of range"), "{error}");
    }
}

proptest! {
    #![proptest_config(cases(4))]

    #[test]
    fn a_corrupt_backup_is_rejected(edits in edits(), bytes in anything(), place in 0..2_usize) {
        for bytes in [damaged(&pair()[place], &edits), bytes] {
            let mut files = pair();
            files[place] = bytes;
            prop_assert!(is_rejected_or_unchanged(&files));
        }
    }

    /// A backup with an altered record must be rejected or yield the original state, even if its checksums are valid: its writer
    /// may have been buggy or malicious.
    #[test]
    fn an_altered_record_with_a_valid_checksum_is_rejected_or_harmless(
        edits in edits(),
        place in 0..2_usize,
        record in any::<Index>(),
    ) {
        let mut files = pair();
        let head = files[place].iter().position(|byte| *byte == b'\n').unwrap() + 1;
        let mut records = split(&files[place][head..]);
        let at = record.index(records.len());
        records[at] = damaged(&records[at], &edits);
        files[place].truncate(head);
        files[place].extend(join(&records));
        prop_assert!(is_rejected_or_unchanged(&files));
    }
}
