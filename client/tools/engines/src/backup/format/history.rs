//! History files, with which a schedule copies the ledger and the archive once instead of in every full backup.
//!
//! Each file continues the one before it. The schedule's full backups are then checkpoints: a snapshot on top of those files.

use std::cmp::Reverse;
use std::fmt;

use super::header::BackupHeader;

/// The parsed name of a history file, such as `history_<cluster>_81944_812-81230-40`. It ends at log entry 81944, and continues the
/// file that ends at entry 812, ledger record 81230 and archived record 40. The first of a series has `start` in that place.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HistoryName {
    cluster: String,
    upto: u64,
    after: Option<Base>,
}

/// The end of the history file that a file continues.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Base {
    index: u64,
    seq: u64,
    archived: u64,
}

impl Base {
    fn of(head: &BackupHeader) -> Option<Self> {
        Some(Self {
            index: head.number("after-index")?,
            seq: head.number("after-seq")?,
            archived: head.number("after-archived")?,
        })
    }
}

impl HistoryName {
    /// Builds the name of the history file with this header.
    pub fn new(head: &BackupHeader) -> Option<Self> {
        Some(Self {
            cluster: head.text("cluster")?.to_owned(),
            upto: head.number("index")?,
            after: Base::of(head),
        })
    }

    /// Parses a file name. Returns `None` if it is not the name of a history file.
    pub fn parse(text: &str) -> Option<Self> {
        let &["history", cluster, upto, after] = &text.split('_').collect::<Vec<_>>()[..] else {
            return None;
        };
        let after = match after.split('-').collect::<Vec<_>>()[..] {
            ["start"] => None,
            [index, seq, archived] => Some(Base {
                index: index.parse().ok()?,
                seq: seq.parse().ok()?,
                archived: archived.parse().ok()?,
            }),
            _ => return None,
        };
        let name = Self { cluster: cluster.to_owned(), upto: upto.parse().ok()?, after };
        (name.to_string() == text).then_some(name)
    }

    /// Returns the log entry at which the file ends.
    pub fn end(&self) -> u64 {
        self.upto
    }

    /// Returns whether nothing happened since the file that this one continues.
    pub fn is_empty(&self) -> bool {
        self.after.is_some_and(|after| after.index == self.upto)
    }
}

impl fmt::Display for HistoryName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "history_{}_{}_", self.cluster, self.upto)?;
        match self.after {
            Some(Base { index, seq, archived }) => write!(f, "{index}-{seq}-{archived}"),
            None => f.write_str("start"),
        }
    }
}

/// The history files in a repository.
#[derive(Debug, Default)]
pub struct History(Vec<HistoryName>);

/// The history files that a file is based on.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Needed {
    /// Newest first.
    pub files: Vec<HistoryName>,
    /// Whether an older file is needed too, and missing.
    pub has_gap: bool,
}

impl FromIterator<HistoryName> for History {
    fn from_iter<I: IntoIterator<Item = HistoryName>>(names: I) -> Self {
        let mut names = Vec::from_iter(names);
        // Of two files with one end, the one that reaches further back was written to replace the other.
        names.sort_by_key(|name| (Reverse(name.upto), name.after));
        Self(names)
    }
}

impl History {
    /// Returns all files, newest first.
    pub fn all(&self) -> &[HistoryName] {
        &self.0
    }

    /// Returns the file that the next one of `cluster` continues.
    pub fn newest(&self, cluster: &str) -> Option<&HistoryName> {
        self.0.iter().find(|name| name.cluster == cluster)
    }

    /// Returns the file of `cluster` that a restore reads for the records up to log entry `end`.
    pub fn ending_at(&self, cluster: &str, end: u64) -> Option<&HistoryName> {
        self.0.iter().find(|name| name.upto == end && !name.is_empty() && name.cluster == cluster)
    }

    /// Returns the files that a replacement which ends at log entry `end` could continue, newest first. `lost` is the file that it
    /// replaces, if its name is known.
    pub fn candidates_before(
        &self,
        cluster: &str,
        end: u64,
        lost: Option<&HistoryName>,
    ) -> Vec<&HistoryName> {
        let fits = |name: &&HistoryName| {
            name.cluster == cluster
                && name.upto < end
                && lost.is_none_or(|lost| lost.after.is_some_and(|after| name.upto <= after.index))
        };
        self.0.iter().filter(fits).collect()
    }

    /// Returns the files that a backup which ends at log entry `end` might need, for when its header cannot be read.
    pub fn up_to(&self, end: u64) -> impl Iterator<Item = &HistoryName> {
        self.0.iter().filter(move |name| name.upto <= end)
    }

    /// Returns the newest file of each cluster.
    pub fn ends(&self) -> impl Iterator<Item = &HistoryName> {
        self.0.iter().filter(|name| self.newest(&name.cluster) == Some(name))
    }

    /// Returns the files that a restore of the checkpoint `head` can use: those that it needs, and any before a missing one.
    pub fn usable_by(&self, head: &BackupHeader) -> Vec<HistoryName> {
        let Needed { mut files, has_gap } = self.needed_by(head);
        let gap_end = files.last().map_or_else(|| Base::of(head), |oldest| oldest.after).filter(|_| has_gap);
        let is_older = |name: &&HistoryName| {
            gap_end.is_some_and(|end| name.upto < end.index)
                && Some(name.cluster.as_str()) == head.text("cluster")
        };
        files.extend(self.0.iter().filter(is_older).cloned());
        files
    }

    /// Returns what the checkpoint or history file with the header `head` is based on. Files that have only what its cluster had
    /// trimmed by then are left out.
    pub fn needed_by(&self, head: &BackupHeader) -> Needed {
        let mut needed = Needed::default();
        let start = |field: &str| head.number(field).unwrap_or_default();
        let (ledger_start, archive_start) = (start("ledger-start"), start("archive-start"));
        let mut wanted = head.text("kind").and_then(|_| Base::of(head));
        while let Some(end) = wanted.filter(|end| end.seq >= ledger_start || end.archived >= archive_start) {
            let Some(file) = head.text("cluster").and_then(|cluster| self.ending_at(cluster, end.index))
            else {
                needed.has_gap = true;
                break;
            };
            needed.files.push(file.clone());
            wanted = file.after;
        }
        needed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history(names: &[&str]) -> History {
        names.iter().map(|name| HistoryName::parse(&format!("history_{name}")).unwrap()).collect()
    }

    fn needed(history: &History, fields: &str) -> (Vec<u64>, bool) {
        let line =
            format!("holdfast-backup 3 cluster=a after-index=30 after-seq=300 after-archived=3 {fields}\n");
        let needed = history.needed_by(&BackupHeader::of(line.as_bytes()).unwrap());
        (needed.files.iter().map(|name| name.upto).collect(), needed.has_gap)
    }

    #[test]
    fn only_the_canonical_name_is_accepted() {
        for (text, is_valid) in [
            ("history_a-b_9_start", true),
            ("history_a-b_9_7-70-0", true),
            ("history_a-b_09_start", false),
            ("history_a-b_9_start.partial", false),
            ("history_a-b_9_7-70", false),
        ] {
            assert_eq!(HistoryName::parse(text).is_some(), is_valid, "{text}");
        }
    }

    #[test]
    fn a_checkpoint_needs_the_files_with_records_that_its_cluster_still_had() {
        let all = history(&["a_10_start", "a_20_10-100-1", "a_30_20-200-2", "b_20_start"]);
        let whole = "kind=checkpoint ledger-start=1 archive-start=1";
        assert_eq!(needed(&all, whole), (vec![30, 20, 10], false));
        assert_eq!(needed(&all, "kind=checkpoint ledger-start=201 archive-start=2"), (vec![30, 20], false));
        assert_eq!(needed(&all, "kind=checkpoint ledger-start=201 archive-start=3"), (vec![30], false));
        assert_eq!(needed(&all, "ledger-start=1 archive-start=1"), (vec![], false), "an incremental backup");
        assert_eq!(needed(&history(&["a_10_start", "a_30_20-200-2", "b_20_start"]), whole), (vec![30], true));
        assert_eq!(needed(&history(&["a_30_20-200-2", "a_30_start"]), whole), (vec![30], false));
    }
}
