//! Finds the header among the first rows of a table.

use super::record::Record;

/// The number of rows with content that are searched. Reports put a few lines of titles and filters above their table.
const MAX_SEARCHED_ROWS: usize = 100;
/// A row with this many values is taken for a table row. Titles have one, and export details a label and a value.
const TABLE_VALUES: usize = 3;

/// A row that may be the header.
pub struct Candidate {
    /// The column names.
    pub names: Vec<String>,
    /// The number of rows with content above it.
    pub skipped_rows: usize,
    /// Whether it has the required columns.
    pub qualifies: bool,
}

impl Candidate {
    /// Returns the number of columns that have a name.
    pub fn named_columns(&self) -> usize {
        self.names.iter().filter(|name| !name.is_empty()).count()
    }
}

/// Returns the first row that qualifies, or else the first that looks like a table row. `read` yields the rows with content.
pub fn find(
    mut read: impl FnMut(&mut Record) -> Result<bool, String>,
    is_header: &dyn Fn(&[String]) -> bool,
) -> Result<Option<Candidate>, String> {
    let plausibility = |candidate: &Candidate| candidate.named_columns().min(TABLE_VALUES);
    let mut record = Record::default();
    let mut best: Option<Candidate> = None;
    for skipped_rows in 0..MAX_SEARCHED_ROWS {
        if !read(&mut record)? {
            break;
        }
        let names = record.names();
        let candidate = Candidate { qualifies: is_header(&names), names, skipped_rows };
        if candidate.qualifies {
            return Ok(Some(candidate));
        }
        if best.as_ref().is_none_or(|best| plausibility(&candidate) > plausibility(best)) {
            best = Some(candidate);
        }
    }
    Ok(best)
}
