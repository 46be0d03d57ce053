//! Converts the quantities of a file, which are in the item's unit or in the one that their line states, to whole numbers.

use std::collections::HashMap;

use holdfast_model::{ItemId, MAX_UNIT_DECIMALS, Unit};

use super::header::{Field, Header, is_listed, key, split_measure};
use super::ids::is_placeholder;
use super::number::{NumberError, whole};
use super::source::Source;
use super::words::{CASES, PIECES_ES_PT, UNIT, VAGUE_UNIT};
use crate::message::{Message, codes, quoted};

/// The keys of the names for a single unit. `h87` is its code on Mexican invoices.
const EACH: &str = "each ea unit units piece pieces pc pcs pce item items single singles no nos st stk stuck u un und \
    uni unid ud unidad unidade pieza pza pz pzs peca h87";
/// The words for several units in one package.
const PACKS: &str = "case cs box bx carton ctn pack pk crate pallet dozen dz doz caja bulto paquete docena palet caixa cx fardo pacote duzia";
/// The decimals of a unit that a file introduces. Scales weigh to the gram.
const NEW_UNIT_DECIMALS: u8 = 3;

/// Returns the column that states each line's unit. `quantity` may have a name such as `Units` too.
pub fn column(header: &Header, quantity: Option<usize>) -> Result<Option<usize>, Message> {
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

/// Returns whether `name`, as [`stated`] returns it, names `unit`, whose own name may end in a point.
pub fn is_name_of(unit: &Unit, name: &str) -> bool {
    unit.is_named(name) || unit.name().trim().trim_end_matches('.') == name
}

/// Explains that the cases in `column` cannot be converted to single units.
pub fn unread_cases(header: &Header, column: usize) -> Message {
    codes::unread_cases(quoted(header.name(column)))
}

/// Returns whether `name` stands for a single unit.
pub fn is_each(name: &str) -> bool {
    let key = key(name);
    is_listed(EACH, &key) || is_listed(PIECES_ES_PT, &key)
}

/// Returns whether `name` stands for a package of several units, as in `Case of 12`.
pub fn is_pack(name: &str) -> bool {
    super::vocabulary::words(name).iter().any(|word| is_listed(PACKS, word) || is_listed(CASES, word))
}

/// Rejects a quantity in packages of an item without a unit, unless `--column` confirms it. Nothing says how many pieces a box has.
pub fn check_not_packed(source: &Source, column: usize, item: &ItemId) -> Result<(), Message> {
    let is_open = source.unit_of(item).is_none() && !source.header.is_chosen(Field::Quantity);
    let pack = stated(source, column).filter(|name| is_open && is_pack(name));
    pack.map_or(Ok(()), |name| Err(codes::counted_in_packs(source.record.line(), quoted(name))))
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
pub fn quantity(source: &mut Source, column: usize, item: &ItemId) -> Result<i64, Message> {
    let Some(unit) = source.unit_of(item).cloned() else {
        return source.whole(column).map_err(|error| suggest_unit(source, column, item).unwrap_or(error));
    };
    let line = source.record.line();
    match stated(source, column) {
        Some(name) if is_name_of(&unit, name) || (is_each(name) && is_each(unit.name())) => {}
        Some(name) => {
            let mismatch = codes::unit_mismatch(quoted(name), unit.name(), item);
            let from = Unit::new(name, MAX_UNIT_DECIMALS).map_err(|_| mismatch.clone())?;
            let value = source.scaled(column, from.decimals())?;
            let converted =
                unit.convert(value.unsigned_abs(), &from).and_then(|units| i64::try_from(units).ok());
            return converted.map(|units| units * value.signum()).ok_or(mismatch);
        }
        None if unit.decimals() == 0 => {}
        None => source.warnings.once("item's unit", || codes::read_in_unit(line, item, unit.name())),
    }
    source.scaled(column, unit.decimals())
}

/// Names the flag that an import needs for a fraction of the line's unit.
fn suggest_unit(source: &Source, column: usize, item: &ItemId) -> Option<Message> {
    let (text, unit) = (source.text(column), stated(source, column).and_then(measure)?);
    (source.suggests_units && may_have_fraction(text))
        .then(|| codes::fraction_without_unit(source.header.name(column), quoted(text), item, unit.name()))
}

/// Reads a quantity of `item` that is not negative.
pub fn unsigned(source: &mut Source, column: usize, item: &ItemId) -> Result<u64, Message> {
    let value = quantity(source, column, item)?;
    source.not_negative(column, value)
}

/// The first unit that a stock file states for each item that has none in the catalog, with its line.
#[derive(Default)]
pub struct FirstUnits(HashMap<ItemId, (String, u64)>);

impl FirstUnits {
    /// Checks that the current record states `item` in the same unit as the earlier ones. Nothing says how many pieces a box has.
    pub fn check(&mut self, source: &mut Source, quantity: usize, item: &ItemId) -> Result<(), Message> {
        if source.unit_of(item).is_some() {
            return Ok(());
        }
        let name = stated(source, quantity).filter(|name| !is_each(name)).unwrap_or("each").to_owned();
        let line = source.record.line();
        if source.suggests_units && measure(&name).is_some() {
            source.warnings.once("stated measure", || codes::no_measure(line, item, quoted(&name)));
        } else if name != "each" {
            source.warnings.once("stated unit", || codes::no_unit(line, item, quoted(&name)));
        }
        let (first, first_line) = self.0.entry(item.clone()).or_insert_with(|| (name.clone(), line));
        let singular = |name: &str| key(name).trim_end_matches(['e', 's']).to_owned();
        if singular(first) == singular(&name) || measure(first).is_some_and(|unit| unit.is_named(&name)) {
            return Ok(());
        }
        Err(codes::mixed_units(item, quoted(first), *first_line, quoted(&name), line))
    }
}
