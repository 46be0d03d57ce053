//! The file names of scheduled backups, from which the scheduler derives chains and retention. For example,
//! `000042_2026-11-24T130500Z_81230_81944` is backup number 42, was taken at that time, and covers the log entries after 81230 up
//! to and including 81944. A full backup has `full` in place of the first index.

use std::fmt;

use holdfast_sdk::api::time;
use holdfast_sdk::model::UtcMillis;

use super::header::BackupHeader;

/// The parsed name of a backup in a repository.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BackupName {
    /// The backup's serial number. Backups are ordered by it rather than by time, because clocks can be wrong.
    pub number: u64,
    /// When the backup was taken, by the writer's clock, truncated to seconds.
    pub at: UtcMillis,
    /// The last log index of the preceding backup, or `None` for a full backup.
    pub(in crate::backup) after: Option<u64>,
    /// The last log index that this backup covers.
    pub(in crate::backup) upto: u64,
}

/// A full backup followed by its incremental backups, in order.
pub type Chain = Vec<BackupName>;

impl BackupName {
    /// Builds the name of the backup with this header. Returns `None` if the header has no log index.
    pub fn new(number: u64, at: UtcMillis, head: &BackupHeader) -> Option<Self> {
        let at = UtcMillis(at.0 - at.0.rem_euclid(1000));
        // A checkpoint continues history files, and starts a chain.
        let after = head.number("after-index").filter(|_| head.text("kind").is_none());
        Some(Self { number, at, after, upto: head.number("index")? })
    }

    /// Returns whether this backup starts a chain.
    pub fn is_full(&self) -> bool {
        self.after.is_none()
    }

    /// Parses a file name. Returns `None` if it is not the name of a scheduled backup.
    pub fn parse(text: &str) -> Option<Self> {
        let fields: Vec<&str> = text.split('_').collect();
        let &[number, at, after, upto] = &fields[..] else { return None };
        let (hour, rest) = at.split_at_checked("2026-11-24T13".len())?;
        let (minute, second) = rest.split_at_checked(2)?;
        let name = Self {
            number: number.parse().ok()?,
            at: time::parse(&format!("{hour}:{minute}:{second}"))?,
            after: if after == "full" { None } else { Some(after.parse().ok()?) },
            upto: upto.parse().ok()?,
        };
        // Only the canonical spelling is accepted, because the file is later opened by its formatted name.
        (name.to_string() == text).then_some(name)
    }
}

impl fmt::Display for BackupName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { number, at, after, upto } = self;
        let at = time::rfc3339(*at).replace(':', "").replace(".000", "");
        let after = after.map_or_else(|| "full".to_owned(), |after| after.to_string());
        write!(f, "{number:06}_{at}_{after}_{upto}")
    }
}

/// Groups backups, sorted by number, into chains.
pub fn chains(names: &[BackupName]) -> Vec<Chain> {
    let mut chains: Vec<Chain> = Vec::new();
    for name in names {
        match name.after {
            None => chains.push(vec![name.clone()]),
            // An incremental backup that continues no chain is skipped: it came from a concurrent writer, or its predecessor is
            // missing.
            Some(after) => {
                let goes_on = |chain: &&mut Chain| chain.last().is_some_and(|last| last.upto == after);
                if let Some(chain) = chains.iter_mut().rev().find(goes_on) {
                    chain.push(name.clone());
                }
            }
        }
    }
    chains
}

/// Returns the incremental backups whose predecessor is missing. A duplicate from a concurrent writer does not count.
pub fn orphans(names: &[BackupName]) -> Vec<BackupName> {
    let is_there = |name: &BackupName, after: u64| {
        names.iter().any(|before| before.number < name.number && before.upto == after)
    };
    names.iter().filter(|name| name.after.is_some_and(|after| !is_there(name, after))).cloned().collect()
}

/// Returns the backups that are not needed to restore any point in time after `since`. The chains in `kept` are retained
/// regardless of age. The result is newest first, so that an interrupted deletion leaves a chain that still starts with its full
/// backup.
pub fn outdated(
    names: &[BackupName],
    since: UtcMillis,
    kept: impl IntoIterator<Item = Chain>,
) -> Vec<BackupName> {
    let mut needed = chains(names);
    needed.retain(|chain| chain.last().is_some_and(|last| last.at >= since));
    needed.extend(kept);
    let is_outdated =
        |name: &&BackupName| name.at < since && !needed.iter().any(|chain| chain.contains(name));
    names.iter().rev().filter(is_outdated).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(number: u64, minute: i64, after: Option<u64>, upto: u64) -> BackupName {
        BackupName { number, at: UtcMillis(minute * 60_000), after, upto }
    }

    #[test]
    fn a_backup_name_round_trips() {
        let head = BackupHeader::of(b"holdfast-backup 1 after-index=81230 index=81944\n").unwrap();
        let at = time::parse("2026-11-24T13:05:00.250Z").unwrap();
        let made = BackupName::new(42, at, &head).unwrap();
        assert_eq!(made.to_string(), "000042_2026-11-24T130500Z_81230_81944");
        assert_eq!(BackupName::parse(&made.to_string()), Some(made));
        let full = name(1_000_000, 0, None, 7);
        assert_eq!(full.to_string(), "1000000_1970-01-01T000000Z_full_7");
        assert_eq!(BackupName::parse(&full.to_string()), Some(full));
        for other in
            ["", "in-use", "monday", "42_2026-11-24T130500Z_full_7", "000042_2026-11-24T130500Z_full_7#1"]
        {
            assert_eq!(BackupName::parse(other), None, "{other}");
        }
    }

    #[test]
    fn chains_are_found_despite_concurrent_backups() {
        let all = [
            name(1, 0, None, 100),
            name(2, 1, Some(100), 110),
            // Two backups were taken concurrently, and the chain continues from the first.
            name(3, 2, Some(110), 120),
            name(3, 2, Some(110), 121),
            name(4, 3, Some(120), 120),
            name(5, 4, None, 120),
            name(6, 5, Some(120), 130),
        ];
        let numbers = |chain: &Chain| chain.iter().map(|name| name.upto).collect::<Vec<_>>();
        assert_eq!(
            chains(&all).iter().map(numbers).collect::<Vec<_>>(),
            [vec![100, 110, 120, 120], vec![120, 130]]
        );
        assert!(orphans(&all).is_empty());
    }

    #[test]
    fn a_missing_backup_orphans_its_successor() {
        let all = [
            name(1, 0, None, 100),
            name(2, 1, Some(100), 110),
            // Backup 3 is missing. The log index did not advance between it and backup 4.
            name(4, 3, Some(120), 120),
            name(5, 4, Some(120), 130),
        ];
        assert_eq!(orphans(&all), [all[2].clone()]);
        assert_eq!(orphans(&all[1..2]), [all[1].clone()], "the full backup is missing");
        assert!(orphans(&all[..2]).is_empty());
    }

    #[test]
    fn a_backup_is_outdated_only_if_no_retained_restore_point_needs_it() {
        let all = [
            name(1, 0, None, 100),
            name(2, 10, Some(100), 110),
            name(3, 11, Some(99), 111),
            name(4, 20, None, 110),
            name(5, 30, Some(110), 120),
            name(6, 40, None, 120),
        ];
        let numbers = |minute: i64| {
            let outdated = outdated(&all, UtcMillis(minute * 60_000), chains(&all).pop());
            outdated.iter().map(|name| name.number).collect::<Vec<_>>()
        };
        assert_eq!(numbers(10), [0_u64; 0], "the incremental backup needs its full backup");
        assert_eq!(numbers(11), [2, 1]);
        assert_eq!(numbers(30), [3, 2, 1]);
        assert_eq!(numbers(1000), [5, 4, 3, 2, 1], "the newest chain is always kept");
    }
}
