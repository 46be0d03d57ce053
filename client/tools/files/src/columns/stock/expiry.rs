//! Finds the lots in a stock file that are past their date. They are on hand, but must not be sold.

use std::ops::ControlFlow;

use jiff::Timestamp;
use jiff::civil::Date;

use crate::columns::StockRow;
use crate::columns::meaning::{FileKind, Role, possible_dates, proves_order};
use crate::columns::number::is_digits;
use crate::columns::source::{Source, text_of};
use crate::message::{Message, argument, codes, quoted};

/// Systems write a date such as 1899-12-30 or 1970-01-01 for goods that do not expire.
const FIRST_REAL_YEAR: i16 = 1990;

pub struct ExpiredLots {
    /// The column of the dates.
    column: Option<usize>,
    /// Set at the first line, because the chain's time zone is not known when the file is opened.
    today: Option<Date>,
    /// Whether the file's dates have the day first. The outer `None` means that no date has needed it yet.
    is_day_first: Option<Option<bool>>,
}

impl ExpiredLots {
    pub fn new(source: &Source) -> Self {
        let column = source.header.with_role(Role::Expiry, FileKind::Stock).first().copied();
        Self { column, today: None, is_day_first: None }
    }

    pub fn has_dates(&self) -> bool {
        self.column.is_some()
    }

    /// Returns a refusal if the current record, which states `row`, has expired. A date that stays ambiguous counts as its earlier reading.
    pub fn check(&mut self, source: &Source, row: &StockRow) -> Option<Message> {
        let column = self.column.filter(|_| row.on_hand > Some(0))?;
        let today = *self.today.get_or_insert_with(|| source.items.date_at(Timestamp::now()));
        let text = source.text(column);
        let date = match possible_dates(text)[..] {
            [day_first, month_first] if (day_first < today) != (month_first < today) => {
                match self.is_day_first.get_or_insert_with(|| date_order(source, column)) {
                    Some(true) => day_first,
                    Some(false) => month_first,
                    None => day_first.min(month_first),
                }
            }
            [date, ..] => date,
            [] => end_of_month(text)?,
        };
        let name = source.header.name(column);
        (date < today && date.year() >= FIRST_REAL_YEAR).then(|| {
            let (date, ignore) =
                (text.trim_end_matches("T00:00:00"), format!("--ignore-column {}", argument(name)));
            codes::expired_lot(source.record.line(), &row.item, date, quoted(name), "--block-expired", ignore)
        })
    }
}

fn date_order(source: &Source, column: usize) -> Option<bool> {
    let mut order = None;
    // If the file is unreadable, the main pass reports that when it gets there.
    let _ = source.scan(|record| {
        order = proves_order(text_of(record, column));
        if order.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    order
}

/// Reads `01/2027`, `01/27`, `2027-01` and `ene-27`, as medicines are dated.
fn end_of_month(text: &str) -> Option<Date> {
    let (first, second) = text.split_once(['/', '-', '.', ' '])?;
    let (month, year) = if first.len() == 4 && is_digits(first) { (second, first) } else { (first, second) };
    Some(possible_dates(&format!("28/{month}/{year}")).first()?.last_of_month())
}
