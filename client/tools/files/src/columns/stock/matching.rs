//! Prepares a stock file's source for its header, or refuses it with every choice that it needs.

use super::candidates;
use super::cases::Cases;
use super::layout::Layout;
use super::plan::{Plan, StoreSource};
use super::sales_log::BALANCES;
use super::settings::SettingColumns;
use crate::FileError;
use crate::columns::header::Field;
use crate::columns::meaning::FileKind;
use crate::columns::meaning::review::Review;
use crate::columns::source::{Mapping, Source};
use crate::columns::words::SAFETY_STOCK_ES_PT;
use crate::columns::{BASELINE, StockArgs};
use crate::message::{Message, argument, codes, quoted};

/// Plans how to read the file with its current header, and prepares `source` for that.
pub fn match_columns(source: &mut Source, args: &StockArgs) -> Result<Plan, FileError> {
    source.require(Vec::from_iter(other_download(source, args)))?;
    let mut plan = Plan::new(&source.header, args, &|columns| source.sample(columns));
    if let Ok(plan) = &mut plan {
        let quantities = Vec::from_iter(plan.quantities());
        plan.lots.skip_serials(source, &quantities);
    }
    let has_store = args.store.is_some();
    source.replaced_store = match &plan {
        Ok(plan) => plan.replaced_store,
        Err(_) => {
            candidates::store(&source.header, Layout::of(&source.header)).ok().flatten().filter(|_| has_store)
        }
    };
    source.mapping = plan.as_ref().map_or_else(|_| candidates::likeliest(&source.header, has_store), mapping);
    let stores = source.replaced_store.map(|column| source.several_stores(column)).transpose()?.flatten();
    let plan = match (plan, stores) {
        (Ok(plan), None) => plan,
        (plan, stores) => {
            let review = Review::of_whole_file(source, FileKind::Stock);
            source.require(Vec::from_iter(goods_document(source, &review, args)))?;
            let mut choices = plan.err().unwrap_or_default();
            choices.extend(stores);
            choices.extend(review.further_choices(source, args.import.intent, &choices));
            return Err(FileError::of(source.path(), choices));
        }
    };
    if let Some(warning) = &plan.unread_warning {
        source.warnings.once("unread columns", || warning.clone());
    }
    plan.catalog.settle_doubts(source, plan.slots.is_empty())?;
    let is_decided = source.header.is_chosen(Field::SafetyStock)
        || source.mapping.columns_of(&[Field::SafetyStock]).next().is_some();
    if let Some(column) =
        source.header.position(SAFETY_STOCK_ES_PT).filter(|_| !is_decided && !plan.slots.is_empty())
    {
        source.warnings.add(codes::safety_stock_unread(quoted(source.header.name(column))));
    }
    source.has_three_decimals = plan.layout.writes_three_decimals();
    // Every export of rows has these columns, also that of a past time.
    let has_all = |names: &[&str]| names.iter().all(|name| source.header.has_spelling(name));
    source.has_whole_numbers |= plan.layout == Layout::Holdfast
        || has_all(&["storeId", "itemId", "reserved", "onHand"])
        || has_all(&["itemId", "likelyQty"])
        || (has_all(&["itemId", BASELINE]) && !plan.slots.is_empty());
    Ok(plan)
}

/// Refuses the back office's downloads that have a store, an item and a quantity that is no balance: movements, and suggested orders.
fn other_download(source: &Source, args: &StockArgs) -> Option<Message> {
    let (header, path) = (&source.header, source.path().to_string_lossy());
    let is_download =
        header.has("itemid iddelarticulo iddoitem") && header.has("quantity cantidad quantidade");
    if !is_download || args.import.as_stock || args.import.catalog_only {
        return None;
    }
    let evidence = |keys| Some(format!("the column {}", quoted(header.name(header.position(keys)?))));
    if let Some(column) = evidence("ledgernumber numeroderegistro numerodoregistro") {
        return Some(codes::sales_log(format!("it has {column}"), argument(&path)));
    }
    let column =
        evidence("daysleft diasdestock diasdeestoque").filter(|_| header.has("from origen origem"))?;
    Some(codes::goods_document(column, argument(&path), "requests"))
}

/// Refuses an order or a delivery note, unless the file's quantity or its levels show that it has balances.
pub fn goods_document(source: &Source, review: &Review, args: &StockArgs) -> Option<Message> {
    let (header, mapping) = (&source.header, &source.mapping);
    let is_balance = |column: usize| BALANCES.iter().any(|keys| header.is_named(column, keys));
    let is_stock = args.import.as_stock
        || args.import.catalog_only
        || Layout::of(header) != Layout::Plain
        || mapping.columns_of(&[Field::Quantity]).any(is_balance)
        || SettingColumns::are_offered(header);
    if is_stock { None } else { review.goods_document(source) }
}

fn mapping(plan: &Plan) -> Mapping {
    let mut columns = Vec::new();
    if let Some(&StoreSource::Column(column)) = plan.slots.first().map(|slot| &slot.store) {
        columns.push((Field::Store, column, None));
    }
    columns.push((Field::Item, plan.item, None));
    columns.extend(plan.item_fallback.map(|column| (Field::Item, column, None)));
    columns.extend(
        plan.slots.iter().filter_map(|slot| Some((Field::Quantity, slot.quantity?, slot.store.fixed()))),
    );
    columns.extend(plan.cases.and_then(Cases::loose).map(|column| (Field::Quantity, column, None)));
    for (states, slot) in plan.states.iter().zip(&plan.slots) {
        columns
            .extend(states.fields().into_iter().map(|(field, column)| (field, column, slot.store.fixed())));
    }
    columns.extend(plan.unit.map(|column| (Field::Unit, column, None)));
    columns.extend(
        plan.settings
            .fields()
            .into_iter()
            .chain(plan.lots.fields())
            .chain(plan.catalog.fields())
            .map(|(field, column)| (field, column, None)),
    );
    Mapping { layout: plan.layout.name(), columns }
}
