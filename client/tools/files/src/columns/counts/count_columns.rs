//! Decides which columns of a count sheet are read.

use crate::FileError;
use crate::columns::header::{Choices, Field, Header, Names, is_listed};
use crate::columns::meaning::FileKind;
use crate::columns::meaning::review::{Intent, Review};
use crate::columns::source::{Mapping, Source};
use crate::columns::stock::layout::Layout;
use crate::columns::words::{
    self, BARCODE, BARCODE_ES_PT, CASES, COUNTED, COUNTED_ES_PT, ORDINALS, PIECES_ES_PT, PLACE_ES_PT,
    PRODUCT, PRODUCT_ES_PT, QUANTITY_ES_PT, RECOUNT, REFERENCE_ES_PT, SHOP, SHOP_ES_PT, SKU, SKU_ES_PT,
};
use crate::columns::{units, vocabulary};
use crate::message::Message;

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
    [&ITEM, &VAGUE_ITEM, &CODE].iter().any(|names| header.offers(names)) && header.offers(&QUANTITY)
}

/// Refuses a sheet with a second count, which may replace the first or add to it.
fn check_single_count(source: &Source, quantity: usize) -> Result<(), Message> {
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
pub fn match_columns(source: &mut Source, intent: Intent) -> Result<CountColumns, FileError> {
    let found = match find_columns(source) {
        Ok(found) => found,
        Err(mut choices) => {
            let first = |names: &Names| Some((names.field, *source.header.candidates(names).first()?, None));
            let item = first(&ITEM).or_else(|| first(&VAGUE_ITEM).filter(|_| first(&CODE).is_none()));
            let others = [&STORE, &CODE, &QUANTITY, &PLACE].into_iter().filter_map(first);
            source.mapping.columns = item.into_iter().chain(others).collect();
            choices.extend(
                Review::of_whole_file(source, FileKind::Counts).further_choices(source, intent, &choices),
            );
            return Err(FileError::of(source.path(), choices));
        }
    };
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

fn find_columns(source: &Source) -> Result<CountColumns, Vec<Message>> {
    use Field::{Code, Item, Place, Quantity, Store, Unit};
    let (header, mut choices) = (&source.header, Choices::default());
    header.check_choices(&[Store, Item, Code, Quantity, Unit, Place]).map_err(|choice| vec![choice])?;
    let code = choices.take(header.find(&CODE));
    let item = choices.take(header.find(&ITEM).and_then(|item| match (item, code) {
        (None, Some(None)) => header.require(&VAGUE_ITEM, "itemId or barcode").map(Some),
        (item, _) => Ok(item),
    }));
    let quantity = choices.take(header.require(&QUANTITY, "counted"));
    if let Some(column) = header.position(CASES).filter(|_| quantity.is_some() && !header.is_chosen(Quantity))
    {
        choices.add(units::unread_cases(header, column));
    }
    if let Some(quantity) = quantity {
        choices.take(check_single_count(source, quantity));
    }
    let store = choices.take(header.find(&STORE));
    let unit = choices.take(units::column(header, quantity));
    let place = choices.take(header.find(&PLACE));
    let columns = || {
        Some(CountColumns {
            store: store?,
            item: item?,
            code: code?,
            quantity: quantity?,
            unit: unit?,
            place: place?,
        })
    };
    choices.finish(columns())
}
