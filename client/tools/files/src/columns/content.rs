//! Summarises the values of a column, for the cases in which its name does not say what it holds.

use super::ids::is_one_of;
use super::number::{NumberError, is_digits, whole};
use super::stock::layout::NOT_STOCKED;

/// The number of records that are summarised. The file is read a second time for them.
pub const SAMPLE_RECORDS: usize = 10_000;

const YES_OR_NO: [&str; 15] = [
    "yes",
    "no",
    "y",
    "n",
    "true",
    "false",
    "ja",
    "nein",
    "sí",
    "si",
    "sim",
    "não",
    "nao",
    "in stock",
    "out of stock",
];

/// Returns the content of each of the given columns. A pipe cannot be read twice, so its columns all appear empty.
pub type Sampler<'a> = &'a dyn Fn(&[usize]) -> Vec<Content>;

/// The number of cells of each kind in a column.
#[derive(Debug, Clone, Copy, Default)]
pub struct Content {
    words_for_yes_or_no: usize,
    zeros_and_ones: usize,
    other_whole_numbers: usize,
    /// The whole numbers that are written like money, such as `5.00`.
    with_cents: usize,
    not_stocked: usize,
    /// Text and fractions.
    others: usize,
    /// The cells of any kind that contain a digit.
    with_digits: usize,
}

impl Content {
    /// Counts one cell.
    pub fn add(&mut self, text: &str) {
        self.with_digits += usize::from(text.contains(char::is_numeric));
        match whole(text, None) {
            _ if text.is_empty() => {}
            Ok(value) => {
                *if matches!(value, 0 | 1) {
                    &mut self.zeros_and_ones
                } else {
                    &mut self.other_whole_numbers
                } += 1;
                let fraction = text.rsplit_once(['.', ',']).map_or("", |(_, fraction)| fraction);
                self.with_cents += usize::from(fraction.len() == 2 && is_digits(fraction));
            }
            Err(NumberError::Ambiguous) => self.other_whole_numbers += 1,
            Err(_) if is_one_of(&YES_OR_NO, text) => self.words_for_yes_or_no += 1,
            Err(_) if text.eq_ignore_ascii_case(NOT_STOCKED) => self.not_stocked += 1,
            Err(_) => self.others += 1,
        }
    }

    /// Returns whether the column has a whole number that cannot be a flag.
    pub fn has_counts(self) -> bool {
        self.other_whole_numbers > 0
    }

    /// Returns whether the column has the words that Shopify writes only under a location.
    pub fn has_not_stocked(self) -> bool {
        self.not_stocked > 0
    }

    /// Returns the number of cells that are not empty.
    pub fn filled(self) -> usize {
        self.words_for_yes_or_no
            + self.zeros_and_ones
            + self.other_whole_numbers
            + self.not_stocked
            + self.others
    }

    /// Returns whether the column has only words such as `yes` and `no`.
    pub fn is_yes_or_no(self) -> bool {
        self.words_for_yes_or_no > 0 && self.zeros_and_ones + self.other_whole_numbers + self.others == 0
    }

    /// Returns whether the column has values, and none of them is a number other than 0 or 1.
    pub fn may_be_flag(self) -> bool {
        self.words_for_yes_or_no + self.zeros_and_ones > 0 && !self.has_counts()
    }

    /// Returns whether the column has text without a single digit, as remarks do.
    pub fn is_only_text(self) -> bool {
        self.words_for_yes_or_no + self.others > 0 && self.with_digits + self.not_stocked == 0
    }

    /// Returns whether the column has whole numbers, and little else.
    pub fn may_be_stock(self) -> bool {
        self.zeros_and_ones + self.other_whole_numbers > 0 && !self.is_unlike_stock()
    }

    /// Returns whether most values are text, fractions or amounts of money. A few of those are only faulty rows.
    pub fn is_unlike_stock(self) -> bool {
        let stock = self.zeros_and_ones + self.other_whole_numbers + self.not_stocked - self.with_cents;
        self.words_for_yes_or_no + self.with_cents + self.others > stock
    }
}
