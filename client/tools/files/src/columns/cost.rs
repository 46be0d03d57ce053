//! Reads a cost exactly, with its currency and the number of units that it buys. Catalog files and lists of deliveries use it.

use holdfast_model::{Cost, Currency, ItemId};

use super::header::{Field, Header, is_listed};
use super::ids::is_placeholder;
use super::source::Source;
use super::units;
use super::words::{COST_PER, PRICE_UNIT, SELLING_PRICE};
use crate::input::CellKind;
use crate::message::{Message, codes, quoted};
use crate::money::{self, EXTRA_COST_DECIMALS};

/// The symbols that several currencies share, each with those currencies.
const SHARED_SYMBOLS: [(char, &str); 2] = [
    (
        '$',
        "USD MXN CAD AUD NZD ARS CLP COP UYU DOP CUP BRL NIO SGD HKD TWD JMD TTD BBD BSD BZD XCD GYD SRD FJD NAD",
    ),
    ('¥', "JPY CNY"),
];

/// The columns that state a cost.
#[derive(Clone, Copy)]
pub struct CostColumns {
    pub cost: usize,
    pub currency: Option<usize>,
    /// The number of pieces or whole units that the cost buys.
    pub per: Option<usize>,
}

/// Returns the column of the units that a cost buys. `Price/unit` has the key of `Price unit`, but is an amount.
pub fn per_column(header: &Header) -> Result<Option<usize>, Message> {
    let mut found = header.best(&[&[COST_PER], &[PRICE_UNIT]]);
    found.retain(|column| !header.name(*column).contains(['/', '(']));
    header.pick(Field::CostPer, found)
}

pub fn left_out(source: &Source, column: usize, why: impl std::fmt::Display) -> Message {
    codes::value_left_out(source.header.name(column), quoted(source.text(column)), why.to_string())
}

impl CostColumns {
    /// Returns each field with its column, if it has one.
    pub fn fields(columns: Option<Self>) -> [(Field, Option<usize>); 3] {
        [
            (Field::Cost, columns.map(|it| it.cost)),
            (Field::CostPer, columns.and_then(|it| it.per)),
            (Field::Currency, columns.and_then(|it| it.currency)),
        ]
    }

    /// Returns whether the current record has a cost. Other systems export 0 for one that nobody has entered.
    pub fn is_stated(self, source: &Source, may_be_zero: bool) -> bool {
        let cell = source.text(self.cost);
        let (number, _) = split_currency(cell);
        let is_zero = number.contains('0') && number.chars().all(|c| "0.,-".contains(c));
        !cell.is_empty() && !is_placeholder(cell) && (may_be_zero || !is_zero)
    }

    /// Returns the currency of the cost's own cell, of the currency's column or of `--currency`, or else the item's.
    pub fn currency(self, source: &Source, item: &ItemId) -> Result<Option<Currency>, Message> {
        let cell = source.text(self.cost);
        let code = self.currency.map(|column| source.text(column)).filter(|code| !code.is_empty());
        let parse = |code: &str| {
            let symbol = || Some(split_currency(code)).filter(|(rest, _)| rest.is_empty())?.1;
            code.parse().ok().or_else(symbol).ok_or_else(|| {
                left_out(
                    source,
                    self.cost,
                    format!("its currency {} is not a code such as EUR", quoted(code)),
                )
            })
        };
        let usual = source.items.currency_of(item).filter(|usual| {
            SHARED_SYMBOLS
                .iter()
                .all(|(symbol, users)| !cell.contains(*symbol) || is_listed(users, usual.as_str()))
        });
        match (split_currency(cell).1, code.map(parse).transpose()?) {
            (Some(own), Some(other)) if own != other => {
                Err(left_out(source, self.cost, format!("its line's currency is {other}")))
            }
            (own, other) => Ok(own.or(other).or(source.currency).or(usual)),
        }
    }

    /// Reads the cost of a line in packages of `pieces`. `is_export` says that the file is Holdfast's own catalog.
    pub fn read(
        self,
        source: &mut Source,
        item: &ItemId,
        currency: Currency,
        pieces: u64,
        is_export: bool,
    ) -> Result<Cost, Message> {
        let (column, per) = (self.cost, self.units_bought(source, item)?);
        if per > 1 && pieces > 1 {
            let why = format!("it may be that of {per} pieces or of {per} cases; state the line in pieces");
            return Err(left_out(source, column, why));
        }
        let (number, decimals) =
            (split_currency(source.text(column)).0.to_owned(), money::decimals(currency));
        // Holdfast writes a thousandth of a dinar as 0.001, which in another file could be a grouped number.
        let has_point = is_export && decimals == 3 && number.contains('.');
        // In a currency without decimals, the mark of 4.990 groups thousands, except in a number of an exported workbook.
        let is_typed = is_export && source.record.cell(column).is_some_and(|it| it.kind == CellKind::Number);
        let ungrouped = money::without_groups(&number).filter(|_| decimals == 0 && !is_typed);
        let places = decimals + EXTRA_COST_DECIMALS;
        let amount = source.amount(column, ungrouped.as_deref().unwrap_or(&number), places, has_point)?;
        let amount = source.not_negative(column, amount)?;
        if amount == 0 && number.contains(|c| matches!(c, '1'..='9')) {
            let why = format!(
                "it would be 0 with {places} decimals; state the cost of more units, with a costPer column"
            );
            return Err(left_out(source, column, why));
        }
        money::cost_of(amount, currency, per * pieces)
            .ok_or_else(|| codes::too_large(source.header.name(column), quoted(source.text(column))))
    }

    fn units_bought(self, source: &mut Source, item: &ItemId) -> Result<u64, Message> {
        let Some(column) = self.per else { return Ok(1) };
        let (header, text) = (&source.header, source.text(column));
        let names_one =
            units::is_each(text) || source.items.unit_of(item).is_some_and(|it| units::is_name_of(it, text));
        if text.is_empty() || is_placeholder(text) || names_one {
            return Ok(1);
        }
        let is_doubtful = !header.is_chosen(Field::CostPer)
            && header.is_named(column, PRICE_UNIT)
            && header.position(SELLING_PRICE).is_some_and(|price| price != self.cost);
        // Dynamics 365 has 0 for a price unit of 1.
        let per = source.unsigned(column)?.max(1);
        if is_doubtful && per > 1 {
            let name = quoted(source.header.name(column));
            let why = format!(
                "{name} may belong to the selling price; pass --column costPer={name}, or --column costPer= if it does"
            );
            return Err(left_out(source, self.cost, why));
        }
        Ok(per)
    }
}

/// Splits a cell such as `€9,50` or `9.50 USD` into its number and its currency. Several currencies share `$` and `¥`.
pub fn split_currency(cell: &str) -> (&str, Option<Currency>) {
    for (symbol, code) in
        [("€", "EUR"), ("£", "GBP"), ("R$", "BRL"), ("S/.", "PEN"), ("S/", "PEN"), ("$", ""), ("¥", "")]
    {
        if let Some(number) = cell.strip_prefix(symbol).or_else(|| cell.strip_suffix(symbol)) {
            let (number, named) = split_code(number.trim());
            return (number, named.or(code.parse().ok()));
        }
    }
    split_code(cell)
}

fn split_code(text: &str) -> (&str, Option<Currency>) {
    let is_letter = |c: char| c.is_ascii_uppercase();
    let number = text.trim_matches(is_letter);
    match text.trim_matches(|c: char| !is_letter(c)).parse() {
        Ok(currency) if number.len() + 3 == text.len() => (number.trim(), Some(currency)),
        _ => (text, None),
    }
}
