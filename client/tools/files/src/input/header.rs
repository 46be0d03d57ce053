//! Finds the header among the first rows of a table.

use super::record::Record;

/// The number of rows with content that are searched. Reports put a few lines of titles and filters above their table.
const MAX_SEARCHED_ROWS: usize = 100;
/// A row with this many values is taken for a table row. Titles have one, and export details a label and a value.
const TABLE_VALUES: usize = 3;

/// The length up to which the text above a table is collected. A document names its kind early.
const MAX_TITLE_BYTES: usize = 200;

/// A row that may be the header.
pub struct Candidate {
    /// The column names.
    pub names: Vec<String>,
    /// The number of rows with content above it.
    pub skipped_rows: usize,
    /// The start of the text in the rows above it.
    pub title: String,
    /// Whether it has the required columns.
    pub qualifies: bool,
}

impl Candidate {
    /// Returns the number of columns that have a name.
    pub fn named_columns(&self) -> usize {
        self.names.iter().filter(|name| !name.is_empty()).count()
    }
}

/// Returns the first row that qualifies, or else the first rows that do together, or else the first that looks like a table row.
/// `read` yields the rows with content.
pub fn find(
    mut read: impl FnMut(&mut Record) -> Result<bool, String>,
    is_header: &dyn Fn(&[String]) -> bool,
) -> Result<Option<Candidate>, String> {
    let plausibility = |candidate: &Candidate| candidate.named_columns().min(TABLE_VALUES);
    let mut record = Record::default();
    let (mut best, mut joined): (Option<Candidate>, Option<Candidate>) = (None, None);
    let (mut above, mut title) = (Vec::new(), String::new());
    for skipped_rows in 0..MAX_SEARCHED_ROWS {
        if !read(&mut record)? {
            break;
        }
        let names = record.names();
        let candidate = Candidate { qualifies: is_header(&names), names, skipped_rows, title: title.clone() };
        if candidate.qualifies {
            return Ok(Some(candidate));
        }
        let together = join_rows(&above, &candidate.names);
        if joined.is_none() {
            let names = together.clone().filter(|names| is_header(names));
            joined =
                names.map(|names| Candidate { names, skipped_rows, title: title.clone(), qualifies: true });
        }
        above = together.unwrap_or_else(|| candidate.names.clone());
        for text in candidate.names.iter().filter(|text| !text.is_empty()) {
            if title.len() + text.len() < MAX_TITLE_BYTES {
                title.extend([if title.is_empty() { "" } else { " " }, text]);
            }
        }
        if best.as_ref().is_none_or(|best| plausibility(&candidate) > plausibility(best)) {
            best = Some(candidate);
        }
    }
    Ok(joined.or(best))
}

/// Joins a header of two rows, whose upper cells span either both rows or several columns. A lower name that occurs twice, such as
/// `Quantity` below both `Opening` and `Closing`, gets its upper one too.
fn join_rows(upper: &[String], lower: &[String]) -> Option<Vec<String>> {
    fn cell(row: &[String], column: usize) -> &str {
        row.get(column).map_or("", String::as_str)
    }
    let spans_rows = upper.iter().zip(lower).any(|(upper, lower)| !upper.is_empty() && lower.is_empty());
    if !spans_rows || lower.iter().any(|name| !name.is_empty() && !name.contains(char::is_alphabetic)) {
        return None;
    }
    let mut uses = std::collections::HashMap::<&str, usize>::new();
    for name in lower {
        *uses.entry(name).or_default() += 1;
    }
    let mut group = "";
    let name = |column: usize| {
        if !cell(upper, column).is_empty() {
            group = cell(upper, column);
        }
        match cell(lower, column) {
            "" => cell(upper, column).to_owned(),
            name if uses[name] > 1 => format!("{group} {name}"),
            name => name.to_owned(),
        }
    };
    Some((0..upper.len().max(lower.len())).map(name).collect())
}
