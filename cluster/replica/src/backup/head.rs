//! The header line of a backup, which says what the backup covers and which backup it is based on. It is human-readable, and a
//! client passes it to a node to request the next incremental backup.

use std::collections::BTreeMap;
use std::fmt;

use holdfast_model::{Seq, UtcMillis};
use serde::{Deserialize, Serialize};

use crate::types::{ClusterId, NodeId};

/// The first word of the header.
const MAGIC: &str = "holdfast-backup";

/// The format of a cluster that has archived nothing. Every release reads it.
const VERSION_WITHOUT_ARCHIVE: &str = "1";

/// The format with archive blocks. A release that would ignore them must refuse it.
const VERSION: &str = "2";

/// The format of history files and checkpoints.
const VERSION_WITH_KIND: &str = "3";

/// The maximum length of the header line in bytes. A typical one has about 400.
pub const MAX_LINE_BYTES: usize = 2048;

/// A position in a cluster's history, with the digest of the state at that position.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Point {
    /// The index of the last log entry included.
    pub index: u64,
    /// The sequence number of the last ledger record included.
    pub seq: Seq,
    /// The digest (hash) of the whole inventory state at this position.
    pub digest: u128,
    /// The position of the last archived record included.
    pub archived: Seq,
}

/// The role of a file in a chain. The files of a chain are in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum BackupKind {
    /// It has only ledger and archive blocks, and serves every later chain.
    History,
    /// It continues history files, and has a snapshot.
    Checkpoint,
    /// A full or an incremental backup.
    Plain,
}

impl BackupKind {
    /// The kinds that a header or a request names.
    pub const NAMED: [(&str, Self); 2] = [("history", Self::History), ("checkpoint", Self::Checkpoint)];
}

/// The header line of a backup file, which says where the backup came from and what range of history it covers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Head {
    /// The file's role in a chain.
    pub kind: BackupKind,
    /// The cluster that was backed up.
    pub cluster: ClusterId,
    /// The member that produced the backup.
    pub member: NodeId,
    /// The UTC time of the backed-up state at the position `end`.
    pub at: UtcMillis,
    /// The position at which the previous (base) backup ends, or `None` for a full backup.
    pub base: Option<Point>,
    /// Whether the backup contains a snapshot. If not, its log entries continue from the end of the previous (base) backup.
    pub has_state: bool,
    /// The sequence number at which the member's ledger starts. A full backup contains the ledger from that record on.
    pub ledger_start: Seq,
    /// The position at which the archive starts. A full backup contains the archive from that record on.
    pub archive_start: Seq,
    /// The position at which the backup ends.
    pub end: Point,
}

/// Why a line is not a valid backup header.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct HeadError(String);

impl fmt::Display for Head {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.text();
        write!(f, "{text} crc={:08x}", crc32fast::hash(text.as_bytes()))
    }
}

impl Head {
    /// Returns the sequence number just before the first ledger record that this backup must contain.
    pub(super) fn ledger_after(&self) -> Seq {
        self.base.map_or(Seq(self.ledger_start.0.saturating_sub(1)), |base| base.seq)
    }

    /// Returns the position just before the first archived record that this backup must contain.
    pub(super) fn archive_after(&self) -> Seq {
        self.base.map_or(Seq(self.archive_start.0.saturating_sub(1)), |base| base.archived)
    }

    fn text(&self) -> String {
        let Self { kind, cluster, member, at, base, has_state, ledger_start, archive_start, end } = self;
        let kind = BackupKind::NAMED.into_iter().find(|(_, named)| named == kind);
        let has_archive = end.archived > Seq(0) || kind.is_some();
        let version = match kind {
            Some((name, _)) => &format!("{VERSION_WITH_KIND} kind={name}"),
            None if has_archive => VERSION,
            None => VERSION_WITHOUT_ARCHIVE,
        };
        let mut text = format!("{MAGIC} {version} cluster={cluster} member={member} at-ms={}", at.0);
        if let Some(base) = base {
            text.push_str(&point("after-", base));
        }
        text.push_str(&point("", end));
        text.push_str(&format!(" ledger-start={ledger_start} state={}", u8::from(*has_state)));
        if has_archive {
            if let Some(base) = base {
                text.push_str(&format!(" after-archived={}", base.archived));
            }
            text.push_str(&format!(" archived={} archive-start={archive_start}", end.archived));
        }
        text
    }

    /// Parses a header line.
    ///
    /// # Errors
    /// Fails if the line is not a backup header, is corrupt, or has an unknown format version.
    pub fn parse(line: &str) -> Result<Self, HeadError> {
        let line = line.trim_end_matches('\n');
        let wrong = |what: &str| HeadError(what.to_owned());
        let rest = line.strip_prefix(MAGIC).and_then(|rest| rest.strip_prefix(' '));
        let rest = rest.ok_or_else(|| wrong("this is not a backup header"))?;
        let (version, _) = rest.split_once(' ').unwrap_or((rest, ""));
        if ![VERSION_WITHOUT_ARCHIVE, VERSION, VERSION_WITH_KIND].contains(&version) {
            let text = format!(
                "format {version:?} is not known to this release, which reads formats up to {VERSION_WITH_KIND}"
            );
            return Err(HeadError(text));
        }
        let (text, crc) = line.rsplit_once(" crc=").ok_or_else(|| wrong("the header is truncated"))?;
        if u32::from_str_radix(crc, 16) != Ok(crc32fast::hash(text.as_bytes())) {
            return Err(wrong("the header's checksum is wrong"));
        }
        let fields: BTreeMap<&str, &str> = text.split(' ').filter_map(|part| part.split_once('=')).collect();
        Self::of(&fields, version).ok_or_else(|| wrong("a header field is missing or invalid"))
    }

    fn of(fields: &BTreeMap<&str, &str>, version: &str) -> Option<Self> {
        let has_archive = version != VERSION_WITHOUT_ARCHIVE;
        let text = |name: &str| fields.get(name).copied();
        let number = |name: &str| text(name)?.parse::<u64>().ok();
        let position =
            |name: &str, default: u64| if has_archive { number(name).map(Seq) } else { Some(Seq(default)) };
        let point = |prefix: &str| {
            Some(Point {
                index: number(&format!("{prefix}index"))?,
                seq: Seq(number(&format!("{prefix}seq"))?),
                digest: u128::from_str_radix(text(&format!("{prefix}digest"))?, 16).ok()?,
                archived: position(&format!("{prefix}archived"), 0)?,
            })
        };
        let named = || BackupKind::NAMED.into_iter().find(|(name, _)| Some(*name) == text("kind"));
        Some(Self {
            kind: if version == VERSION_WITH_KIND { named()?.1 } else { BackupKind::Plain },
            cluster: ClusterId(uuid::Uuid::parse_str(text("cluster")?).ok()?.as_u128()),
            member: number("member")?,
            at: UtcMillis(text("at-ms")?.parse().ok()?),
            base: point("after-"),
            has_state: number("state")? == 1,
            ledger_start: Seq(number("ledger-start")?),
            archive_start: position("archive-start", 1)?,
            end: point("")?,
        })
    }
}

fn point(prefix: &str, point: &Point) -> String {
    let Point { index, seq, digest, .. } = point;
    format!(" {prefix}index={index} {prefix}seq={seq} {prefix}digest={digest:032x}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn head(base: Option<Point>) -> Head {
        let end = Point { index: 70, seq: Seq(1234), digest: 0xabc, archived: Seq(90) };
        let (cluster, at) = (ClusterId(7 << 64), UtcMillis(-5));
        Head {
            kind: BackupKind::Plain,
            cluster,
            member: 3,
            at,
            base,
            has_state: base.is_none(),
            ledger_start: Seq(1),
            archive_start: Seq(4),
            end,
        }
    }

    #[test]
    fn a_header_round_trips_and_a_bit_flip_is_detected() {
        for base in [None, Some(Point { index: 1, seq: Seq(2), digest: u128::MAX, archived: Seq(3) })] {
            let line = head(base).to_string();
            assert!(line.len() < MAX_LINE_BYTES);
            assert_eq!(Head::parse(&format!("{line}\n")), Ok(head(base)));
            for offset in 0..line.len() {
                let mut bytes = line.clone().into_bytes();
                bytes[offset] ^= 1;
                let corrupt = String::from_utf8(bytes).expect("flipping the lowest bit keeps the line ASCII");
                assert!(Head::parse(&corrupt).is_err(), "{corrupt}");
            }
        }
    }

    #[test]
    fn a_cluster_without_an_archive_writes_format_1() {
        let end = Point { archived: Seq(0), ..head(None).end };
        let head = Head { archive_start: Seq(1), end, ..head(None) };
        let line = head.to_string();
        assert!(line.starts_with("holdfast-backup 1 ") && !line.contains("archive"), "{line}");
        assert_eq!(Head::parse(&line), Ok(head));
    }

    #[test]
    fn a_newer_format_is_reported_as_unknown_rather_than_corrupt() {
        let error = Head::parse("holdfast-backup 4 cluster=x").unwrap_err();
        assert!(error.to_string().contains("not known to this release"), "{error}");
        assert!(Head::parse("").is_err());
    }
}
