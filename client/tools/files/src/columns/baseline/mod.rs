//! An export's *baseline*: one cell on each line that records what the line said when it was exported. An import into the same
//! cluster compares the line with it, and applies only the cells that were edited.
//!
//! The cell is a word such as `hf_1x9k2p_m5f0a1b2_3f_8ke1qz_p02m7c_c_c_c_4h2kq9x`, which a spreadsheet leaves as it is. Its numbers are
//! in base 36: the cluster, the time, the sequence number, the store, the item, the line's values, and a checksum.

mod conversion;
mod lists;
mod restore;
mod rows;

use std::fmt::{self, Display, Write};
use std::sync::Arc;

use holdfast_model::{Seq, UtcMillis};
use xxhash_rust::xxh3::xxh3_64;

pub use self::lists::{entry_baseline, store_baseline};
pub(super) use self::lists::{keep_edited_entry, keep_edited_store};
pub use self::restore::Originals;
pub(super) use self::restore::restore_line;
pub use self::rows::row_baseline;
pub(super) use self::rows::{RowColumns, keep_edited_name, keep_edited_row};
use super::source::Source;
use crate::message::{Message, codes, quoted};

/// The name of the column.
pub const BASELINE: &str = "baseline";
/// The label of lines in which nothing was edited.
pub const NOT_EDITED: &str = "not edited";
const PREFIX: &str = "hf";
/// A spreadsheet that fills cells counts up a number at their end, so a letter follows the checksum.
const SUFFIX: char = 'x';

/// The point of a cluster's history at which a file was exported.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ExportPoint {
    /// The cluster's time.
    pub at: UtcMillis,
    /// The ledger's last record.
    pub seq: Seq,
}

/// The baseline of a line: its state at the time of the export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Baseline {
    cluster: i64,
    point: ExportPoint,
    store: i64,
    item: i64,
    /// A value that is missing at the end is 0.
    values: Vec<i64>,
}

/// A hash of 31 bits. It guards against accidents, and not against forgery.
fn digest(text: &str) -> i64 {
    (xxh3_64(text.as_bytes()) >> 33).cast_signed()
}

/// The form in which a text is compared. A spreadsheet saves `010` as 10 and `1.10` as 1.1, which is no edit.
fn as_saved(text: &str) -> String {
    let number = text.trim().replace(',', ".").parse::<f64>();
    number.map_or_else(|_| text.to_owned(), |number| number.to_string())
}

impl Baseline {
    fn new(epoch: &str, point: ExportPoint, [store, item]: [&str; 2], mut values: Vec<i64>) -> Self {
        while values.pop_if(|value| *value == 0).is_some() {}
        Self { cluster: digest(epoch), point, store: digest(store), item: digest(item), values }
    }

    fn value(&self, index: usize) -> i64 {
        self.values.get(index).copied().unwrap_or(0)
    }

    fn parse(text: &str) -> Option<Self> {
        let text = text.to_ascii_lowercase();
        let (body, checksum) = text.strip_suffix(SUFFIX)?.rsplit_once('_')?;
        let number = |part: &str| i64::from_str_radix(part, 36).ok();
        let numbers: Vec<i64> = body.split('_').skip(1).map(number).collect::<Option<_>>()?;
        let [cluster, at, seq, store, item, ref values @ ..] = numbers[..] else { return None };
        let point = ExportPoint { at: UtcMillis(at), seq: Seq(seq.try_into().ok()?) };
        (number(checksum)? == digest(body)).then(|| Self {
            cluster,
            point,
            store,
            item,
            values: values.to_vec(),
        })
    }
}

fn push_number(text: &mut String, number: i64) {
    text.push_str(if number < 0 { "_-" } else { "_" });
    let (start, mut rest) = (text.len(), number.unsigned_abs());
    loop {
        text.insert(start, char::from_digit((rest % 36) as u32, 36).expect("it is below the radix"));
        rest /= 36;
        if rest == 0 {
            return;
        }
    }
}

impl Display for Baseline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = PREFIX.to_owned();
        let head = [self.cluster, self.point.at.0, self.point.seq.0.cast_signed(), self.store, self.item];
        for number in head.iter().chain(&self.values) {
            push_number(&mut text, *number);
        }
        let checksum = digest(&text);
        push_number(&mut text, checksum);
        f.write_str(&text)?;
        f.write_char(SUFFIX)
    }
}

/// A summary of a file's baselines.
#[derive(Debug, Clone, Copy, Default)]
pub struct BaselineSummary {
    /// Whether a line is from an export of this cluster.
    pub is_own: bool,
    /// Whether a line is from an export of another.
    pub is_foreign: bool,
    /// Whether a line that was compared has been edited or added.
    pub has_edits: bool,
    /// The latest point among the lines that were compared.
    pub latest: Option<ExportPoint>,
}

/// Reads the baselines of a file's lines.
#[derive(Default)]
pub struct Baselines {
    pub(super) column: Option<usize>,
    /// Whether `--ignore-column` names the column. Every cell then applies, and the baseline only restores its text.
    pub(super) is_ignored: bool,
    /// The texts by which the changes of a spreadsheet are recognised.
    pub originals: Arc<Originals>,
    /// Whether the current line has the item that its baseline records.
    pub(super) has_exported_item: bool,
    /// The cluster that is imported into.
    cluster: Option<i64>,
    /// Whether only the edited cells apply.
    applies: bool,
    current: Option<Result<Baseline, ()>>,
    pub(super) summary: BaselineSummary,
}

/// How a line relates to its baseline.
pub(super) enum Comparison {
    /// It has none that applies, so all of its cells do.
    None,
    /// The baseline is that of another item.
    OtherItem,
    Own(Baseline),
}

impl Baselines {
    /// Whether the file has the column.
    pub fn are_present(&self) -> bool {
        self.column.is_some()
    }

    /// Names the cluster by its epoch. Unless `applies` is set, baselines are only noticed.
    pub fn compare_with(&mut self, epoch: &str, applies: bool) {
        (self.cluster, self.applies) = (Some(digest(epoch)), applies && !self.is_ignored);
    }

    /// Takes note of the next line's cell.
    pub(super) fn start_line(&mut self, cell: &str) {
        let is_baseline = cell.get(..3).is_some_and(|start| start.eq_ignore_ascii_case("hf_"));
        self.current = is_baseline.then(|| Baseline::parse(cell).ok_or(()));
        if let Some(Ok(baseline)) = self.current.as_ref().filter(|_| !self.is_ignored) {
            self.summary.is_own |= Some(baseline.cluster) == self.cluster;
            self.summary.is_foreign |= Some(baseline.cluster) != self.cluster;
        }
    }

    /// Whether the current line's baseline records this ID, which is then genuine however damaged it looks.
    pub(super) fn records(&self, id: &str) -> bool {
        matches!(&self.current, Some(Ok(it)) if [it.store, it.item].contains(&digest(id)))
    }
}

/// Compares the IDs of the current line with its baseline. A line of another store is a copy, as for a new store.
fn compare(source: &mut Source, [store, item]: [&str; 2]) -> Result<Comparison, Message> {
    let baselines = &mut source.baselines;
    let Some(column) = baselines.column.filter(|_| baselines.applies) else { return Ok(Comparison::None) };
    let comparison = match &baselines.current {
        Some(Err(())) => return Err(codes::corrupt_baseline(quoted(source.header.name(column)))),
        Some(Ok(it)) if Some(it.cluster) == baselines.cluster && it.item != digest(item) => {
            Comparison::OtherItem
        }
        Some(Ok(it)) if Some(it.cluster) == baselines.cluster && it.store == digest(store) => {
            baselines.summary.latest = baselines.summary.latest.max(Some(it.point));
            return Ok(Comparison::Own(it.clone()));
        }
        Some(Ok(_)) | None => Comparison::None,
    };
    baselines.summary.has_edits = true;
    Ok(comparison)
}
