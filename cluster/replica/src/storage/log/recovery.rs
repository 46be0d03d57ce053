//! Crash recovery for `Log::open`: replays the segments, truncates a torn tail and quarantines corrupt segments.
//!
//! Entries that may have been acknowledged are never dropped silently. Corrupt segments are kept under another name, and a
//! marker file flags this member as suspect. Both survive a restart.

use std::io;

use holdfast_model::codec;

use super::memory::{InMemoryLog, Limits};
use super::replay::{Replay, ReplayEnd};
use super::{segment_name, segment_number, vote};
use crate::host::Host;
use crate::host::disk::{Disk, DiskFile, read_whole, replace};
use crate::storage::window::Window;

/// The name of a marker file that exists while the log is missing entries that this member may have acknowledged to a leader.
pub const SUSPECT_FILE: &str = "suspect";

/// The name prefix of quarantined segments. They are kept for an operator to inspect and are never read again.
const QUARANTINE_PREFIX: &str = "damaged-";

/// The name suffix of temporary files. Any that exist at start-up were left by an interrupted write.
const PARTIAL: &str = ".partial";

/// The buffer size for reading and copying files, in bytes.
const STEP_BYTES: usize = 1 << 20;

/// Corruption that was found while the log was being opened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Damage {
    /// The segment file in which the corruption starts.
    pub file: String,
    /// The byte offset in `file` at which the corruption starts.
    pub offset: u64,
    /// The index of the first lost entry.
    pub lost_from_index: u64,
}

/// Recovers the log and the vote from a directory.
///
/// # Errors
/// Fails on an I/O error, if an incompatible release wrote a file, or if the vote is lost. The message is one line that tells
/// the operator what to do.
pub fn open<H: Host>(disk: &H::Disk, limits: Limits) -> io::Result<(InMemoryLog<H>, Option<Damage>)> {
    remove_partial_files(disk)?;
    let vote = vote::load(disk)?;
    let numbers: Vec<u64> = disk.list()?.iter().filter_map(|name| segment_number(name)).collect();
    let mut replay = Replay::<H>::new(limits);
    let mut reached = ReplayEnd::End;
    let mut last = 0;
    for (place, &number) in numbers.iter().enumerate() {
        let is_last = place + 1 == numbers.len();
        let segment = Window::new(disk.open(&segment_name(number))?, STEP_BYTES)?;
        reached = replay.read_segment(number, segment, is_last)?;
        last = place;
        if !matches!(reached, ReplayEnd::End) {
            break;
        }
    }
    let damage = match reached {
        #[cfg(feature = "planted-bugs")]
        ReplayEnd::Corrupt(_)
            if last + 1 == numbers.len()
                && holdfast_model::planted::is(holdfast_model::planted::Bug::DamageTakenForTorn) =>
        {
            truncate_torn_tail(disk, &numbers, replay.read_bytes()).map(|()| None)?
        }
        ReplayEnd::End => rewrite_last_segment(disk, &numbers, replay.read_bytes()).map(|()| None)?,
        ReplayEnd::Torn => truncate_torn_tail(disk, &numbers, replay.read_bytes()).map(|()| None)?,
        ReplayEnd::Corrupt(what) => {
            let lost_from_index = replay.next_index();
            let damage =
                Damage { file: segment_name(numbers[last]), offset: replay.read_bytes(), lost_from_index };
            quarantine(disk, &damage, &numbers[last..], &what)?;
            Some(damage)
        }
    };
    let mut memory = replay.finish(damage.is_some());
    vote::check(vote, memory.last().map_or(0, |last| last.term))?;
    memory.vote = vote;
    for number in memory.take_obsolete_segments() {
        disk.remove(&segment_name(number))?;
        disk.sync_dir()?;
    }
    Ok((memory, damage))
}

fn remove_partial_files<D: Disk>(disk: &D) -> io::Result<()> {
    for name in disk.list()? {
        let Some(whole) = name.strip_suffix(PARTIAL) else { continue };
        let segment = whole.strip_prefix(QUARANTINE_PREFIX).unwrap_or(whole);
        let is_ours =
            segment_number(segment).is_some() || whole == SUSPECT_FILE || vote::FILES.contains(&whole);
        if is_ours {
            disk.remove(&name)?;
        }
    }
    Ok(())
}

/// Rewrites the last segment to make sure that it is durable. Data from the previous process may exist only in the page cache,
/// and if an fsync of it failed, a second fsync would report success without writing it.
fn rewrite_last_segment<D: Disk>(disk: &D, numbers: &[u64], size: u64) -> io::Result<()> {
    match numbers.last() {
        Some(&number) => copy(disk, &segment_name(number), &segment_name(number), size),
        None => Ok(()),
    }
}

fn truncate_torn_tail<D: Disk>(disk: &D, numbers: &[u64], size: u64) -> io::Result<()> {
    let Some(&number) = numbers.last() else { return Ok(()) };
    let file = segment_name(number);
    tracing::info!(%file, offset = size, "truncating a torn write at the end of the log");
    if size > 0 {
        return copy(disk, &file, &file, size);
    }
    disk.remove(&file)?;
    disk.sync_dir()
}

/// Keeps the log up to the corruption, and quarantines the corrupt segment and all later ones.
fn quarantine<D: Disk>(disk: &D, damage: &Damage, numbers: &[u64], what: &str) -> io::Result<()> {
    let Damage { file, offset, lost_from_index } = damage;
    tracing::error!(
        %file, offset, what, lost_from_index,
        "the log is damaged: this member has lost the entries from lost_from_index on; this segment and all later ones are kept as {QUARANTINE_PREFIX}…"
    );
    // Write the marker first, so that a crash part-way through cannot hide the fact that entries were lost.
    mark_suspect(disk, *lost_from_index)?;
    let taken = disk.list()?;
    // Move the corrupt segment last, so that after a crash part-way through the corruption is detected again.
    for name in numbers[1..].iter().rev().map(|&number| segment_name(number)) {
        disk.rename(&name, &free_name(&taken, &name))?;
        disk.sync_dir()?;
    }
    let aside = free_name(&taken, file);
    if *offset == 0 {
        disk.rename(file, &aside)?;
        return disk.sync_dir();
    }
    let size = disk.open(file)?.size()?;
    copy(disk, file, &aside, size)?;
    copy(disk, file, file, *offset)
}

fn mark_suspect<D: Disk>(disk: &D, lost_from_index: u64) -> io::Result<()> {
    let is_marked = disk.list()?.iter().any(|name| name == SUSPECT_FILE);
    let earlier = if is_marked { codec::decode(&read_whole(disk, SUSPECT_FILE)?).ok() } else { None };
    let lost_from_index = earlier.map_or(lost_from_index, |earlier: u64| earlier.min(lost_from_index));
    replace(disk, SUSPECT_FILE, &codec::encode(&lost_from_index))
}

/// Returns an unused quarantine name for the file `name`.
fn free_name(taken: &[String], name: &str) -> String {
    let first = format!("{QUARANTINE_PREFIX}{name}");
    let others = (2_u64..).map(|count| format!("{first}-{count}"));
    let mut names = std::iter::once(first.clone()).chain(others);
    names.find(|name| !taken.contains(name)).unwrap_or(first)
}

/// Atomically replaces `to` with the first `size` bytes of `from`, which may be the same file. A crash leaves either the old
/// contents or the complete copy.
fn copy<D: Disk>(disk: &D, from: &str, to: &str, size: u64) -> io::Result<()> {
    let mut source = Window::new(disk.open(from)?, STEP_BYTES)?;
    let partial = format!("{to}{PARTIAL}");
    let mut target = disk.create(&partial)?;
    let mut offset = 0;
    while offset < size {
        let step = usize::try_from((size - offset).min(STEP_BYTES as u64)).map_err(io::Error::other)?;
        target.append(source.fetch(offset, step)?)?;
        offset += step as u64;
    }
    target.sync()?;
    drop(target);
    disk.rename(&partial, to)?;
    disk.sync_dir()
}
