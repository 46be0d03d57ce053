//! Converts the quantities of a file, which are in the item's unit or in the one that their line states, to whole numbers.

use std::collections::HashMap;

use holdfast_model::{ItemId, MAX_UNIT_DECIMALS, Unit};

use super::header::{Field, Header, is_listed, key, split_measure};
use super::ids::is_placeholder;
use super::number::{NumberError, whole};
use super::source::Source;
use super::warnings::quoted;
use super::words::{PIECES_ES_PT, UNIT, VAGUE_UNIT};

/// The keys of the names for a single unit. `h87` is its code on Mexican invoices.
const EACH: &str = "each ea unit units piece pieces pc pcs pce item items single singles no nos st stk stuck u un und \
    uni unid ud unidad unidade pieza pza pz pzs peca h87";
/// The decimals of a unit that a file introduces. Scales weigh to the gram.
const NEW_UNIT_DECIMALS: u8 = 3;

/// Returns the column that states each line's unit. `quantity` may have a name such as `Units` too.
pub fn column(header: &Header, quantity: Option<usize>) -> Result<Option<usize>, String> {
    let named = [UNIT, VAGUE_UNIT].into_iter().flat_map(|keys| header.unclaimed(&[keys]));
    header.pick(Field::Unit, named.filter(|column| Some(*column) != quantity).take(1).collect())
}

/// Returns the name of the unit in which the current record states the column `quantity`: from its own cell, or from a header such
/// as `Stock (kg)`.
pub fn stated(source: &Source, quantity: usize) -> Option<&str> {
    let cell = source.mapping.columns_of(&[Field::Unit]).next().map(|column| source.text(column));
    cell.filter(|text| text.contains(char::is_alphabetic) && !is_placeholder(text))
        .map(|text| text.trim_end_matches('.'))
        .or_else(|| Some(split_measure(source.header.name(quantity))?.1))
}

/// Explains that the cases in `column` cannot be converted to single units.
pub fn unread_cases(header: &Header, column: usize) -> String {
    format!(
        "the column {} is not read, so cases would be lost or counted as single units; if one column has the whole quantity, name it with --column quantity=HEADER",
        quoted(header.name(column))
    )
}

/// Returns whether `name` stands for a single unit.
pub fn is_each(name: &str) -> bool {
    let key = key(name);
    is_listed(EACH, &key) || is_listed(PIECES_ES_PT, &key)
}

/// Returns the unit for a new item whose stock is stated in `name`, if that is a weight, a volume or a length.
pub fn measure(name: &str) -> Option<Unit> {
    let whole = Unit::new(name.to_lowercase(), 0).ok().filter(Unit::is_measure)?;
    if ["g", "ml", "mm"].iter().any(|smallest| whole.is_named(smallest)) {
        return Some(whole);
    }
    Unit::new(whole.name(), NEW_UNIT_DECIMALS).ok()
}

/// Returns whether a cell has a fraction, or would have one with either decimal mark.
pub fn may_have_fraction(text: &str) -> bool {
    matches!(whole(text, None), Err(NumberError::Fraction | NumberError::Ambiguous))
}

/// Returns whether the current record states a weight, a volume or a length in `column`, rather than a number of packs.
pub fn is_measured(source: &Source, column: usize) -> bool {
    may_have_fraction(source.text(column)) || stated(source, column).and_then(measure).is_some()
}

/// Reads a quantity of `item`.
pub fn quantity(source: &mut Source, column: usize, item: &ItemId) -> Result<i64, String> {
    let Some(unit) = source.unit_of(item).cloned() else { return source.whole(column) };
    let line = source.record.line();
    match stated(source, column) {
        Some(name) if unit.is_named(name) || (is_each(name) && is_each(unit.name())) => {}
        Some(name) => {
            let mismatch = format!("the quantity is in {}, which does not convert to {}, the unit of {item}", quoted(name), unit.name());
            let from = Unit::new(name, MAX_UNIT_DECIMALS).map_err(|_| mismatch.clone())?;
            let value = source.scaled(column, from.decimals())?;
            let converted = unit.convert(value.unsigned_abs(), &from).and_then(|units| i64::try_from(units).ok());
            return converted.map(|units| units * value.signum()).ok_or(mismatch);
        }
        None if unit.decimals() == 0 => {}
        None => source.warnings.once("item's unit", || {
            format!(
                "line {line}: the quantity of {item} was read in {}, as every item's is in its unit; pass --whole-numbers if the file has the API's whole numbers, such as grams",
                unit.name()
            )
        }),
    }
    source.scaled(column, unit.decimals())
}

/// Reads a quantity of `item` that is not negative.
pub fn unsigned(source: &mut Source, column: usize, item: &ItemId) -> Result<u64, String> {
    let value = quantity(source, column, item)?;
    source.not_negative(column, value)
}

/// The first unit that a stock file states for each item that has none in the catalog, with its line.
#[derive(Default)]
pub struct FirstUnits(HashMap<ItemId, (String, u64)>);

impl FirstUnits {
    /// Checks that the current record states `item` in the same unit as the earlier ones. Nothing says how many pieces a box has.
    pub fn check(&mut self, source: &mut Source, quantity: usize, item: &ItemId) -> Result<(), String> {
        if source.unit_of(item).is_some() {
            return Ok(());
        }
        let name = stated(source, quantity).filter(|name| !is_each(name)).unwrap_or("each").to_owned();
        let line = source.record.line();
        if name != "each" {
            source.warnings.once("stated unit", || {
                format!(
                    "line {line}: {item} has no unit in the catalog, so each {} is one unit of it",
                    quoted(&name)
                )
            });
        }
        let (first, first_line) = self.0.entry(item.clone()).or_insert_with(|| (name.clone(), line));
        let singular = |name: &str| key(name).trim_end_matches(['e', 's']).to_owned();
        if singular(first) == singular(&name) || measure(first).is_some_and(|unit| unit.is_named(&name)) {
            return Ok(());
        }
        Err(format!(
            "{item} is stated in {} on line {first_line} and in {} on line {line}; state each item in one unit, or pass --column unit= if the quantities are in one already",
            quoted(first),
            quoted(&name)
        ))
    }
}
