//! Notices a till whose quantities have the opposite sign, as in a log of stock changes, where a sale is negative.

use std::collections::BTreeMap;

use super::mapping::Mapping;
use super::row::Row;

/// The types that a negative quantity turns into their opposite, with what their rows are then booked as.
const REVERSIBLE: [(&str, &str); 3] = [
    ("SALE", "returns"),
    ("RECEIPT", "adjustments that lower the stock"),
    ("WASTE", "adjustments that raise the stock"),
];

/// For each of [`REVERSIBLE`], the number of a source's rows, and how many of them are negative.
#[derive(Default)]
pub struct Signs(BTreeMap<(&'static str, &'static str), (usize, usize)>);

impl Signs {
    pub fn add(&mut self, mapping: &Mapping, row: &Row) {
        let Row::Event(event) = row else { return };
        let (stated, booked) = (mapping.kind(&event.fields), &event.members["type"]);
        if let Some(kind) = REVERSIBLE.into_iter().find(|(kind, _)| *kind == stated && booked != "VOID") {
            let (rows, negative) = self.0.entry(kind).or_default();
            *rows += 1;
            *negative += usize::from(*booked != stated);
        }
    }

    /// Describes the types of which most rows are negative.
    pub fn warnings(&self) -> Vec<String> {
        let reversed = self.0.iter().filter(|(_, (rows, negative))| 2 * negative > *rows);
        let describe = |((kind, result), (rows, negative)): (&(&str, &str), &(usize, usize))| {
            format!(
                "{negative} of {rows} {kind} rows have a negative quantity, and would be booked as {result}; if the till's quantities \
                 are signed, reverse their sign in the query or the export, as with -quantity AS qty"
            )
        };
        reversed.map(describe).collect()
    }
}
