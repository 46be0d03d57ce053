//! Reads the lot and the expiry date of a line, in stock files and in lists of transfers.

use std::cell::OnceCell;
use std::ops::ControlFlow;

use holdfast_model::{Lot, LotCode};

use super::header::{Field, Header};
use super::lists::DateOrder;
use super::number::scaled;
use super::sales::sale_times::{TimeColumns, proven_order};
use super::source::{Source, text_of};
use crate::lots::{ExpiryError, is_blank, is_expiry_column, is_lot_column, may_have_serials, parse_expiry};
use crate::message::{Message, codes, quoted};

/// A file's columns of lots.
#[derive(Default)]
pub struct LotColumns {
    code: Option<usize>,
    expiry: Option<usize>,
    /// The value of `--date-order`.
    given_order: Option<bool>,
    /// Whether the file's dates prove that the day comes first. It is found when a date needs it.
    proven_order: OnceCell<Option<bool>>,
}

impl LotColumns {
    /// The fields that `--column` can name.
    pub const FIELDS: [Field; 2] = [Field::Lot, Field::ExpiresOn];

    /// Finds the columns. Fails if several compete.
    pub fn find(header: &Header, order: Option<DateOrder>) -> Result<Self, Message> {
        let named = |accepts: fn(&str) -> bool| {
            let is_named = |at: &usize| accepts(header.name(*at)) && !header.is_claimed_for_other(*at);
            Vec::from_iter((0..header.width()).filter(is_named))
        };
        let mut dates = named(is_expiry_column);
        // Odoo exports a lot's best-before date beside the one that ends its sale.
        let is_advice =
            |at: &usize| ["bestbefore", "preferente"].iter().any(|it| header.key(*at).contains(it));
        if !dates.iter().all(is_advice) {
            dates.retain(|at| !is_advice(at));
        }
        Ok(Self {
            code: header.pick(Field::Lot, named(is_lot_column))?,
            expiry: header.pick(Field::ExpiresOn, dates)?,
            given_order: order.map(|order| order == DateOrder::DayFirst),
            proven_order: OnceCell::new(),
        })
    }

    /// Leaves a column such as `Lot/Serial Number` unread if no line has more than one unit in the `quantities`.
    pub fn skip_serials(&mut self, source: &Source, quantities: &[usize]) {
        let header = &source.header;
        let is_open = |at: &usize| may_have_serials(header.name(*at)) && !header.is_chosen(Field::Lot);
        let Some(code) = self.code.filter(is_open) else { return };
        let mut has_lots = false;
        let scanned = source.scan(|record| {
            let is_several = |at: &usize| {
                let text = text_of(record, *at);
                text.contains(char::is_numeric) && !matches!(scaled(text, None, 3), Ok(-1000 | 0 | 1000))
            };
            has_lots = !is_blank(text_of(record, code)) && quantities.iter().any(is_several);
            if has_lots { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        self.code.take_if(|_| matches!(scanned, Ok(true)) && !has_lots);
    }

    /// Returns each column with its field.
    pub fn fields(&self) -> impl Iterator<Item = (Field, usize)> {
        Self::FIELDS.into_iter().zip([self.code, self.expiry]).filter_map(|(field, at)| Some((field, at?)))
    }

    /// Reads the current record's lot, if it has a code or a date.
    pub fn read(&self, source: &mut Source) -> Result<Option<Lot>, Message> {
        let code = self.code.filter(|column| !is_blank(source.text(*column)));
        let code = code.map(|column| read_code(source, column)).transpose()?;
        let date = self.expiry.map(|column| self.read_date(source, column)).transpose()?;
        Ok(Lot::of(code, date.flatten()))
    }

    fn read_date(&self, source: &Source, column: usize) -> Result<Option<i32>, Message> {
        let (name, text) = (source.header.name(column), source.unescaped(column));
        let mut date = parse_expiry(&text, self.given_order);
        if date == Err(ExpiryError::Ambiguous) {
            let dates = TimeColumns { date: Some(column), time: None };
            date = parse_expiry(&text, *self.proven_order.get_or_init(|| proven_order(source, dates).ok()?));
        }
        date.map_err(|error| match error {
            ExpiryError::Ambiguous => codes::ambiguous_date(name, quoted(&text)),
            ExpiryError::Invalid => codes::not_an_expiry_date(name, quoted(&text)),
        })
    }
}

/// A recall finds a lot by its code, so one that a spreadsheet has rounded or made a date is refused like an ID.
fn read_code(source: &mut Source, column: usize) -> Result<LotCode, Message> {
    // A column of numbers with gaps is often written as `2401.0`.
    let rules = source.id_rules;
    source.id_rules.strips_point_zero = !source.raw;
    let code = source.id(column, |text| LotCode::new(text).map_err(|it| codes::invalid_id(it.to_string())));
    source.id_rules = rules;
    code
}
