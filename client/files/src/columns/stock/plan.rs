//! Plans which columns of a stock file to read and which records to skip.

use holdfast_model::StoreId;

use super::candidates;
use super::layout::{Condition, Layout, RuleByKeys};
use super::locations::{Locations, positions};
use crate::columns::StockArgs;
use crate::columns::catalog::CatalogColumns;
use crate::columns::content::Sampler;
use crate::columns::header::{Field, Header, Names, STORE_NAMES};
use crate::columns::units;
use crate::columns::vocabulary::{Likelihood, is_attribute, likelihood};
use crate::columns::warnings::quoted;
use crate::columns::words::{AVAILABLE, CASES, ON_HAND, PIECES_ES_PT, QUANTITY, SKU, SKU_ES_PT, STOCK};

const SAFETY_STOCK: Names =
    Names { field: Field::SafetyStock, exact: "safetyStock", tiers: &[&["safetystock"]] };
const BACKORDER_LIMIT: Names =
    Names { field: Field::BackorderLimit, exact: "backorderLimit", tiers: &[&["backorderlimit"]] };
const LOW_STOCK_AT: Names =
    Names { field: Field::LowStockAt, exact: "lowStockAt", tiers: &[&["lowstockat"]] };
const RETIRED: Names = Names { field: Field::Retired, exact: "retired", tiers: &[&["retired"]] };

/// The states of units that belong to records that an import does not create, each with its names and the consequence.
const UNCARRIED: [(&str, &[&str], &str); 3] = [
    (
        "blocked",
        &["blocked", "unavailable", "damaged", "quarantine", "quarantined"],
        "import creates no blocks, so they go on sale unless this cluster blocks them too (holdfast block create)",
    ),
    (
        "committed",
        &["committed", "allocated"],
        "import creates no orders, so they go on sale again unless this cluster has the paid orders too",
    ),
    (
        "incoming",
        &["incoming"],
        "import creates no transfers, so announce any that this cluster lacks (holdfast transfer expect)",
    ),
];
/// The words that a column's key may have before or after the name of a state.
const STATE_AFFIXES: [&str; 6] = ["", "qty", "quantity", "units", "stock", "noteditable"];

/// A column of units that an import cannot carry over.
pub struct Uncarried {
    pub column: usize,
    pub state: &'static str,
    pub consequence: &'static str,
}

/// Where the store of a row comes from.
pub enum StoreSource {
    Fixed(StoreId),
    Column(usize),
}

impl StoreSource {
    /// Decides between `--store` and the file's store column. Also returns that column if `--store` replaces it. `usual` is the
    /// name that an error gives the column.
    pub fn choose(
        header: &Header,
        store: Option<&StoreId>,
        column: Option<usize>,
        usual: &str,
    ) -> Result<(Self, Option<usize>), String> {
        match (store, column) {
            (Some(store), _) => Ok((Self::Fixed(store.clone()), column)),
            (None, Some(column)) => Ok((Self::Column(column), None)),
            (None, None) => Err(header.missing(Field::Store, usual)),
        }
    }

    /// Returns the store if it is the same for all rows.
    pub fn fixed(&self) -> Option<StoreId> {
        match self {
            Self::Fixed(store) => Some(store.clone()),
            Self::Column(_) => None,
        }
    }
}

/// A quantity column and its store. Each record yields one row per slot.
pub struct Slot {
    pub store: StoreSource,
    pub quantity: usize,
}

/// Skips the records in which each of the columns meets its condition.
pub struct SkipRule {
    pub conditions: Vec<(usize, Condition)>,
    pub label: &'static str,
}

/// The columns to read from a stock file.
pub struct Plan {
    pub layout: Layout,
    pub item: usize,
    /// The column that identifies an item whose cell in `item` is empty.
    pub item_fallback: Option<usize>,
    /// Empty if only the catalog is read.
    pub slots: Vec<Slot>,
    /// The column that states the unit of each record's quantities.
    pub unit: Option<usize>,
    pub safety_stock: Option<usize>,
    /// In Holdfast's own export, the columns of the planned safety stock and of its buffer.
    pub planned: Option<(usize, usize)>,
    pub backorder_limit: Option<usize>,
    pub low_stock_at: Option<usize>,
    pub retired: Option<usize>,
    pub uncarried: Vec<Uncarried>,
    pub skip_rules: Vec<SkipRule>,
    /// The file's own store column, if `--store` replaces it.
    pub replaced_store: Option<usize>,
    /// The unread columns in which a shop's users enter new counts.
    pub new_counts: Vec<usize>,
    /// The columns `available` and `reserved` of Holdfast's own export, if on hand is read from `onHand`.
    pub balance: Option<(usize, usize)>,
    /// A warning about columns that could be expected to hold stock, but are not read.
    pub unread_warning: Option<String>,
    /// The quantity columns that may not be locations at all.
    pub doubtful: Vec<usize>,
    pub catalog: CatalogColumns,
    /// Whether the item's cell also holds its name, as in Odoo's `[CODE] name`.
    pub reads_name_from_item: bool,
}

impl Plan {
    /// Plans how to read a table.
    pub fn new(header: &Header, args: &StockArgs, sample: Sampler<'_>) -> Result<Self, String> {
        use Field::{BackorderLimit, Item, LowStockAt, Quantity, Retired, SafetyStock, Store};
        let stock = [Store, Item, Quantity, SafetyStock, BackorderLimit, LowStockAt, Retired];
        header.check_choices(&[&stock[..], &Field::CATALOG].concat())?;
        let layout = Layout::of(header);
        if args.import.catalog_only {
            return Self::for_catalog(header, layout);
        }
        let mut plan = match Self::for_stock(header, layout, args, sample) {
            Ok(plan) => plan,
            Err(mut reason) => {
                if layout == Layout::Plain {
                    reason =
                        header.with_other_missing(reason, &candidates::missing(header, args.store.is_some()));
                }
                let plan = Self::for_catalog(header, layout).ok().filter(|_| !args.import.no_catalog);
                let Some(plan) = plan else { return Err(reason) };
                if args.store.is_some() || plan.may_have_stock(header, sample) {
                    return Err(format!(
                        "{reason}. To import only names, barcodes and kits, pass --catalog-only"
                    ));
                }
                return Ok(plan);
            }
        };
        if !args.import.no_catalog {
            let mut taken = vec![plan.item];
            for slot in &plan.slots {
                taken.push(slot.quantity);
                if let StoreSource::Column(column) = slot.store {
                    taken.push(column);
                }
            }
            plan.catalog = CatalogColumns::of(header, layout, &taken)?;
            plan.reads_name_from_item = layout == Layout::Odoo && !args.raw && !header.is_chosen(Field::Name);
        }
        Ok(plan)
    }

    /// Plans to read only names, barcodes and kits.
    fn for_catalog(header: &Header, layout: Layout) -> Result<Self, String> {
        let item = candidates::catalog_item(header, layout)?;
        let mut catalog = CatalogColumns::of(header, layout, &[item])?;
        let reads_name_from_item = layout == Layout::Odoo && !header.is_chosen(Field::Name);
        if catalog.is_empty() && !reads_name_from_item {
            return Err(catalog
                .doubt
                .unwrap_or_else(|| header.missing(Field::Name, "name, barcode or component")));
        }
        // In a list of components, a plain quantity is that of the component.
        if let (Some(component), None, [quantity]) =
            (catalog.component, catalog.component_qty, &header.unclaimed(&["quantity qty"])[..])
            && !header.key(component).ends_with('s')
            && !header.offers(&STORE_NAMES)
        {
            catalog.component_qty = Some(*quantity);
        }
        Ok(Self {
            layout,
            item,
            item_fallback: item_fallback(header, layout, item),
            slots: Vec::new(),
            // A cost per gram must not become that of a kilogram.
            unit: if catalog.cost.is_some() && catalog.unit.is_none() {
                units::column(header, None)?
            } else {
                None
            },
            safety_stock: None,
            planned: None,
            backorder_limit: None,
            low_stock_at: None,
            retired: None,
            uncarried: Vec::new(),
            skip_rules: skip_rules(header, layout),
            replaced_store: None,
            new_counts: Vec::new(),
            balance: None,
            unread_warning: None,
            doubtful: Vec::new(),
            catalog,
            reads_name_from_item,
        })
    }

    /// Returns whether a column that this plan leaves unread could be a store or a quantity.
    fn may_have_stock(&self, header: &Header, sample: Sampler<'_>) -> bool {
        let used = self.catalog.fields();
        let is_unread = |column: &usize| *column != self.item && used.iter().all(|(_, used)| used != column);
        let mut unread: Vec<usize> = (0..header.width()).filter(is_unread).collect();
        let quantities = header.unclaimed(&[ON_HAND, AVAILABLE, QUANTITY, STOCK]);
        if header.offers(&STORE_NAMES)
            || header.is_chosen(Field::Quantity)
            || quantities.iter().any(is_unread)
            || !Locations::of(header, self.layout).columns.is_empty()
        {
            return true;
        }
        let is_likely =
            |column: &usize| likelihood(Field::Quantity, header.name(*column)) == Likelihood::Likely;
        if self.layout == Layout::Plain && unread.iter().any(is_likely) {
            return true;
        }
        // In a plain file, any column of counts may be named after a store.
        unread.retain(|column| {
            is_likely(column) || (self.layout == Layout::Plain && !is_attribute(header.name(*column)))
        });
        sample(&unread).iter().any(|content| content.has_counts() && !content.is_unlike_stock())
    }

    fn for_stock(
        header: &Header,
        layout: Layout,
        args: &StockArgs,
        sample: Sampler<'_>,
    ) -> Result<Self, String> {
        use Field::{Quantity, Store};
        let store = args.store.as_ref();
        let mut locations = Locations::of(header, layout);
        if !args.import.locations.is_empty() {
            locations.choose(header, &args.import.locations)?;
        } else if layout == Layout::ShopifyLocations {
            locations.restore_proven(header, sample);
        }
        if header.is_chosen(Quantity) {
            let chosen = candidates::quantity(header, layout, sample)?;
            locations.columns.retain(|(column, _)| *column == chosen);
        }
        let (item, slots, replaced_store) = if locations.columns.is_empty() || header.is_chosen(Store) {
            // A missing store is reported last: --store, which its message suggests, would not repair the other faults.
            let quantity = candidates::quantity(header, layout, sample)?;
            let item = candidates::item(header, layout)?;
            if header.unclaimed(&["units", PIECES_ES_PT]).contains(&quantity)
                && let Some(cases) = header.position(CASES)
            {
                return Err(units::unread_cases(header, cases));
            }
            let column = candidates::store(header, layout)?;
            if layout.is_prestashop() && store.is_none() && column.is_none() {
                return Err(
                    "a PrestaShop export does not say where its stock is. Give the store with --store"
                        .to_owned(),
                );
            }
            let (store, replaced) = StoreSource::choose(header, store, column, "storeId")?;
            (item, vec![Slot { store, quantity }], replaced)
        } else {
            let slots = location_slots(header, layout, &mut locations, args, sample)?;
            (candidates::item(header, layout)?, slots, None)
        };
        let is_new_count = |column: &usize| {
            let key = header.key(*column);
            (key == "onhandnew" || key.starts_with("newquantity"))
                && slots.iter().all(|slot| slot.quantity != *column)
        };
        let new_counts = (0..header.width()).filter(is_new_count).collect();
        let is_balanced = layout == Layout::Holdfast && !header.is_chosen(Quantity);
        Ok(Self {
            layout,
            item,
            item_fallback: item_fallback(header, layout, item),
            unit: units::column(header, Some(slots[0].quantity))?,
            safety_stock: header.find(&SAFETY_STOCK)?,
            planned: header.position("plannedsafetystock").zip(header.position("plannedbuffer")),
            backorder_limit: header.find(&BACKORDER_LIMIT)?,
            low_stock_at: header.find(&LOW_STOCK_AT)?,
            retired: header.find(&RETIRED)?,
            uncarried: uncarried(header),
            skip_rules: skip_rules(header, layout),
            replaced_store,
            new_counts,
            balance: header.position("available").zip(header.position("reserved")).filter(|_| is_balanced),
            unread_warning: unread_warning(header, &locations, slots[0].quantity)
                .or_else(|| unread_id_warning(header, item)),
            doubtful: locations.doubtful,
            catalog: CatalogColumns::default(),
            reads_name_from_item: false,
            slots,
        })
    }
}

fn item_fallback(header: &Header, layout: Layout, item: usize) -> Option<usize> {
    let column = header.position(layout.item_fallback_key()?)?;
    (column != item && !header.is_chosen(Field::Item)).then_some(column)
}

/// Turns location columns into slots. `--store` selects the location of that name, or renames the only one.
fn location_slots(
    header: &Header,
    layout: Layout,
    locations: &mut Locations<'_>,
    args: &StockArgs,
    sample: Sampler<'_>,
) -> Result<Vec<Slot>, String> {
    let store = args.store.as_ref();
    if let Some(store) = store {
        locations.select(header, store)?;
    }
    if layout == Layout::ShopifyLocations
        && !header.is_chosen(Field::Quantity)
        && args.import.locations.is_empty()
    {
        locations.check_content(header, sample)?;
    }
    let stores = match store {
        Some(store) => vec![(locations.columns[0].0, store.clone())],
        None => locations.stores(header)?,
    };
    Ok(stores
        .into_iter()
        .map(|(quantity, store)| Slot { store: StoreSource::Fixed(store), quantity })
        .collect())
}

fn unread_warning(header: &Header, locations: &Locations<'_>, quantity: usize) -> Option<String> {
    if header.is_chosen(Field::Quantity) {
        return None;
    }
    if !locations.attributes.is_empty() {
        return Some(format!(
            "these columns were not read as stores, because they seem to hold money, a measure, a level or another property of the item: {}",
            header.listed(positions(&locations.attributes).into_iter())
        ));
    }
    if let Some(cases) = header.position(CASES) {
        return Some(units::unread_cases(header, cases));
    }
    let rival =
        *header.unclaimed(&[QUANTITY, STOCK]).first().filter(|_| header.name(quantity) == "available")?;
    Some(format!(
        "the quantity was read from \"available\", which is Holdfast's name for it, and not from {}",
        quoted(header.name(rival))
    ))
}

fn unread_id_warning(header: &Header, item: usize) -> Option<String> {
    let is_certain = header.is_chosen(Field::Item) || header.has(SKU) || header.has("itemid");
    let rival = *header.unclaimed(&[SKU_ES_PT]).first().filter(|rival| !is_certain && **rival != item)?;
    let [item, rival] = [item, rival].map(|column| quoted(header.name(column)));
    Some(format!("items are identified by {item}, and not by {rival}; --column item=HEADER chooses"))
}

fn uncarried(header: &Header) -> Vec<Uncarried> {
    let mut found = Vec::new();
    for (state, names, consequence) in UNCARRIED {
        let is_state = |column: &usize| {
            let key = header.key(*column);
            let mut affixes =
                names.iter().filter_map(|name| key.strip_prefix(name).or(key.strip_suffix(name)));
            affixes.any(|affix| STATE_AFFIXES.contains(&affix))
        };
        found.extend((0..header.width()).filter(is_state).map(|column| Uncarried {
            column,
            state,
            consequence,
        }));
    }
    found
}

fn skip_rules(header: &Header, layout: Layout) -> Vec<SkipRule> {
    let resolve = |&(conditions, label): &RuleByKeys| {
        let conditions =
            conditions.iter().map(|(keys, condition)| Some((header.position(keys)?, *condition)));
        Some(SkipRule { conditions: conditions.collect::<Option<_>>()?, label })
    };
    layout.skip_rules().iter().filter_map(resolve).collect()
}
