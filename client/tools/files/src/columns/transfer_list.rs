//! Reads a list of goods that move between stores and suppliers, for `transfer import`.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::path::Path;

use clap::{Args, ValueEnum};
use holdfast_model::{
    Code, Cost, Currency, ItemId, Lot, MAX_UNIT_DECIMALS, Quantity, Reference, StoreId, TransferId, Unit,
    UtcMillis,
};

use super::catalog::tidy_name;
use super::cost::{CostColumns, per_column, split_currency};
use super::header::{Choices, Field, Header, Names, key};
use super::lists::{List, ListArgs, Parsed, check_unaltered, filled, read_all};
use super::lot_columns::LotColumns;
use super::meaning::{FileKind, Role};
use super::number::{DecimalMark, scaled};
use super::sales::sale_times::{TimeColumns, proven_order};
use super::source::{HELD_BACK, Mapping, REPEATED_LINE, Source};
use super::stock::layout::{Layout, UNTRACKED};
use super::stock::plan::StoreSource;
use super::words::{
    BARCODE, BARCODE_ES_PT, CASES, COST, COST_ES_PT, CURRENCY, ORDERED, OUTSTANDING, PIECES_ES_PT, PRODUCT,
    PRODUCT_ES_PT, QUANTITY, QUANTITY_ES_PT, REFERENCE, REFERENCE_ES_PT, SELLING_PRICE, SETTLED, SHOP,
    SHOP_ES_PT, SITE, SKU, SKU_ES_PT, SUPPLIER, SUPPLIER_ES_PT,
};
use super::{KnownItems, units};
use crate::message::{Message, codes, quoted};
use crate::{FileError, money};

const SOURCE: &str = "fromstoreid fromstore from source sourcestore origin fromlocation origen origem desde \
    tiendaorigen sucursalorigen lojaorigem";
const DESTINATION: &str = "tostoreid tostore to destination destinationstore tolocation destino hacia \
    tiendadestino sucursaldestino lojadestino shipto shiptolocation deliverto entregaren";
const ITEM: Names = Names {
    field: Field::Item,
    exact: "itemId",
    tiers: &[
        &["itemid"],
        &[SKU, "productid"],
        &[SKU_ES_PT],
        &[BARCODE],
        &[BARCODE_ES_PT],
        &[PRODUCT],
        &[PRODUCT_ES_PT],
        &[REFERENCE, REFERENCE_ES_PT],
    ],
};
const QTY: Names = Names {
    field: Field::Quantity,
    exact: "qty",
    tiers: &[&[QUANTITY], &[ORDERED], &["units"], &[QUANTITY_ES_PT], &[PIECES_ES_PT]],
};
const FROM: Names = Names { field: Field::From, exact: "fromStoreId", tiers: &[&[SOURCE]] };
/// A return has only one store, so a plain name is its source.
const RETURNED_FROM: Names =
    Names { tiers: &[&[SOURCE], &["storeid"], &[SHOP, SITE], &[SHOP_ES_PT]], ..FROM };
const TO: Names = Names {
    field: Field::To,
    exact: "toStoreId",
    tiers: &[&[DESTINATION], &["storeid"], &[SHOP, SITE], &[SHOP_ES_PT]],
};
const SUPPLIER_NAMES: Names =
    Names { field: Field::Supplier, exact: "supplier", tiers: &[&[SUPPLIER], &[SUPPLIER_ES_PT]] };
const DOCUMENT: Names = Names {
    field: Field::Reference,
    exact: "reference",
    tiers: &[
        &[
            "document documentno deliverynote deliverynoteno deliverynotenumber purchaseorder purchaseorderno \
           purchaseordernumber po pono ponumber transfernumber transferno",
        ],
        &[
            "documento albaran noalbaran numeroalbaran remision folio pedido nopedido numeropedido ordencompra notafiscal",
        ],
        &["orderno ordernumber orderid"],
        &["reference ref referencia"],
    ],
};
const EXPECTED_AT: Names = Names {
    field: Field::ExpectedAt,
    exact: "expectedAt",
    tiers: &[&[
        "expectedat expecteddate expecteddelivery expecteddeliverydate expectedarrival arrivaldate eta deliverydate duedate fechaprevista fechaentrega dataprevista dataentrega",
    ]],
};

/// Beside a unit cost, a bare `Cost` is the line's total. An average or a last cost is not what the supplier charges,
/// and a unit price is only where there is no cost.
const INVOICE_COST: Names = Names {
    field: Field::Cost,
    exact: "cost",
    tiers: &[
        &["unitcost costperitem costperunit costounitario costeunitario custounitario"],
        &[COST],
        &[COST_ES_PT],
        &["unitprice preciounitario precounitario"],
    ],
};
const CURRENCY_NAMES: Names = Names { field: Field::Currency, exact: "currency", tiers: &[&[CURRENCY]] };

/// What the lines of a file are.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum TransferKind {
    /// Transfers between stores that have yet to be packed
    Requests,
    /// Transfers between stores that leave now
    Shipments,
    /// Deliveries that are expected from suppliers
    Deliveries,
    /// Goods that go back to their suppliers now
    SupplierReturns,
}

/// The options that say how to read a list of transfers.
#[derive(Debug, Clone, Args)]
pub struct TransferArgs {
    /// What the lines are
    #[arg(long = "as", value_enum, value_name = "KIND")]
    pub kind: TransferKind,
    /// Source store of the lines that name none
    #[arg(long, value_name = "STORE")]
    from: Option<StoreId>,
    /// Destination store of the lines that name none
    #[arg(long, value_name = "STORE")]
    to: Option<StoreId>,
    /// Supplier of the lines that name none
    #[arg(long)]
    supplier: Option<Reference>,
    /// Reference of the lines that have none. The lines with one reference are one document
    #[arg(long)]
    reference: Option<Reference>,
    /// Currency of the deliveries' costs for which the file states none, such as EUR [default: that of the item's cost]
    #[arg(long)]
    currency: Option<Currency>,
    /// Decimal mark of the file's numbers, which decides values such as 1,200 [default: the one that the file's other
    /// quantities prove]
    #[arg(long, value_enum, value_name = "MARK")]
    decimal_mark: Option<DecimalMark>,
    /// Take quantities as the API's whole numbers, such as grams, instead of in each item's unit, such as kilograms
    #[arg(long)]
    whole_numbers: bool,
    /// Add up the lines of one item in a document, and expect them at the latest of their dates
    #[arg(long)]
    pub sum_duplicates: bool,
    /// Leave out a line that repeats an earlier one in every cell
    #[arg(long, conflicts_with = "sum_duplicates")]
    drop_duplicates: bool,
    /// The options that other lists have too.
    #[command(flatten)]
    pub list: ListArgs,
}

/// Units of one item on their way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TransferLine {
    /// The ID that an export has given the line. Without one, the line has a `reference`.
    pub id: Option<TransferId>,
    /// The source store. A delivery has none.
    pub from: Option<StoreId>,
    /// The destination store. A return to a supplier has none.
    pub to: Option<StoreId>,
    /// The item, which is never an alias.
    pub item: ItemId,
    /// The units.
    pub qty: Quantity,
    /// The supplier of a delivery or a return.
    pub supplier: Option<Reference>,
    /// The document that the line belongs to.
    pub reference: Option<Reference>,
    /// Identifies the lot or serial number that the line is about, if it names any.
    pub part: Option<u64>,
    /// The units by lot, as far as they have a code or a date.
    pub lots: Vec<(Lot, u64)>,
    /// When the goods are expected.
    pub expected_at: Option<UtcMillis>,
    /// The invoice cost of a delivery.
    pub cost: Option<Cost>,
}

struct Columns {
    from: Option<usize>,
    to: Option<usize>,
    item: usize,
    quantity: usize,
    supplier: Option<usize>,
    reference: Option<usize>,
    expected_at: Option<usize>,
    cost: Option<CostColumns>,
    lots: LotColumns,
    /// The order of day and month that the dates in `expected_at` prove.
    is_day_first: Option<bool>,
    /// The unread columns that must equal the quantity, and those that must be 0.
    outstanding: Vec<usize>,
    settled: Vec<usize>,
    /// Set for Holdfast's own export or download, which has transfers of every kind.
    export: Option<ExportColumns>,
}

#[derive(Clone, Copy)]
struct ExportColumns {
    id: usize,
    status: usize,
    in_transit: usize,
}

impl TransferKind {
    const fn has_source(self) -> bool {
        !matches!(self, Self::Deliveries)
    }

    const fn has_destination(self) -> bool {
        !matches!(self, Self::SupplierReturns)
    }
}

/// Reads a list of transfers, with quantities in the units of `items`.
///
/// # Errors
/// Fails if the file cannot be read to its end, if a required column is missing, or if several compete for a field.
pub fn read_transfers(
    path: &Path,
    args: &TransferArgs,
    items: &mut KnownItems,
) -> Result<List<TransferLine>, FileError> {
    let is_header = |header: &Header| header.offers(&ITEM) && header.offers(&QTY);
    let mut source = args.list.open(path, args.decimal_mark, is_header)?;
    (source.items, source.has_whole_numbers) = (std::mem::take(items), args.whole_numbers);
    source.currency = args.currency;
    // The digests of the lines, and by line number the keys of their two stores.
    let (digests, stores) = (RefCell::new(HashSet::new()), RefCell::new(HashMap::new()));
    let list = read_all(
        &mut source,
        Some(FileKind::Transfers),
        |source| match_columns(source, args),
        |source, columns, part| {
            if args.drop_duplicates && !digests.borrow_mut().insert(source.digest(|_| false)) {
                return Ok(Parsed::Skipped(REPEATED_LINE));
            }
            let named = [columns.from, columns.to].map(|column| key(column.map_or("", |at| source.text(at))));
            stores.borrow_mut().insert(source.record.line(), named);
            parse(source, columns, args, part)
        },
    );
    *items = source.items;
    let mut list = list?;
    // The rest of an item's lots could not be added later, because its line of the document would be booked already.
    // A rejected line that lacks a store may be meant for any.
    let stores = stores.into_inner();
    let stores_of = |line: u64| stores.get(&line).cloned().unwrap_or_default();
    let rejected = list.lines.iter().filter(|line| line.stated.is_err());
    let incomplete: HashSet<(String, [String; 2])> =
        rejected.map(|line| (line.item.clone(), stores_of(line.line))).collect();
    list.lines.retain(|line| {
        let is_held_back = line.stated.as_ref().is_ok_and(|it| it.part.is_some() || args.sum_duplicates) && {
            let [from, to] = stores_of(line.line);
            let named = [[&*from, &*to], [&*from, ""], ["", &*to], ["", ""]];
            named.iter().any(|it| incomplete.contains(&(line.item.clone(), it.map(str::to_owned))))
        };
        if is_held_back {
            *list.skipped.entry(HELD_BACK).or_default() += 1;
        }
        !is_held_back
    });
    Ok(list)
}

fn match_columns(source: &mut Source, args: &TransferArgs) -> Result<Columns, Vec<Message>> {
    use Field::{ExpectedAt, From, Item, Quantity, Reference, Supplier, To, Unit};
    let (header, kind) = (&source.header, args.kind);
    let fields = [From, To, Item, Quantity, Unit, Supplier, Reference, ExpectedAt];
    let has_costs = kind == TransferKind::Deliveries;
    let cost_fields = CostColumns::fields(None).map(|(field, _)| field);
    // A request has no lot yet.
    let lot_fields = if kind == TransferKind::Requests { &[][..] } else { &LotColumns::FIELDS };
    let known = [&fields[..], lot_fields, if has_costs { &cost_fields } else { &[] }].concat();
    header.check_choices(&known).map_err(|choice| vec![choice])?;
    let export = || {
        let with = |id: &str, in_transit: &str| {
            let (id, status) = (header.position(id)?, header.position("status estado situacao")?);
            Some(ExportColumns { id, status, in_transit: header.position(in_transit)? })
        };
        let is_download = header.has("itemid iddelarticulo iddoitem");
        with("transferid", "intransit").or(with("id", "ontheway encamino acaminho").filter(|_| is_download))
    };
    let mut choices = Choices::default();
    let mut find = |names: &Names, is_needed: bool| {
        let column = header.find(names).and_then(|column| {
            let name = names.field.name();
            let is_missing = column.is_none() && is_needed && export().is_none();
            if is_missing {
                Err(codes::missing_list_column(name, format!("--{name} {}", name.to_uppercase())))
            } else {
                Ok(column)
            }
        });
        choices.take(column).flatten()
    };
    let source_names = if kind.has_destination() { &FROM } else { &RETURNED_FROM };
    let from = find(source_names, kind.has_source() && args.from.is_none());
    let to = if kind.has_destination() { find(&TO, args.to.is_none()) } else { None };
    let is_open = !header.is_chosen(Reference) && !header.offers(&DOCUMENT) && args.reference.is_none();
    let numbered = header.with_role(Role::Document, FileKind::Transfers).first().copied().filter(|_| is_open);
    let reference = numbered.or_else(|| find(&DOCUMENT, args.reference.is_none()));
    let (supplier, expected_at) = (find(&SUPPLIER_NAMES, false), find(&EXPECTED_AT, false));
    let cost = if has_costs { find(&INVOICE_COST, false) } else { None };
    let currency = cost.and_then(|_| find(&CURRENCY_NAMES, false));
    let cost =
        cost.map(|cost| CostColumns { cost, currency, per: choices.take(per_column(header)).flatten() });
    let item = choices.take(header.require(&ITEM, "itemId"));
    let quantity = choices.take(header.require(&QTY, "qty"));
    if let Some(column) = header.position(CASES).filter(|_| !header.is_chosen(Quantity)) {
        choices.add(units::unread_cases(header, column));
    }
    let unit = choices.take(units::column(header, quantity)).flatten();
    let lots = (!lot_fields.is_empty()).then(|| LotColumns::find(header, args.list.date_order));
    let mut lots = lots.and_then(|found| choices.take(found)).unwrap_or_default();
    let (item, quantity) = choices.finish(item.zip(quantity))?;
    lots.skip_serials(source, &[quantity]);
    let dates = TimeColumns { date: expected_at, time: None };
    let is_day_first = expected_at.and_then(|_| proven_order(source, dates).ok()?);
    let reference = reference.filter(|column| *column != item);
    let unread = |names: &[&str]| {
        if header.is_chosen(Quantity) || export().is_some() { Vec::new() } else { header.unclaimed(names) }
    };
    let found = Columns {
        outstanding: unread(&[OUTSTANDING, ORDERED]),
        settled: unread(&[SETTLED]),
        from,
        to,
        item,
        quantity,
        supplier,
        reference,
        expected_at,
        cost,
        lots,
        is_day_first,
        export: export(),
    };
    let used = fields.into_iter().zip([
        from,
        to,
        Some(item),
        Some(quantity),
        unit,
        supplier,
        reference,
        expected_at,
    ]);
    let status = found.export.map(|export| (Field::State, Some(export.status)));
    let columns = used
        .chain(CostColumns::fields(cost))
        .chain(found.lots.fields().map(|(field, column)| (field, Some(column))))
        .chain(status)
        .filter_map(|(field, column)| Some((field, column?, None)))
        .collect();
    let layout = if found.export.is_some() { Layout::Holdfast } else { Layout::Plain };
    // Holdfast's exports and plans have the API's whole numbers.
    source.has_whole_numbers |=
        (found.export.is_some() && header.has("transferid")) || header.has_spelling("daysOfCover");
    source.mapping = Mapping { layout: layout.name(), columns };
    Ok(found)
}

fn parse(
    source: &mut Source,
    columns: &Columns,
    args: &TransferArgs,
    part: Option<u64>,
) -> Result<Parsed<TransferLine>, Message> {
    let Some(quantity) = quantity_column(source, columns, args.kind) else {
        return Ok(Parsed::Skipped("another kind of transfer"));
    };
    let (item, per_line) = item(source, columns.item)?;
    if source.items.is_untracked(&item) {
        return Ok(Parsed::Skipped(UNTRACKED));
    }
    let units = match per_line {
        1 => {
            units::check_not_packed(source, quantity, &item)?;
            check_not_measured(source, quantity, &item)?;
            units::unsigned(source, quantity, &item)?
        }
        units => source.unsigned(quantity)?.saturating_mul(units),
    };
    if units == 0 {
        return Ok(Parsed::Skipped("no units"));
    }
    let has_digit = |column: usize, least: char| source.text(column).contains(|c| (least..='9').contains(&c));
    let differing = columns
        .outstanding
        .iter()
        .find(|&&at| has_digit(at, '0') && source.text(at) != source.text(quantity));
    if let Some(&column) = differing.or(columns.settled.iter().find(|&&at| has_digit(at, '1'))) {
        return Err(codes::partly_delivered(quoted(source.header.name(column)), quoted(source.text(column))));
    }
    let cost = columns.cost.filter(|columns| columns.is_stated(source, false));
    let cost =
        cost.map(|columns| invoice_cost(source, columns, quantity, &item, per_line, units)).transpose()?;
    let id = columns.export.and_then(|export| filled(source, Some(export.id)));
    let line = TransferLine {
        id: id
            .map(|column| source.text(column).parse::<TransferId>())
            .transpose()
            .map_err(|error| codes::invalid_id(error.to_string()))?,
        part,
        lots: Vec::from_iter(columns.lots.read(source)?.map(|lot| (lot, units))),
        from: store(source, columns.from, args.from.as_ref(), Field::From, args.kind.has_source())?,
        to: store(source, columns.to, args.to.as_ref(), Field::To, args.kind.has_destination())?,
        item,
        qty: Quantity::new(units).map_err(|error| codes::invalid_value(error.to_string()))?,
        supplier: label(source, columns.supplier)?.or_else(|| args.supplier.clone()),
        reference: label(source, columns.reference)?.or_else(|| args.reference.clone()),
        // Goods that are due on a day may arrive at its end, and must not be promised before.
        expected_at: filled(source, columns.expected_at)
            .map(|at| args.list.time(source, at, ("23:59", columns.is_day_first)))
            .transpose()?,
        cost,
    };
    if line.id.is_none() && line.reference.is_none() {
        return Err(codes::missing_reference());
    }
    Ok(Parsed::Data(line))
}

/// Reads the cost of what the column `quantity` counts, which may be cases of `per_line` or another measure than the item's, and
/// converts it to that of a piece or a whole unit. The line has `units` in all.
fn invoice_cost(
    source: &mut Source,
    columns: CostColumns,
    quantity: usize,
    item: &ItemId,
    per_line: u64,
    units: u64,
) -> Result<Cost, Message> {
    let (name, text) = (source.header.name(columns.cost).to_owned(), source.text(columns.cost).to_owned());
    if let Some(price) = price_of_total(source, columns.cost, quantity) {
        return Err(codes::cost_is_line_total(name, quoted(&text), quoted(source.header.name(price))));
    }
    let currency =
        columns.currency(source, item)?.ok_or_else(|| codes::cost_without_currency(&name, quoted(&text)))?;
    let cost = columns.read(source, item, currency, per_line, false)?;
    let whole = 10_u128.pow(source.items.unit_of(item).map_or(0, Unit::decimals).into());
    let measures = units::stated(source, quantity).zip(source.unit_of(item));
    let is_converted = measures.is_some_and(|(name, unit)| !units::is_name_of(unit, name));
    let cost = if per_line > 1 && whole > 1 {
        money::scale_cost(cost, whole, 1)
    } else if per_line == 1 && is_converted {
        // The quantity may have been rounded, and the line's total must stay the invoice's.
        let stated = u128::from(source.scaled(quantity, MAX_UNIT_DECIMALS)?.unsigned_abs());
        money::scale_cost(cost, stated * whole, u128::from(units) * 10_u128.pow(MAX_UNIT_DECIMALS.into()))
    } else {
        Some(cost)
    };
    cost.ok_or_else(|| codes::too_large(name, quoted(&text)))
}

/// Returns the column of a price, if the record's `cost` is that price times its `quantity` and `--column` does not confirm it.
fn price_of_total(source: &Source, cost: usize, quantity: usize) -> Option<usize> {
    let price = source.header.position(SELLING_PRICE).filter(|_| !source.header.is_chosen(Field::Cost))?;
    let thousandths = |column| scaled(split_currency(source.text(column)).0, None, 3).ok().map(i128::from);
    let (each, qty, total) = (thousandths(price)?, thousandths(quantity)?, thousandths(cost)?);
    // A total is rounded to the cent.
    (qty > 1000 && total > each && (each * qty / 1000 - total).abs() < 10).then_some(price)
}

/// Rejects a weight or a volume of an item that is counted in pieces, unless `--column` confirms it.
fn check_not_measured(source: &Source, column: usize, item: &ItemId) -> Result<(), Message> {
    let is_open = source.items.unit_of(item).is_none() && !source.header.is_chosen(Field::Quantity);
    let measure = units::stated(source, column).filter(|name| is_open && units::measure(name).is_some());
    measure.map_or(Ok(()), |name| Err(codes::counted_in_packs(source.record.line(), quoted(name))))
}

/// Returns the column of the units that are still to move, unless the record is not of this `kind`.
fn quantity_column(source: &Source, columns: &Columns, kind: TransferKind) -> Option<usize> {
    let has_source = filled(source, columns.from).is_some();
    let Some(ExportColumns { status, in_transit, .. }) = columns.export else {
        // A plan lists transfers and deliveries together.
        let is_other = source.header.has_spelling("daysOfCover") && has_source != kind.has_source();
        return (!is_other).then_some(columns.quantity);
    };
    // The back office's download has labels in the viewer's language.
    let status = match key(source.text(status)).as_str() {
        "requested" | "solicitado" => "REQUESTED",
        "ontheway" | "encamino" | "acaminho" | "overdue" | "atrasado" => "SHIPPED",
        _ => source.text(status),
    };
    match (kind, status, has_source) {
        (TransferKind::Requests, "REQUESTED", true) => Some(columns.quantity),
        (TransferKind::Shipments, "SHIPPED", true) | (TransferKind::Deliveries, "SHIPPED", false) => {
            Some(in_transit)
        }
        _ => None,
    }
}

/// Returns the record's item, and the units of it that a quantity of 1 stands for.
fn item(source: &mut Source, column: usize) -> Result<(ItemId, u64), Message> {
    source.check_names_something(column)?;
    check_unaltered(source, column)?;
    let named = source.item(column)?;
    let is_barcode = [BARCODE, BARCODE_ES_PT].iter().any(|keys| source.header.is_named(column, keys));
    let owner =
        Code::new(named.as_str()).ok().filter(|_| is_barcode).and_then(|code| source.items.owner(&code));
    let (item, units) = owner.map_or((&named, 1), |(item, units)| (item, units.get()));
    Ok((source.items.target(item).clone(), units))
}

fn store(
    source: &mut Source,
    column: Option<usize>,
    default: Option<&StoreId>,
    field: Field,
    is_needed: bool,
) -> Result<Option<StoreId>, Message> {
    let name = field.name();
    match (filled(source, column), is_needed) {
        (Some(column), true) => {
            source.check_names_something(column)?;
            source.store(&StoreSource::Column(column)).map(Some)
        }
        (None, true) => default.cloned().map(Some).ok_or_else(|| codes::missing_line_store(name)),
        (Some(column), false) => {
            Err(codes::delivery_with_source(source.header.name(column), quoted(source.text(column))))
        }
        (None, false) => Ok(None),
    }
}

fn label(source: &Source, column: Option<usize>) -> Result<Option<Reference>, Message> {
    let text = column.map(|column| tidy_name(source, column)).transpose()?;
    text.filter(|text| !text.is_empty())
        .map(Reference::new)
        .transpose()
        .map_err(|error| codes::invalid_value(error.to_string()))
}
