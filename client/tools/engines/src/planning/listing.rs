//! Shows the first lines of a plan, and saves all of them.

use std::path::{Path, PathBuf};

use serde::Serialize;
use serde_json::{Value, json};

use super::left_out::LeftOut;
use super::past_sales::SalesReport;
use crate::cluster::known_items::Units;
use crate::export::{self, Column};
use crate::files::paths::check_outputs;
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::sparse_table;

/// The columns of the plans that are quantities of a line's item.
const QUANTITIES: [&str; 8] = [
    "soldPerDay",
    "onHand",
    "likelyErrorQty",
    "qty",
    "lowStockAt",
    "current",
    "safetyStock",
    "rankingBuffer",
];

/// How a plan is shown and saved.
#[derive(Debug)]
pub struct Listing {
    /// Maximum number of lines to show.
    pub limit: usize,
    /// Write every line to this file.
    pub to: Option<PathBuf>,
}

impl Listing {
    /// Refuses a `--to` that would overwrite `input`.
    pub(super) fn check_input(&self, input: &Path) -> CliResult {
        check_outputs(input, self.to.as_deref().as_slice())
    }

    pub(super) fn save<T: Serialize>(
        &self,
        columns: &'static [Column],
        lines: impl Iterator<Item = Result<T, Failure>>,
    ) -> CliResult {
        let (Some(path), mut read) = (&self.to, Ok(())) else { return Ok(()) };
        export::save(
            path,
            columns,
            lines.map_while(|line| line.map_err(|failure| read = Err(failure)).ok()),
        )?;
        read
    }

    /// Prints the first of `total` lines, with `titles` for the first of `columns`, and `optional` ones for the next if they have values.
    /// With `-o json`, it prints `summary` with the findings about the input and the lines.
    pub(super) fn print<T: Serialize>(
        &self,
        out: &Output,
        (columns, titles, optional): (&[Column], &[&str], &[&str]),
        (lines, total): (impl Iterator<Item = Result<T, Failure>>, usize),
        units: &Units,
        mut summary: Value,
        (left_out, sales): (&LeftOut, Option<&SalesReport>),
    ) -> CliResult {
        let listed: Vec<Value> =
            lines.take(self.limit).map(|line| Ok(json!(line?))).collect::<Result<_, Failure>>()?;
        if out.is_json() {
            summary["leftOut"] = json!(left_out);
            if let Some(sales) = sales {
                summary["sales"] = json!(sales);
            }
            (summary["unlistedLines"], summary["lines"]) = (json!(total - listed.len()), Value::from(listed));
            return out.json(&summary);
        }
        left_out.notes().for_each(|note| out.note(&note));
        if !listed.is_empty() {
            let cells =
                listed.iter().map(|line| columns.iter().map(|(name, _)| cell(line, name, units)).collect());
            out.line(&sparse_table(titles, optional, cells.collect()).trim_fmt())?;
        }
        if total > listed.len() && self.limit > 0 {
            out.note(&format!(
                "showing the first {} of {total} lines; raise --limit, or save all with --to",
                listed.len()
            ));
        }
        Ok(())
    }
}

fn cell(line: &Value, column: &str, units: &Units) -> String {
    let (value, item) = (&line[column], line["itemId"].as_str().unwrap_or_default());
    match (value, value.as_f64().zip(units.of(item))) {
        (Value::Null, _) => String::new(),
        (Value::String(text), _) => text.clone(),
        (_, Some((qty, _))) if QUANTITIES.contains(&column) => units.amount(qty.round() as i64, item),
        (other, _) => other.to_string(),
    }
}
