//! Finds the columns that hold the catalog's values. They are optional, so a doubt refuses a file only if leaving the
//! columns out would give a wrong entry.

use crate::FileError;
use crate::columns::cost::{CostColumns, per_column};
use crate::columns::header::{Field, Header, is_listed};
use crate::columns::meaning::{FileKind, Role};
use crate::columns::source::Source;
use crate::columns::stock::layout::Layout;
use crate::columns::vocabulary::case_field;
use crate::columns::words::{
    ATTRIBUTES, BARCODE, BARCODE_ES_PT, CATEGORY, CATEGORY_ES_PT, CODE_QTY, COMPONENT_QTY, COMPONENTS, COST,
    COST_ES_PT, CURRENCY, DEPARTMENT, DERIVED_COST, MIN_SHELF_LIFE, NAMES, OTHER_BARCODES, STOP_SALE,
    SUPPLIER, SUPPLIER_ES_PT, UNIT,
};
use crate::message::{Message, codes};

/// Keys of the columns in which shops tell the variants of a product apart.
const VARIANTS: &str = "option1value option2value option3value variationname variantoptiononevalue \
    variantoptiontwovalue variantoptionthreevalue opcion1valor opcion2valor opcion3valor opcao1valor opcao2valor \
    opcao3valor";

/// The catalog's columns in a file.
#[derive(Default)]
pub struct CatalogColumns {
    pub name: Option<usize>,
    /// The column that groups the variants of a product, of which only the first may have a name.
    pub handle: Option<usize>,
    /// The columns whose values complete the name of a variant.
    pub variants: Vec<usize>,
    /// In other files than a shop's, the columns of sizes and colours.
    pub sizes: Vec<usize>,
    pub tracked: Option<usize>,
    /// The columns of the unit's name and of its decimals, which state a unit exactly.
    pub unit: Option<(usize, usize)>,
    /// Whether a column names units, and cannot be taken for a quantity.
    names_units: bool,
    pub codes: Vec<usize>,
    pub code_qty: Option<usize>,
    pub case_code: Option<usize>,
    pub case_qty: Option<usize>,
    pub component: Option<usize>,
    pub component_qty: Option<usize>,
    pub category: Option<usize>,
    pub supplier: Option<usize>,
    pub attributes: Option<usize>,
    pub cost: Option<CostColumns>,
    pub stop_sale: Option<usize>,
    pub min_shelf_life: Option<usize>,
    /// The fields that were left out because several columns compete, each with the choice that it needs.
    pub doubts: Vec<(Field, Message)>,
}

impl CatalogColumns {
    /// Finds the columns. `taken` are those that hold the item, the store or the stock. Fails only for a wrong `--column`, or two price units.
    pub fn of(header: &Header, layout: Layout, taken: &[usize]) -> Result<Self, Message> {
        let mut doubts = Vec::new();
        let mut find = |field: Field, tiers: &[&str]| {
            let free = |keys: &&str| {
                let mut found = header.unclaimed(&[*keys]);
                found.retain(|column| !taken.contains(column));
                found
            };
            let found = tiers.iter().map(free).find(|found| !found.is_empty()).unwrap_or_default();
            match header.pick(field, found.clone()) {
                Err(_) if !header.is_chosen(field) => {
                    let columns = header.listed(found.into_iter());
                    doubts.push((field, codes::catalog_column_unread(field.name(), columns)));
                    Ok(None)
                }
                result => result,
            }
        };
        let name = find(Field::Name, layout.name_keys().unwrap_or(&NAMES))?;
        // Other products' columns of this name are not read, because untracking an item stops its sales from counting.
        let tracked = find(Field::Tracked, if header.has_spelling("itemId") { &["tracked"] } else { &[] })?;
        let code_qty = find(Field::CodeQty, &[CODE_QTY])?;
        let case_keys = |field: Field| {
            let columns =
                (0..header.width()).filter(|column| case_field(header.name(*column)) == Some(field));
            Vec::from_iter(columns.map(|column| header.key(column))).join(" ")
        };
        let case_code = find(Field::CaseCode, &[&case_keys(Field::CaseCode)])?;
        let case_qty = find(Field::CaseQty, &[&case_keys(Field::CaseQty)])?;
        let component = find(Field::Component, &[COMPONENTS])?;
        let component_qty =
            if component.is_some() { find(Field::ComponentQty, &[COMPONENT_QTY])? } else { None };
        let category = find(Field::Category, &[CATEGORY, CATEGORY_ES_PT, DEPARTMENT])?;
        let supplier = find(Field::Supplier, &[SUPPLIER, SUPPLIER_ES_PT])?;
        let attributes = find(Field::Attributes, &[ATTRIBUTES])?;
        let cost = find(Field::Cost, &[COST, COST_ES_PT, DERIVED_COST])?;
        let cost = match cost {
            Some(cost) => Some(CostColumns {
                cost,
                currency: find(Field::Currency, &[CURRENCY])?,
                per: per_column(header)?,
            }),
            None => None,
        };
        let stop_sale = find(Field::StopSale, &[STOP_SALE, "salestopped"])?;
        let min_shelf_life = find(Field::MinShelfLife, &[MIN_SHELF_LIFE])?;
        let codes = if header.is_chosen(Field::Code) {
            Vec::from_iter(find(Field::Code, &[])?)
        } else {
            code_columns(header, taken, name.is_some())
        };
        let has_variants = layout.name_keys().is_some() && name.is_some() && !header.is_chosen(Field::Name);
        Ok(Self {
            name,
            tracked,
            sizes: if has_variants || name.is_none() {
                Vec::new()
            } else {
                header.with_role(Role::Variant, FileKind::Stock)
            },
            unit: header.position("unit").zip(header.position("decimals")),
            names_units: !header.unclaimed(&[UNIT, "unit unidad unidade"]).is_empty()
                || !header.chosen(Field::Unit).is_empty(),
            handle: header.position("handle urlhandle").filter(|_| layout != Layout::Plain),
            variants: if has_variants { header.unclaimed(&[VARIANTS]) } else { Vec::new() },
            code_qty: code_qty.filter(|_| !codes.is_empty()),
            codes,
            case_code,
            case_qty,
            component,
            component_qty,
            category,
            supplier,
            attributes,
            cost,
            stop_sale,
            min_shelf_life,
            doubts,
        })
    }

    /// Refuses the doubts without which a scan, a kit, a cost or a recall would be wrong, and warns of the others.
    pub fn settle_doubts(&self, source: &mut Source, is_catalog_only: bool) -> Result<(), FileError> {
        let mut choices = Vec::new();
        for (field, doubt) in &self.doubts {
            match field {
                Field::Name | Field::Category | Field::Supplier | Field::Attributes | Field::CaseCode => {
                    source.warnings.add(doubt.clone());
                }
                Field::Cost if !is_catalog_only => source.warnings.add(doubt.clone()),
                // Each line that needs the size says so.
                Field::CaseQty => {}
                _ => choices.push(doubt.clone()),
            }
        }
        source.require(choices)
    }

    /// Returns each column with its field.
    pub fn fields(&self) -> Vec<(Field, usize)> {
        let mut fields =
            Vec::from_iter(self.name.iter().chain(&self.variants).map(|column| (Field::Name, *column)));
        fields.extend(self.codes.iter().map(|column| (Field::Code, *column)));
        for (field, column) in [
            (Field::Tracked, self.tracked),
            (Field::Unit, self.unit.map(|(name, _)| name)),
            (Field::Unit, self.unit.map(|(_, decimals)| decimals)),
            (Field::CodeQty, self.code_qty),
            (Field::CaseCode, self.case_code),
            (Field::CaseQty, self.case_qty),
            (Field::Component, self.component),
            (Field::ComponentQty, self.component_qty),
            (Field::Category, self.category),
            (Field::Supplier, self.supplier),
            (Field::Attributes, self.attributes),
        ]
        .into_iter()
        .chain(CostColumns::fields(self.cost))
        .chain([(Field::StopSale, self.stop_sale), (Field::MinShelfLife, self.min_shelf_life)])
        {
            fields.extend(column.map(|column| (field, column)));
        }
        fields
    }

    pub fn is_empty(&self) -> bool {
        self.name.is_none()
            && self.codes.is_empty()
            && self.case_code.is_none()
            && self.component.is_none()
            && self.tracked.is_none()
            && !self.names_units
            && self.cost.is_none()
            && [self.category, self.supplier, self.attributes, self.stop_sale, self.min_shelf_life]
                .iter()
                .all(Option::is_none)
    }
}

/// A barcode that also identifies the item is worth an entry only together with a name.
fn code_columns(header: &Header, taken: &[usize], has_name: bool) -> Vec<usize> {
    let is_code = |column: &usize| {
        let key = header.key(*column);
        // A number may follow, as in `Barcode 2` and `EAN13`.
        let stem = key.trim_end_matches(|c: char| c.is_ascii_digit());
        let is_named = [BARCODE, BARCODE_ES_PT, OTHER_BARCODES].iter().any(|keys| is_listed(keys, stem))
            || (key == "code" && header.has_spelling("itemId"));
        is_named && if taken.contains(column) { has_name } else { !header.is_claimed_for_other(*column) }
    };
    (0..header.width()).filter(is_code).collect()
}
