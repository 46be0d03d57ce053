//! Tests of the lossy disk: synced data survives a power loss, unsynced data may not, and a faulty fsync persists nothing.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::os::unix::fs::FileExt;
use std::time::{Duration, Instant};

use holdfast_chaos::disk::{FsyncMode, Inode, LossyDisk, ROOT, Tree};
use holdfast_kit::{Requirement, WAIT_LIMIT, skip};

fn name(text: &str) -> &OsStr {
    OsStr::new(text)
}

fn text(tree: &Tree, file: Inode) -> String {
    String::from_utf8(tree.bytes(file).expect("a file").to_vec()).expect("text")
}

/// A tree with one durable file, `log`, that contains `one `.
fn tree_with_synced_file() -> (Tree, Inode) {
    let mut tree = Tree::default();
    let file = tree.make(ROOT, name("log"), false).expect("a new name");
    tree.write(file, 0, b"one ").expect("a file");
    tree.sync(file).expect("a file");
    tree.sync(ROOT).expect("a directory");
    (tree, file)
}

#[test]
fn power_loss_keeps_synced_data_and_a_prefix_of_unsynced_writes() {
    let (mut tree, file) = tree_with_synced_file();
    tree.write(file, 4, b"two ").expect("a file");
    tree.write(file, 8, b"three ").expect("a file");
    let mut seen = BTreeSet::new();
    for seed in 0..500 {
        let mut tree = tree.clone();
        tree.lose_power(&mut fastrand::Rng::with_seed(seed));
        let left = text(&tree, file);
        assert!("one two three ".starts_with(&left) && left.starts_with("one "), "{left}");
        seen.insert(left);
    }
    assert!(
        seen.contains("one ") && seen.contains("one two ") && seen.contains("one two three "),
        "{seen:?}"
    );
    assert!(seen.contains("one two thr"), "a write can be torn: {seen:?}");
}

#[test]
fn a_rename_is_durable_only_after_the_directory_is_synced() {
    let (mut tree, _) = tree_with_synced_file();
    let new = tree.make(ROOT, name("snapshot.new"), false).expect("a new name");
    tree.write(new, 0, b"state").expect("a file");
    tree.sync(new).expect("a file");
    tree.rename((ROOT, name("snapshot.new")), (ROOT, name("log"))).expect("both names exist");
    let mut seen = BTreeSet::new();
    for seed in 0..100 {
        let mut tree = tree.clone();
        tree.lose_power(&mut fastrand::Rng::with_seed(seed));
        let log = tree.find(ROOT, name("log")).expect("the name exists before and after the rename");
        seen.insert(text(&tree, log));
    }
    assert_eq!(seen, BTreeSet::from(["one ".to_owned(), "state".to_owned()]));
    tree.sync(ROOT).expect("a directory");
    for seed in 0..100 {
        let mut tree = tree.clone();
        tree.lose_power(&mut fastrand::Rng::with_seed(seed));
        let log = tree.find(ROOT, name("log")).expect("the rename was synced");
        assert_eq!(text(&tree, log), "state");
        assert!(tree.find(ROOT, name("snapshot.new")).is_err());
    }
}

/// Writes a file through the kernel, and fsyncs it and its directory. Returns whether both fsyncs succeeded.
fn put(disk: &std::path::Path, file: &str, text: &[u8]) -> bool {
    let mut made = File::create(disk.join(file)).expect("a new file");
    made.write_all(text).expect("the write succeeds");
    let synced = made.sync_data();
    synced.and_then(|()| File::open(disk).expect("the directory").sync_all()).is_ok()
}

/// Whether `is_lost` holds after any of 50 simulated power losses. The disk's contents are restored after each.
fn may_be_lost(disk: &LossyDisk, is_lost: impl Fn() -> bool) -> bool {
    (0..50).any(|seed| {
        let before = disk.lose_power(&mut fastrand::Rng::with_seed(seed));
        let lost = is_lost();
        disk.restore(before);
        lost
    })
}

#[test]
fn a_mounted_disk_persists_data_only_after_a_working_fsync() {
    let dir = tempfile::tempdir().expect("a directory");
    let disk = match LossyDisk::mount(dir.path()) {
        Ok(disk) => disk,
        Err(why) => return skip(Requirement::Fuse, &why.to_string()),
    };
    let at = |name: &str| dir.path().join(name);
    assert!(put(dir.path(), "kept", b"kept"));
    assert!(!may_be_lost(&disk, || fs::read(at("kept")).ok() != Some(b"kept".to_vec())));
    disk.set(FsyncMode::Lie);
    assert!(put(dir.path(), "lied", b"about"));
    assert!(may_be_lost(&disk, || !at("lied").exists()));
    disk.set(FsyncMode::Fail);
    let kept = OpenOptions::new().write(true).open(at("kept")).expect("the file exists");
    kept.write_all_at(b"!", 0).expect("the write succeeds");
    assert_eq!(kept.sync_data().expect_err("the first fsync fails").raw_os_error(), Some(5));
    kept.sync_data().expect("the second fsync reports success");
    drop(kept);
    assert!(may_be_lost(&disk, || fs::read(at("kept")).ok() == Some(b"kept".to_vec())));
    disk.lose_power(&mut fastrand::Rng::with_seed(0));
    fs::create_dir(at("ledger")).expect("a directory");
    fs::write(at("ledger/db"), b"blocks").expect("the write succeeds");
    fs::rename(at("ledger"), at("ledger.damaged-1")).expect("renamed");
    let names = fs::read_dir(dir.path()).expect("a directory").flatten().map(|entry| entry.file_name());
    assert!(names.collect::<Vec<_>>().contains(&"ledger.damaged-1".into()));
    disk.keep().expect("unmounted");
    assert_eq!(fs::read(at("ledger.damaged-1/db")).expect("the file was copied out"), b"blocks");
}

#[test]
fn a_stalled_fsync_completes_when_the_stall_ends() {
    let dir = tempfile::tempdir().expect("a directory");
    let disk = match LossyDisk::mount(dir.path()) {
        Ok(disk) => disk,
        Err(why) => return skip(Requirement::Fuse, &why.to_string()),
    };
    disk.set(FsyncMode::Stall);
    let path = dir.path().to_owned();
    let putting = std::thread::spawn(move || put(&path, "late", b"late"));
    while !disk.stalls() {
        std::thread::yield_now();
    }
    assert!(!putting.is_finished());
    disk.set(FsyncMode::Normal);
    assert!(putting.join().expect("the writer does not panic"));
    assert!(!may_be_lost(&disk, || !dir.path().join("late").exists()));
}

#[test]
fn a_mounted_disk_supports_the_operations_of_segment_files_and_the_archive_index() {
    let dir = tempfile::tempdir().expect("a directory");
    let disk = match LossyDisk::mount(dir.path()) {
        Ok(disk) => disk,
        Err(why) => return skip(Requirement::Fuse, &why.to_string()),
    };
    let (index, tables) = (dir.path().join("index"), dir.path().join("index/tables"));
    fs::create_dir_all(&tables).expect("nested directories");
    let path = tables.join("segment");
    let mut file = OpenOptions::new().create(true).read(true).append(true).open(&path).expect("a file");
    file.write_all(b"first torn").expect("an append");
    file.set_len(6).expect("a truncation");
    file.write_all(b"second").expect("an append");
    fs::remove_file(&path).expect("an unlink");
    File::open(&tables).and_then(|dir| dir.sync_all()).expect("a sync of the directory");
    let mut read = [0; 12];
    file.read_exact_at(&mut read, 0).expect("an open file outlives its name");
    assert_eq!(&read, b"first second");

    // Creates more files than one `readdir` call returns, so that some are deleted between two calls.
    for number in 0..300 {
        File::create(tables.join(format!("{number:0>200}"))).expect("a file");
    }
    fs::remove_dir_all(&index).expect("the directory is deleted");
    assert!(!index.exists());
    drop((file, disk));
}

#[test]
fn a_slow_fsync_takes_its_latency_and_delays_no_other_file() {
    const LATENCY: Duration = Duration::from_millis(50);
    let dir = tempfile::tempdir().expect("a directory");
    let disk = match LossyDisk::mount(dir.path()) {
        Ok(disk) => disk,
        Err(why) => return skip(Requirement::Fuse, &why.to_string()),
    };
    let [first, second] = ["a", "b"].map(|name| File::create(dir.path().join(name)).expect("a file"));
    disk.set_latency(WAIT_LIMIT);
    let syncing = std::thread::spawn(move || first.sync_all());
    while !disk.stalls() {
        std::thread::yield_now();
    }
    disk.set_latency(LATENCY);
    let started = Instant::now();
    second.sync_all().expect("an fsync");
    assert!(started.elapsed() >= LATENCY);
    assert!(!syncing.is_finished());
    disk.set(FsyncMode::Normal);
    syncing.join().expect("the writer does not panic").expect("an fsync");
}
