//! Keeps `import` from reading a sales log as stock. A stock file may have dates and repeated rows too, so neither is proof alone.

use std::collections::HashMap;
use std::ops::ControlFlow;

use jiff::civil::Date;

use super::candidates;
use super::layout::Layout;
use crate::FileError;
use crate::columns::header::{Header, STORE_NAMES, is_listed};
use crate::columns::meaning::with_iso_date;
use crate::columns::sales::QUANTITY;
use crate::columns::sales::past_sales::item_candidates;
use crate::columns::sales::sale_times::{DATE, TIME, TimeColumns};
use crate::columns::source::{Source, text_of};
use crate::columns::vocabulary;
use crate::columns::words::{
    AVAILABLE, AVAILABLE_ES_PT, COUNTED, COUNTED_ES_PT, IN_STOCK_ES_PT, LINE_ITEM, LOT_WORDS, ON_HAND,
    OTHER_SOLD, PLACE, PLACE_ES_PT, RECEIPT, RECEIPT_ES_PT, RECEIPT_ID, SALE_DATE, SOLD, SOLD_ES_PT, STOCK,
    STOCK_ES_PT, TILL_RECEIPT,
};
use crate::input::Record;
use crate::message::{argument, codes, quoted};

/// The names of quantities that cannot be sales.
pub const BALANCES: [&str; 8] =
    [ON_HAND, AVAILABLE, AVAILABLE_ES_PT, STOCK, STOCK_ES_PT, IN_STOCK_ES_PT, COUNTED, COUNTED_ES_PT];
/// The rows that are followed through the file, which bounds the memory of the check.
const SAMPLED_ROWS: usize = 10_000;
/// A row is seldom stocked in this many lots of different dates.
const MANY_DATES: usize = 6;
/// Fewer repeats than this may be mistakes in a stock file.
const MANY_REPEATS: usize = 20;

/// Judges by its lines a file whose header fits both stock and sales.
pub struct SalesLogCheck {
    times: TimeColumns,
    store: Option<usize>,
    item: usize,
    quantity: usize,
    /// The first distinct times of each sampled row.
    rows: HashMap<(String, String), Vec<String>>,
    lines: usize,
    /// The lines that state a row again, at another time.
    repeats: usize,
    single_units: usize,
    has_time_of_day: bool,
}

impl SalesLogCheck {
    /// Fails for a sales log. If that depends on the lines of a pipe, the caller must pass them to the result.
    pub fn start(source: &Source) -> Result<Option<Self>, FileError> {
        let header = &source.header;
        let is_any = |column: usize, lists: &[&str]| lists.iter().any(|keys| header.is_named(column, keys));
        let first = |names| header.candidates(names).first().copied();
        if Layout::of(header) != Layout::Plain {
            return Ok(None);
        }
        let quantity = candidates::quantity(header, Layout::Plain, &|columns| source.sample(columns)).ok();
        let quantity =
            quantity.or_else(|| first(&QUANTITY).filter(|_| header.unclaimed(&BALANCES).is_empty()));
        let Some(quantity) = quantity.filter(|column| !is_any(*column, &BALANCES)) else { return Ok(None) };

        let (times, store) = (TimeColumns { date: first(&DATE), time: first(&TIME) }, first(&STORE_NAMES));
        let is_dated = times.date.or(times.time).is_some();
        let may_be_log = is_dated && !has_lots(header, store);
        let mut proofs = header.unclaimed(&[SALE_DATE, TILL_RECEIPT, LINE_ITEM]);
        if is_dated && is_any(quantity, &[SOLD, SOLD_ES_PT, OTHER_SOLD]) {
            proofs.push(quantity);
        }
        if may_be_log {
            proofs.extend(header.unclaimed(&[RECEIPT_ID, RECEIPT, RECEIPT_ES_PT]));
        }
        if let Some(&column) =
            proofs.iter().find(|column| !source.can_reread() || source.has_values(**column))
        {
            return Err(refusal(source, &format!("it has the column {}", quoted(header.name(column)))));
        }

        let Some(&item) = item_candidates(header).first().filter(|_| may_be_log) else { return Ok(None) };
        let mut check = Self {
            times,
            store,
            item,
            quantity,
            rows: HashMap::new(),
            lines: 0,
            repeats: 0,
            single_units: 0,
            has_time_of_day: false,
        };
        let is_scanned = source.scan(|record| {
            check.add(record);
            ControlFlow::Continue(())
        })?;
        if is_scanned { check.finish(source).map(|()| None) } else { Ok(Some(check)) }
    }

    pub fn add(&mut self, record: &Record) {
        let store = self.store.map_or("", |column| text_of(record, column));
        let row = (store.to_owned(), text_of(record, self.item).to_owned());
        if row.1.is_empty() || (self.rows.len() == SAMPLED_ROWS && !self.rows.contains_key(&row)) {
            return;
        }
        let (time, known) = (self.times.text(record), self.rows.entry(row).or_default());
        self.lines += 1;
        self.single_units += usize::from(text_of(record, self.quantity) == "1");
        self.has_time_of_day |= time.contains(':') && !time.contains("00:00:00");
        if !time.is_empty() && !known.contains(&time) {
            self.repeats += usize::from(!known.is_empty());
            if known.len() < MANY_DATES {
                known.push(time);
            }
        }
    }

    pub fn finish(self, source: &Source) -> Result<(), FileError> {
        let is_series = |times: &Vec<String>| times.len() == MANY_DATES || has_close_dates(times);
        let often_repeats = self.repeats * 5 >= self.lines
            && self.rows.values().any(|times| is_series(times) || (self.has_time_of_day && times.len() > 2));
        // In a short log of a wide range, few rows sell twice, but most lines are of one unit.
        let sells_singly = self.repeats >= MANY_REPEATS && self.single_units * 2 > self.lines;
        if often_repeats || sells_singly {
            return Err(refusal(source, "it lists the same items again and again at different times"));
        }
        Ok(())
    }
}

/// Returns whether a column explains why a row has several lines.
fn has_lots(header: &Header, store: Option<usize>) -> bool {
    (0..header.width()).filter(|column| Some(*column) != store && !header.is_claimed_for_other(*column)).any(
        |column| {
            [PLACE, PLACE_ES_PT].iter().any(|keys| header.is_named(column, keys))
                || vocabulary::words(header.name(column)).iter().any(|word| is_listed(LOT_WORDS, word))
        },
    )
}

/// Returns whether two of a row's times are on the same day or on consecutive days, in either order of day and month.
fn has_close_dates(times: &[String]) -> bool {
    [true, false].into_iter().any(|is_day_first| {
        let date = |time: &String| {
            with_iso_date(time, Some(is_day_first))?.get(.."2026-01-31".len())?.parse::<Date>().ok()
        };
        let mut dates = Vec::from_iter(times.iter().filter_map(date));
        dates.sort_unstable();
        dates.windows(2).any(|pair| (pair[1] - pair[0]).get_days() <= 1)
    })
}

fn refusal(source: &Source, evidence: &str) -> FileError {
    let path = source.path().to_string_lossy();
    source.failure(codes::sales_log(evidence, argument(&path)))
}
