//! Tests that snapshots are read and written in chunks, and that an interrupted snapshot leaves no file behind.

use std::io;
use std::sync::Arc;

use holdfast_replica::host::disk::Disk;
use holdfast_replica::storage::snapshot::{SnapshotFile, SnapshotHead, Snapshots};
use holdfast_replica::types::{LogIdRecord, MembershipRecord};

use super::{CRASHES, MemoryDisk, inventory, partial_files};

/// The largest single read that loading or sending a snapshot may issue, in bytes.
const CHUNK_BYTES: usize = 1 << 20;

fn open(disk: &MemoryDisk) -> Arc<Snapshots<MemoryDisk>> {
    Arc::new(Snapshots::open(disk.clone()).unwrap())
}

fn write(snapshots: &Snapshots<MemoryDisk>, rows: u64) -> io::Result<SnapshotFile> {
    let frozen = inventory(rows).freeze();
    let last = Some(LogIdRecord { term: 1, index: rows });
    let membership = MembershipRecord::default();
    let head = SnapshotHead { last, membership, seq: frozen.last_seq(), digest: frozen.digest() };
    snapshots.write(head, frozen)
}

/// Returns the last log index of the newest intact snapshot.
fn newest(disk: &MemoryDisk) -> Option<u64> {
    let (head, inventory) = open(disk).load_newest().unwrap()?;
    assert_eq!(inventory.digest(), head.digest);
    head.last.map(|last| last.index)
}

/// Returns all bytes of a snapshot, as they are sent to a peer.
fn snapshot_bytes(snapshots: &Snapshots<MemoryDisk>, file: &SnapshotFile) -> Vec<u8> {
    let size = usize::try_from(file.size_bytes).unwrap();
    snapshots.open_to_send(&file.name).unwrap().part(0, size).unwrap()
}

/// Writes a snapshot of 900 rows, and returns its metadata and bytes.
fn source() -> (SnapshotFile, Vec<u8>) {
    let snapshots = open(&MemoryDisk::default());
    let file = write(&snapshots, 900).unwrap();
    let bytes = snapshot_bytes(&snapshots, &file);
    (file, bytes)
}

#[test]
fn a_large_snapshot_is_loaded_and_sent_in_chunks() {
    let disk = MemoryDisk::default();
    let snapshots = open(&disk);
    let file = write(&snapshots, 60_000).unwrap();
    assert!(file.size_bytes > 2 * CHUNK_BYTES as u64, "{}", file.size_bytes);
    let (_, loaded) = snapshots.load(&file.name).unwrap();
    assert_eq!(loaded.digest(), file.head.digest);

    let target = open(&disk);
    let outgoing = snapshots.open_to_send(&file.name).unwrap();
    let mut incoming = target.receive(&file.name).unwrap();
    while incoming.size_bytes() < file.size_bytes {
        let offset = incoming.size_bytes();
        incoming.append(&file.name, offset, &outgoing.part(offset, CHUNK_BYTES).unwrap()).unwrap();
    }
    assert_eq!(incoming.finish().unwrap(), file);
    assert_eq!(newest(&disk), Some(60_000));
    assert!(disk.largest_read() <= CHUNK_BYTES, "a single read of {} bytes", disk.largest_read());
}

#[test]
fn a_snapshot_being_sent_stays_readable_after_newer_ones_replace_it() {
    let snapshots = open(&MemoryDisk::default());
    let file = write(&snapshots, 900).unwrap();
    let bytes = snapshot_bytes(&snapshots, &file);
    let outgoing = snapshots.open_to_send(&file.name).unwrap();
    for rows in [901, 902] {
        write(&snapshots, rows).unwrap();
    }
    assert!(snapshots.open_to_send(&file.name).is_err(), "only the two newest snapshots are kept");
    assert_eq!(outgoing.part(0, bytes.len()).unwrap(), bytes);
}

#[test]
fn the_state_loaded_from_a_received_snapshot_is_cached_for_one_use() {
    let (file, bytes) = source();
    let disk = MemoryDisk::default();
    let snapshots = open(&disk);
    let mut incoming = snapshots.receive(&file.name).unwrap();
    incoming.append(&file.name, 0, &bytes).unwrap();
    let received = incoming.finish().unwrap();
    // The snapshot was loaded into memory when the transfer finished, so the first `take_loaded` does not read the corrupted file.
    disk.put(&file.name, b"nothing of the kind");
    assert_eq!(snapshots.take_loaded(&received).unwrap().1.digest(), file.head.digest);
    assert_eq!(snapshots.take_loaded(&received).err().unwrap().kind(), io::ErrorKind::InvalidData);
}

#[test]
fn a_snapshot_that_fills_the_disk_leaves_no_partial_file() {
    let (file, bytes) = source();
    for free_bytes in (0..bytes.len()).step_by(bytes.len() / 20) {
        let disk = MemoryDisk::default();
        let snapshots = open(&disk);
        write(&snapshots, 10).unwrap();
        disk.limit_room(Some(free_bytes));
        assert_eq!(write(&snapshots, 900).unwrap_err().kind(), io::ErrorKind::StorageFull);
        assert_eq!(partial_files(&disk), [""; 0]);

        let mut incoming = snapshots.receive(&file.name).unwrap();
        disk.limit_room(Some(free_bytes));
        let result = incoming.append(&file.name, 0, &bytes);
        assert_eq!(result.unwrap_err().kind(), io::ErrorKind::StorageFull);
        drop(incoming);
        assert_eq!(partial_files(&disk), [""; 0]);
        disk.limit_room(None);
        write(&snapshots, 901).unwrap();
        assert_eq!(newest(&disk), Some(901));
    }
}

#[test]
fn a_snapshot_whose_fsync_fails_is_discarded() {
    let (file, bytes) = source();
    let disk = MemoryDisk::default();
    let snapshots = open(&disk);
    disk.fail_sync_after(0);
    assert_eq!(write(&snapshots, 900).unwrap_err().to_string(), "the disk did not take it");
    let mut incoming = snapshots.receive(&file.name).unwrap();
    incoming.append(&file.name, 0, &bytes).unwrap();
    disk.fail_sync_after(0);
    assert!(incoming.finish().is_err());
    assert_eq!(disk.list().unwrap(), [""; 0]);
    assert_eq!(snapshots.newest(), None);
}

#[test]
fn an_abandoned_or_invalid_incoming_snapshot_leaves_no_file() {
    let (file, bytes) = source();
    let disk = MemoryDisk::default();
    let snapshots = open(&disk);
    let mut incoming = snapshots.receive(&file.name).unwrap();
    incoming.append(&file.name, 0, &bytes[..1000]).unwrap();
    drop(incoming);
    assert_eq!(disk.list().unwrap(), [""; 0]);

    let other = file.name.replace('9', "8");
    let mut flipped = bytes.clone();
    flipped[bytes.len() / 2] ^= 4;
    let cases: [(&str, &[u8]); 5] = [
        (&file.name, &[]),
        (&file.name, &bytes[..bytes.len() - 1]),
        (&file.name, &flipped),
        (&file.name, b"something else that is long enough to be one"),
        (&other, &bytes),
    ];
    for (name, bytes) in cases {
        let mut incoming = snapshots.receive(name).unwrap();
        incoming.append(name, 0, bytes).unwrap();
        assert_eq!(incoming.finish().unwrap_err().kind(), io::ErrorKind::InvalidData);
        assert_eq!(disk.list().unwrap(), [""; 0]);
    }
}

#[test]
fn truncation_at_any_record_boundary_is_detected() {
    let (file, bytes) = source();
    let mut end = 0;
    while end < bytes.len() {
        let disk = MemoryDisk::default();
        disk.put(&file.name, &bytes[..end]);
        assert_eq!(open(&disk).load(&file.name).err().unwrap().kind(), io::ErrorKind::InvalidData);
        // With a newer snapshot present, the truncated one is only scanned, not loaded. The scan must detect the truncation too.
        disk.put("snapshot-99999999999999999999-00000000000000000001", &bytes);
        let snapshots = open(&disk);
        assert!(snapshots.load_newest().unwrap().is_some());
        assert_eq!(snapshots.purge_floor(), None, "truncated to {end} bytes");
        end += 8 + u32::from_le_bytes(bytes[end..end + 4].try_into().unwrap()) as usize;
    }
}

#[test]
fn concurrent_incoming_snapshots_do_not_interfere() {
    let (file, bytes) = source();
    let disk = MemoryDisk::default();
    let snapshots = open(&disk);
    let mut first = snapshots.receive(&file.name).unwrap();
    first.append(&file.name, 0, &bytes[..1000]).unwrap();
    let mut second = snapshots.receive(&file.name).unwrap();
    first.append(&file.name, 1000, &bytes[1000..]).unwrap();
    second.append(&file.name, 0, &bytes[..500]).unwrap();
    assert_eq!(first.finish().unwrap(), file);
    drop(second);
    assert_eq!(disk.list().unwrap(), [file.name]);
}

#[test]
fn a_crash_while_writing_a_snapshot_leaves_one_that_covers_the_purged_log() {
    for crash in CRASHES {
        let mut steps = 0;
        loop {
            let disk = MemoryDisk::default();
            let snapshots = open(&disk);
            write(&snapshots, 10).unwrap();
            write(&snapshots, 20).unwrap();
            disk.die_after(steps);
            let written = write(&snapshots, 30).is_ok();
            let floor = snapshots.purge_floor().unwrap().index;
            let is_done = disk.is_alive();
            drop(snapshots);
            disk.crash(crash);
            let found = newest(&disk).unwrap();
            assert!(found == 30 || (found == 20 && !written), "{found} after {steps} steps, {crash:?}");
            assert!(floor < found, "the log may be purged to {floor}, but the newest snapshot is {found}");
            assert_eq!(partial_files(&disk), [""; 0]);
            if is_done {
                break;
            }
            steps += 1;
        }
        assert!(steps > 5, "{steps}");
    }
}

#[test]
fn a_crash_while_receiving_a_snapshot_leaves_the_old_or_the_new_one() {
    let (file, bytes) = source();
    for crash in CRASHES {
        let mut steps = 0;
        loop {
            let disk = MemoryDisk::default();
            let snapshots = open(&disk);
            write(&snapshots, 10).unwrap();
            disk.die_after(steps);
            let received = snapshots.receive(&file.name).and_then(|mut incoming| {
                incoming.append(&file.name, 0, &bytes[..1000])?;
                incoming.append(&file.name, 1000, &bytes[1000..])?;
                incoming.finish()
            });
            drop(snapshots);
            disk.crash(crash);
            let found = newest(&disk).unwrap();
            assert!(found == 900 || (found == 10 && received.is_err()), "{found} after {steps} steps");
            assert_eq!(partial_files(&disk), [""; 0]);
            if received.is_ok() {
                break;
            }
            steps += 1;
        }
        assert!(steps > 5, "{steps}");
    }
}
