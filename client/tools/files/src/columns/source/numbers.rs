//! Reads the current record's cells as numbers, with the decimal mark that the whole file proves.

use std::ops::ControlFlow;

use super::Source;
use crate::columns::cost::split_currency;
use crate::columns::header::Field;
use crate::columns::number::{DecimalMark, NumberError, proven_mark, scaled};
use crate::input::CellKind;
use crate::message::{Message, Quoted, codes, quoted};

/// The relative error that a spreadsheet's arithmetic leaves, as in 12.990000000000002.
const FLOAT_NOISE: f64 = 1e-12;

impl Source {
    /// Reads a cell as a whole number.
    pub fn whole(&mut self, column: usize) -> Result<i64, Message> {
        self.scaled(column, 0)
    }

    /// Reads a cell with up to `decimals` decimals, as a whole number of its last decimal place.
    pub fn scaled(&mut self, column: usize, decimals: u8) -> Result<i64, Message> {
        self.check_calculated(column)?;
        let mut result = self.scaled_with(column, self.given_mark, decimals);
        if result == Err(NumberError::Ambiguous) {
            let is_decided = self.has_three_decimals && self.text(column).contains('.');
            let mark = if is_decided { Some(DecimalMark::Point) } else { self.file_mark() };
            result = self.scaled_with(column, mark, decimals);
        }
        result.map_err(|error| {
            let (name, text) = (self.header.name(column), self.text(column));
            match (error, self.given_mark) {
                _ if text.is_empty() => codes::missing_cell(name),
                (NumberError::Invalid | NumberError::Fraction, _) if decimals > 0 => {
                    codes::not_decimal(name, quoted(text), decimals)
                }
                (NumberError::Invalid, Some(mark)) => {
                    codes::not_whole_with_mark(name, quoted(text), mark.name())
                }
                _ => number_fault(error, name, text),
            }
        })
    }

    /// Reads `number`, which is the amount in a cell without its currency, as a whole number of its last of `decimals` places.
    /// Further decimals are rounded.
    pub fn amount(
        &mut self,
        column: usize,
        number: &str,
        decimals: u8,
        has_point: bool,
    ) -> Result<i64, Message> {
        self.check_calculated(column)?;
        let mut result = if self.record.cell(column).is_some_and(|cell| cell.kind == CellKind::Number) {
            scaled(number, Some(DecimalMark::Point), decimals)
        } else {
            match scaled(number, self.given_mark, decimals) {
                Err(NumberError::Ambiguous) if has_point => {
                    scaled(number, Some(DecimalMark::Point), decimals)
                }
                Err(NumberError::Ambiguous) => scaled(number, self.cost_mark(column), decimals),
                result => result,
            }
        };
        // A calculated cost can have any number of decimals.
        if result == Err(NumberError::Fraction)
            && let Ok(value) = number.replacen(',', ".", 1).parse::<f64>()
        {
            let (rounded, line) = (format!("{value:.*}", usize::from(decimals)), self.record.line());
            if rounded.parse().is_ok_and(|it: f64| (it - value).abs() > value.abs() * FLOAT_NOISE) {
                self.warnings.once("rounded cost", || codes::rounded_cost(line, decimals));
            }
            result = scaled(&rounded, Some(DecimalMark::Point), decimals);
        }
        result.map_err(|error| {
            let (name, text) = (self.header.name(column), self.text(column));
            match error {
                NumberError::Invalid => {
                    codes::not_an_amount(name, quoted(text), "is not an amount such as 12.99")
                }
                NumberError::Fraction => codes::not_an_amount(name, quoted(text), "has too many decimals"),
                NumberError::OutOfRange | NumberError::Rounded | NumberError::Ambiguous => {
                    number_fault(error, name, text)
                }
            }
        })
    }

    /// Reads a cell as a number that is not negative.
    pub fn unsigned(&mut self, column: usize) -> Result<u64, Message> {
        let value = self.whole(column)?;
        self.not_negative(column, value)
    }

    /// Checks the `value` that was read from `column`.
    pub fn not_negative(&self, column: usize, value: i64) -> Result<u64, Message> {
        u64::try_from(value).map_err(|_| codes::negative(self.header.name(column), self.text(column)))
    }

    fn scaled_with(
        &self,
        column: usize,
        mark: Option<DecimalMark>,
        decimals: u8,
    ) -> Result<i64, NumberError> {
        let cell = self.record.cell(column).ok_or(NumberError::Invalid)?;
        match cell.kind {
            CellKind::Text => scaled(cell.text.trim(), mark, decimals),
            CellKind::Number => scaled(cell.text, Some(DecimalMark::Point), decimals),
            CellKind::Boolean | CellKind::Date | CellKind::Uncalculated | CellKind::Other => {
                Err(NumberError::Invalid)
            }
        }
    }

    /// Returns the decimal mark that some of the file's numbers prove and none contradicts. The first call reads the whole file, so
    /// the result does not depend on the order of the rows.
    fn file_mark(&mut self) -> Option<DecimalMark> {
        if let Some(mark) = self.file_mark {
            return mark;
        }
        let numbers = &[Field::Quantity, Field::SafetyStock, Field::BackorderLimit];
        let mut columns: Vec<usize> = self.mapping.columns_of(numbers).collect();
        if self.has_three_decimals {
            // Every quantity of such a file may be ambiguous, but its prices have two decimals.
            let is_money = |key: &str| {
                ["cost", "coste", "costo", "custo"].contains(&key)
                    || ["price", "precio", "preco"].iter().any(|it| key.starts_with(it))
            };
            columns.extend((0..self.header.width()).filter(|column| is_money(self.header.key(*column))));
        }
        let mark = self.proven_mark_in(&columns, |text| text);
        *self.file_mark.insert(mark)
    }

    fn cost_mark(&mut self, column: usize) -> Option<DecimalMark> {
        let mark =
            self.cost_mark.unwrap_or_else(|| self.proven_mark_in(&[column], |text| split_currency(text).0));
        *self.cost_mark.insert(mark)
    }

    /// Reads the whole file for the decimal mark of `columns`. `number` finds the number in a cell.
    fn proven_mark_in(&mut self, columns: &[usize], number: fn(&str) -> &str) -> Option<DecimalMark> {
        let mut proof: Option<(DecimalMark, u64, Quoted)> = None;
        let scanned = self.scan(|record| {
            let cells = columns.iter().filter_map(|column| record.cell(*column));
            for cell in cells.filter(|cell| cell.kind == CellKind::Text) {
                let Some(mark) = proven_mark(number(cell.text.trim())) else { continue };
                if proof.get_or_insert_with(|| (mark, record.line(), quoted(cell.text))).0 != mark {
                    proof = None;
                    return ControlFlow::Break(());
                }
            }
            ControlFlow::Continue(())
        });
        // A file that cannot be read to its end proves nothing. The main pass reports the error when it gets there.
        let proof = proof.filter(|_| scanned.is_ok());
        if let Some((mark, line, text)) = &proof {
            self.warnings.once("decimal mark", || codes::decimal_mark(mark.name(), line, text));
        }
        proof.map(|(mark, ..)| mark)
    }
}

fn number_fault(error: NumberError, column: &str, text: &str) -> Message {
    let value = quoted(text);
    match error {
        NumberError::Invalid => codes::not_whole(column, value),
        NumberError::Fraction => codes::fraction(column, value),
        NumberError::OutOfRange => codes::too_large(column, value),
        NumberError::Rounded => codes::rounded_number(column, value),
        NumberError::Ambiguous => codes::ambiguous_number(column, value),
    }
}
