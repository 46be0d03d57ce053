//! Decides which columns of a count sheet are read.

use crate::FileError;
use crate::columns::header::{Field, Header, Names, is_listed};
use crate::columns::source::{Mapping, Source};
use crate::columns::stock::layout::Layout;
use crate::columns::words::{
    self, BARCODE, BARCODE_ES_PT, CASES, COUNTED, COUNTED_ES_PT, ORDINALS, PIECES_ES_PT, PLACE_ES_PT,
    PRODUCT, PRODUCT_ES_PT, QUANTITY_ES_PT, RECOUNT, REFERENCE_ES_PT, SHOP, SHOP_ES_PT, SKU, SKU_ES_PT,
};
use crate::columns::{units, vocabulary};

/// Unlike in a stock file, a location is a place within the store.
const STORE: Names =
    Names { field: Field::Store, exact: "storeId", tiers: &[&["storeid"], &[SHOP], &[SHOP_ES_PT]] };
const ITEM: Names =
    Names { field: Field::Item, exact: "itemId", tiers: &[&["itemid"], &[SKU, "productid"], &[SKU_ES_PT]] };
/// These hold a name if the sheet also has barcodes.
const VAGUE_ITEM: Names =
    Names { field: Field::Item, exact: "", tiers: &[&[PRODUCT], &[REFERENCE_ES_PT], &[PRODUCT_ES_PT]] };
const CODE: Names =
    Names { field: Field::Code, exact: "code", tiers: &[&[BARCODE, "ean13"], &["code"], &[BARCODE_ES_PT]] };
/// Names such as `On hand` are missing on purpose: on a count sheet, they hold what the books say.
const QUANTITY: Names = Names {
    field: Field::Quantity,
    exact: "",
    tiers: &[
        &[COUNTED, RECOUNT],
        &[COUNTED_ES_PT],
        &[words::QUANTITY],
        &["units"],
        &[QUANTITY_ES_PT],
        &[PIECES_ES_PT],
    ],
};
const PLACE: Names =
    Names { field: Field::Place, exact: "place", tiers: &[&["place"], &[words::PLACE], &[PLACE_ES_PT]] };

/// The columns of a count sheet. At least one of `item` and `code` is set.
#[derive(Clone, Copy)]
pub struct CountColumns {
    pub store: Option<usize>,
    pub item: Option<usize>,
    pub code: Option<usize>,
    pub quantity: usize,
    pub unit: Option<usize>,
    pub place: Option<usize>,
}

pub fn is_header(header: &Header) -> bool {
    missing(header).is_empty()
}

/// Returns the required fields for which the header offers no column.
fn missing(header: &Header) -> Vec<Field> {
    let has_item = [&ITEM, &VAGUE_ITEM, &CODE].iter().any(|names| header.offers(names));
    let offered = [(Field::Item, has_item), (Field::Quantity, header.offers(&QUANTITY))];
    offered.into_iter().filter(|(_, is_offered)| !is_offered).map(|(field, _)| field).collect()
}

/// Refuses a sheet with a second count, which may replace the first or add to it.
fn check_single_count(source: &Source, quantity: usize) -> Result<(), String> {
    let header = &source.header;
    let is_quantity = |key: &str| QUANTITY.tiers.concat().iter().any(|keys| is_listed(keys, key));
    let is_recount = |column: usize| {
        let mut words = vocabulary::words(header.name(column));
        words.retain(|word| !is_listed(ORDINALS, word));
        let stem = words.concat();
        RECOUNT.split(' ').any(|word| {
            stem.strip_prefix(word)
                .or(stem.strip_suffix(word))
                .is_some_and(|rest| rest.is_empty() || is_quantity(rest))
        }) || (stem != header.key(column) && is_quantity(&stem))
    };
    let is_rival = |&column: &usize| {
        column != quantity
            && (is_recount(column) || (is_recount(quantity) && is_quantity(header.key(column))))
            && (!source.can_reread() || source.has_values(column))
    };
    header.pick(Field::Quantity, (0..header.width()).filter(is_rival).chain([quantity]).collect()).map(drop)
}

/// Finds the columns in the current header, and tells `source` which they are.
pub fn match_columns(source: &mut Source) -> Result<CountColumns, FileError> {
    let header = &source.header;
    let found = find_columns(header)
        .map_err(|reason| source.failure(&header.with_other_missing(reason, &missing(header))))?;
    check_single_count(source, found.quantity).map_err(|reason| source.failure(&reason))?;
    let fields = [
        (Field::Store, found.store),
        (Field::Item, found.item),
        (Field::Code, found.code),
        (Field::Quantity, Some(found.quantity)),
        (Field::Unit, found.unit),
        (Field::Place, found.place),
    ];
    let columns = fields.into_iter().filter_map(|(field, column)| Some((field, column?, None))).collect();
    source.mapping = Mapping { layout: Layout::Plain.name(), columns };
    Ok(found)
}

fn find_columns(header: &Header) -> Result<CountColumns, String> {
    header.check_choices(&[
        Field::Store,
        Field::Item,
        Field::Code,
        Field::Quantity,
        Field::Unit,
        Field::Place,
    ])?;
    let code = header.find(&CODE)?;
    let item = match (header.find(&ITEM)?, code) {
        (None, None) => Some(header.require(&VAGUE_ITEM, "itemId or barcode")?),
        (item, _) => item,
    };
    let quantity = header.require(&QUANTITY, "counted")?;
    if let Some(column) = header.position(CASES).filter(|_| !header.is_chosen(Field::Quantity)) {
        return Err(units::unread_cases(header, column));
    }
    Ok(CountColumns {
        store: header.find(&STORE)?,
        item,
        code,
        quantity,
        unit: units::column(header, Some(quantity))?,
        place: header.find(&PLACE)?,
    })
}
