//! Rebuilds a corrupt outbox from what can be read of it and from the view's copies, for `--repair`.
//!
//! The new outbox is built beside the old one, so an interrupted repair can be run again.

use std::os::unix::fs::{MetadataExt, lchown};
use std::path::Path;

use holdfast_sdk::model::StoreId;
use rusqlite::Connection;

use super::{
    DirectoryLock, Entry, OUTBOX_FILE, Outbox, VIEW_FILE, View, files_of, open_in_place, sync_directory,
};

type Failure = Box<dyn std::error::Error>;

/// Beyond the last event that is known to exist, the search ends after this many unreadable numbers in a row.
const SEARCHED_BEYOND_END: u64 = 10_000;

/// Repairs the outbox in `dir` if it is corrupt, and returns a report.
pub fn repair(dir: &Path, store: &StoreId) -> Result<String, String> {
    if !dir.join(VIEW_FILE).exists() && !dir.join(OUTBOX_FILE).exists() {
        return Err(format!("{} has no outbox; check --dir", dir.display()));
    }
    let _lock = DirectoryLock::take(dir)?;
    let report = repair_if_corrupt(dir, store);
    keep_owner(dir)
        .map_err(|error| format!("cannot give the files in {} to its owner: {error}", dir.display()))?;
    report
}

/// Gives the files that root has created to the directory's owner, who could not open them otherwise.
fn keep_owner(dir: &Path) -> std::io::Result<()> {
    let owner = dir.metadata()?;
    for entry in std::fs::read_dir(dir)?.filter(|_| rustix::process::geteuid().is_root()) {
        lchown(entry?.path(), Some(owner.uid()), Some(owner.gid()))?;
    }
    Ok(())
}

fn repair_if_corrupt(dir: &Path, store: &StoreId) -> Result<String, String> {
    let view = View::open(&dir.join(VIEW_FILE)).ok();
    let acknowledged = view.as_ref().map_or(0, |view| view.state().derived_through);
    let path = dir.join(OUTBOX_FILE);
    if !Outbox::open(&path, store, acknowledged).map_err(|error| error.message)?.is_corrupt() {
        return Ok("The outbox is intact. Nothing was changed.\n".to_owned());
    }
    rebuild(dir, store, view.as_ref())
        .map_err(|error| format!("the repair failed, and can be run again: {error}"))
}

fn rebuild(dir: &Path, store: &StoreId, view: Option<&View>) -> Result<String, Failure> {
    let (path, new_path) = (dir.join(OUTBOX_FILE), dir.join("repaired.db"));
    let kept = (1..).map(|number| dir.join(format!("corrupt-{number}"))).find(|kept| !kept.exists());
    let kept = kept.expect("the numbers do not end");
    std::fs::create_dir(&kept)?;
    for file in files_of(&path) {
        let copy = kept.join(file.file_name().unwrap_or_default());
        std::fs::copy(&file, &copy)?;
        std::fs::File::open(copy)?.sync_all()?;
    }
    sync_directory(&kept)?;

    let old = Some(&path).filter(|path| path.exists()).and_then(|path| open_in_place(path).ok());
    // With this setting SQLite reads a file that is shorter than its header says.
    let old = old.filter(|old| old.pragma_update(None, "writable_schema", true).is_ok());
    files_of(&new_path).try_for_each(std::fs::remove_file)?;
    let tally = copy_events(&Outbox::create(&new_path, store, 0)?, old.as_ref(), view)?;
    drop(old);
    // The old log goes first, because SQLite would apply it to the new file.
    files_of(&path).filter(|file| *file != path).try_for_each(std::fs::remove_file)?;
    std::fs::rename(&new_path, &path)?;
    files_of(&new_path).try_for_each(std::fs::remove_file)?;
    sync_directory(dir)?;

    let Tally { from_outbox, from_view, delivered, lost } = tally;
    let mut report = format!(
        "Recovered {from_outbox} events from the outbox and {from_view} from the view.\n\
         {delivered} unreadable events had been delivered. They cannot be sent again after a restore of the cluster.\n\
         {lost} unreadable events may not have been delivered. Each becomes a dead letter that says so.\n"
    );
    if view.is_none() {
        report.push_str(
            "The view is corrupt too, so the newest events may be missing unnoticed. Count the store.\n",
        );
    }
    Ok(format!("{report}The corrupt files are in {}.\n", kept.display()))
}

#[derive(Default)]
struct Tally {
    from_outbox: u64,
    from_view: u64,
    delivered: u64,
    lost: u64,
}

/// Fills `new`. Events keep their numbers, because the view refers to them, so an unreadable one leaves a placeholder.
fn copy_events(new: &Connection, old: Option<&Connection>, view: Option<&View>) -> Result<Tally, Failure> {
    let find =
        |connection: Option<&Connection>, number: u64| Entry::read(connection?, number - 1, 1).ok()?.pop();
    let stored = |sql| old?.query_row(sql, [], |row| row.get::<_, u64>(0)).ok();
    let (pruned, known_last) =
        view.map_or((0, 0), |view| (view.state().pruned_through, view.state().derived_through));
    let pruned = view.map_or_else(|| stored("SELECT pruned_through FROM outbox").unwrap_or(0), |_| pruned);

    let (transaction, mut tally) = (new.unchecked_transaction()?, Tally::default());
    transaction.execute("UPDATE outbox SET pruned_through = ?", [pruned])?;
    let (mut written, mut number) = (pruned, pruned);
    while number < written.max(known_last) + SEARCHED_BEYOND_END {
        number += 1;
        let entry = find(old, number).inspect(|_| tally.from_outbox += 1);
        let entry =
            entry.or_else(|| find(view.map(View::connection), number).inspect(|_| tally.from_view += 1));
        if entry.is_none() && number > known_last {
            continue;
        }
        for missing in written + 1..number + u64::from(entry.is_none()) {
            placeholder(missing, view, &mut tally).insert(&transaction)?;
        }
        entry.map_or(Ok(()), |entry| entry.insert(&transaction))?;
        written = number;
    }
    transaction.commit()?;
    new.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(()))?;
    Ok(tally)
}

fn placeholder(number: u64, view: Option<&View>, tally: &mut Tally) -> Entry {
    if view.is_some_and(|view| view.is_delivered(number)) {
        tally.delivered += 1;
        return Entry { number, ..Entry::default() };
    }
    tally.lost += 1;
    let fault =
        "the agent's outbox was corrupt, and this event may never have been delivered; count the store";
    Entry {
        number,
        body: format!("event {number} of the outbox"),
        fault: Some(fault.to_owned()),
        ..Entry::default()
    }
}
