//! Warns of the lots in a stock file that are past their date. They are on hand, so they are imported, but they must not be sold.

use holdfast_model::Unit;
use jiff::civil::Date;

use crate::columns::StockRow;
use crate::columns::header::Header;
use crate::columns::meaning::{FileKind, Role, possible_dates};
use crate::columns::source::Source;
use crate::columns::units;
use crate::columns::warnings::Warnings;
use crate::message::{Message, codes};

/// The most lots that get a warning each.
const MAX_NAMED_LOTS: usize = 10;
/// Systems write a date such as 1899-12-30 or 1970-01-01 for goods that do not expire.
const FIRST_REAL_YEAR: i16 = 1990;

pub struct ExpiredLots {
    /// The column of the dates, and today's.
    dates: Option<(usize, Date)>,
    named: Vec<Message>,
    unnamed: u64,
}

impl ExpiredLots {
    pub fn new(header: &Header) -> Self {
        let column = header.with_role(Role::Expiry, FileKind::Stock).first().copied();
        Self {
            dates: column.map(|column| (column, jiff::Zoned::now().date())),
            named: Vec::new(),
            unnamed: 0,
        }
    }

    /// Notes the current record, which states `row` with the quantity in `quantity`, if it has expired however its date is read.
    pub fn check(&mut self, source: &Source, quantity: usize, row: &StockRow) {
        let Some((column, today)) = self.dates.filter(|_| row.on_hand > Some(0)) else { return };
        let latest = possible_dates(source.text(column)).into_iter().max();
        if !latest.is_some_and(|date| date < today && date.year() >= FIRST_REAL_YEAR) {
            return;
        }
        if self.named.len() == MAX_NAMED_LOTS {
            self.unnamed += 1;
            return;
        }
        let unit = units::stated(source, quantity).or_else(|| source.unit_of(&row.item).map(Unit::name));
        let (line, date) = (source.record.line(), source.text(column).trim_end_matches("T00:00:00"));
        self.named.push(codes::expired_units(
            line,
            &row.item,
            source.text(quantity),
            unit.unwrap_or("units"),
            date,
        ));
    }

    pub fn finish(&mut self, warnings: &mut Warnings) {
        let more =
            Some(std::mem::take(&mut self.unnamed)).filter(|count| *count > 0).map(codes::more_expired);
        warnings.extend(self.named.drain(..).chain(more));
    }
}
