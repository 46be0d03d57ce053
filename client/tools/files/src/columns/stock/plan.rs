//! Plans which columns of a stock file to read and which records to skip.

use holdfast_model::StoreId;

use super::candidates;
use super::cases::Cases;
use super::layout::{Condition, Layout, RuleByKeys};
use super::locations::{Locations, positions};
use super::off_sale::{self, StateColumns};
use super::settings::SettingColumns;
use crate::columns::StockArgs;
use crate::columns::baseline::RowColumns;
use crate::columns::catalog::CatalogColumns;
use crate::columns::content::Sampler;
use crate::columns::header::{Choices, Field, Header, STORE_NAMES};
use crate::columns::lot_columns::LotColumns;
use crate::columns::units;
use crate::columns::vocabulary::{Likelihood, is_attribute, likelihood};
use crate::columns::words::{
    AVAILABLE, CASES, COUNTED, COUNTED_ES_PT, ON_HAND, QUANTITY, SKU, SKU_ES_PT, STOCK,
};
use crate::message::{Message, argument, codes};

/// The most columns that a hint names with `--location`.
const MAX_SUGGESTED_LOCATIONS: usize = 30;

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
    ) -> Result<(Self, Option<usize>), Message> {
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
    /// `None` in a file of settings alone.
    pub quantity: Option<usize>,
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
    /// Set if the file has a number of cases.
    pub cases: Option<Cases>,
    pub settings: SettingColumns,
    pub lots: LotColumns,
    /// Whether an empty quantity only means that the store does not carry the item, as in a file with a column for each store.
    pub skips_empty: bool,
    /// For each slot with a quantity, the columns of its units that are not for sale.
    pub states: Vec<StateColumns>,
    pub incoming: Option<usize>,
    pub skip_rules: Vec<SkipRule>,
    /// The file's own store column, if `--store` replaces it.
    pub replaced_store: Option<usize>,
    /// The unread columns in which people enter new counts, if no option has chosen the quantity.
    pub new_counts: Vec<usize>,
    /// The columns `available` and `reserved` of Holdfast's own export, if on hand is read from `onHand`.
    pub balance: Option<(usize, usize)>,
    /// A warning about columns that could be expected to hold stock, but are not read.
    pub unread_warning: Option<Message>,
    /// The quantity columns that may not be locations at all.
    pub doubtful: Vec<usize>,
    pub catalog: CatalogColumns,
    /// Whether the item's cell also holds its name, as in Odoo's `[CODE] name`.
    pub reads_name_from_item: bool,
}

impl Plan {
    /// Plans how to read a table, or returns every choice that its header needs.
    pub fn new(header: &Header, args: &StockArgs, sample: Sampler<'_>) -> Result<Self, Vec<Message>> {
        use Field::{BackorderLimit, Item, LowStockAt, Quantity, Retired, SafetyStock, Store};
        let stock = [
            Store,
            Item,
            Quantity,
            Field::Reserved,
            Field::Blocked,
            SafetyStock,
            BackorderLimit,
            LowStockAt,
            Retired,
        ];
        header
            .check_choices(&[&stock[..], &LotColumns::FIELDS, &Field::CATALOG].concat())
            .map_err(|choice| vec![choice])?;
        let layout = Layout::of(header);
        if args.import.catalog_only {
            return Self::for_catalog(header, layout).map_err(|choice| vec![choice]);
        }
        let mut plan = match Self::for_stock(header, layout, args, sample) {
            Ok(plan) => plan,
            Err(mut choices) => {
                let plan = Self::for_catalog(header, layout).ok().filter(|_| !args.import.no_catalog);
                let Some(mut plan) = plan else { return Err(choices) };
                if args.store.is_some() || plan.may_have_stock(header, sample) {
                    choices.push(codes::catalog_only_possible());
                    return Err(choices);
                }
                let settings = SettingColumns::find(header, false).unwrap_or_default().fields();
                plan.unread_warning = (!settings.is_empty()).then(|| {
                    codes::unread_settings(header.listed(settings.into_iter().map(|(_, column)| column)))
                });
                return Ok(plan);
            }
        };
        if plan.quantities().next().is_some() {
            plan.lots = LotColumns::find(header, args.import.date_order).map_err(|choice| vec![choice])?;
        }
        if !args.import.no_catalog {
            let mut taken = vec![plan.item];
            for slot in &plan.slots {
                taken.extend(slot.quantity);
                if let StoreSource::Column(column) = slot.store {
                    taken.push(column);
                }
            }
            plan.catalog = CatalogColumns::of(header, layout, &taken).map_err(|choice| vec![choice])?;
            // Beside stock or settings, the quantities would be read before the item has the unit.
            plan.catalog.unit = None;
            plan.reads_name_from_item = layout == Layout::Odoo && !args.raw && !header.is_chosen(Field::Name);
        }
        Ok(plan)
    }

    /// The columns of the quantities, which a file of settings or of catalog entries lacks.
    pub fn quantities(&self) -> impl Iterator<Item = usize> {
        self.slots.iter().filter_map(|slot| slot.quantity)
    }

    /// The columns that are compared with a baseline.
    pub fn row_columns(&self, header: &Header) -> RowColumns {
        RowColumns::find(header, self.quantities().next(), self.settings.low_stock_at.is_some())
    }

    /// Plans to read only names, barcodes and kits.
    fn for_catalog(header: &Header, layout: Layout) -> Result<Self, Message> {
        let item = candidates::catalog_item(header, layout)?;
        let mut catalog = CatalogColumns::of(header, layout, &[item])?;
        let reads_name_from_item = layout == Layout::Odoo && !header.is_chosen(Field::Name);
        if catalog.is_empty() && !reads_name_from_item {
            let doubt = catalog.doubts.pop().map(|(_, choice)| choice);
            return Err(doubt.unwrap_or_else(|| header.missing(Field::Name, "name, barcode or component")));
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
            unit: if catalog.unit.is_none() { units::column(header, None)? } else { None },
            cases: None,
            settings: SettingColumns::default(),
            lots: LotColumns::default(),
            skips_empty: false,
            states: Vec::new(),
            incoming: None,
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
    ) -> Result<Self, Vec<Message>> {
        use Field::{Quantity, Store};
        let (store, mut choices) = (args.store.as_ref(), Choices::default());
        let mut locations = Locations::of(header, layout);
        if !args.import.locations.is_empty() {
            locations.choose(header, &args.import.locations).map_err(|choice| vec![choice])?;
        } else if layout == Layout::ShopifyLocations {
            locations.restore_proven(header, sample);
        }
        if !header.chosen(Quantity).is_empty() {
            locations.columns.retain(|(column, _)| header.chosen(Quantity).contains(column));
        }
        let has_locations = !locations.columns.is_empty() && !header.is_chosen(Store);

        let cases = if has_locations { Ok(None) } else { Cases::find(header, layout, sample) };
        let (slots, item, replaced_store) = if has_locations {
            if header.is_chosen(Quantity) {
                choices.take(candidates::quantity(header, layout, sample));
            }
            let slots = choices.take(location_slots(header, layout, &mut locations, args, sample));
            (slots, choices.take(candidates::item(header, layout)), None)
        } else {
            let (quantity, hints) = match &cases {
                Ok(None) => quantity_column(header, layout, sample),
                found => (found.clone().map(|cases| cases.map(Cases::column)), Vec::new()),
            };
            let quantity = choices.take(quantity);
            let item = choices.take(candidates::item(header, layout));
            // A missing store is reported last: --store, which its message suggests, would not repair the other faults.
            let source = choices.take(candidates::store(header, layout).and_then(|column| {
                if layout.is_prestashop() && store.is_none() && column.is_none() {
                    return Err(codes::prestashop_store_needed("--store STORE"));
                }
                StoreSource::choose(header, store, column, "storeId")
            }));
            choices.0.extend(hints);
            let replaced = source.as_ref().and_then(|(_, replaced)| *replaced);
            let slot = source.zip(quantity).map(|((store, _), quantity)| vec![Slot { store, quantity }]);
            (slot, item, replaced)
        };
        let quantity = slots.as_ref().and_then(|slots| slots[0].quantity);
        let cases = cases.ok().flatten();
        let unit = choices.take(units::column(header, cases.and_then(Cases::loose).or(quantity)));
        let settings = choices.take(SettingColumns::find(header, slots.is_none() || quantity.is_some()));
        let ((slots, item), (unit, settings)) = choices.finish(slots.zip(item).zip(unit.zip(settings)))?;

        if let Some(choice) = unread_rival(header, quantity.filter(|_| cases.is_none()), item, sample) {
            return Err(vec![choice]);
        }
        let states = StateColumns::find(header, &slots, sample).map_err(|choice| vec![choice])?;
        let may_be_sheet = layout == Layout::Plain && quantity.is_some() && !header.has_spelling("onHand");
        let is_new_count = |column: &usize| {
            let key = header.key(*column);
            let is_count =
                may_be_sheet && [COUNTED, COUNTED_ES_PT].iter().any(|keys| header.is_named(*column, keys));
            (is_count || key == "onhandnew" || key.starts_with("newquantity"))
                && !header.is_chosen(Quantity)
                && slots.iter().all(|slot| slot.quantity != Some(*column))
        };
        let new_counts = (0..header.width()).filter(is_new_count).collect();
        let is_balanced = layout == Layout::Holdfast && !header.is_chosen(Quantity);
        Ok(Self {
            layout,
            item,
            item_fallback: item_fallback(header, layout, item),
            unit,
            cases,
            settings,
            lots: LotColumns::default(),
            skips_empty: has_locations && !layout.leaves_untracked_empty(),
            states,
            incoming: off_sale::incoming(header),
            skip_rules: skip_rules(header, layout),
            replaced_store,
            new_counts,
            balance: header.position("available").zip(header.position("reserved")).filter(|_| is_balanced),
            unread_warning: (!locations.attributes.is_empty() && !header.is_chosen(Quantity)).then(|| {
                codes::attributes_not_stores(header.listed(positions(&locations.attributes).into_iter()))
            }),
            doubtful: locations.doubtful,
            catalog: CatalogColumns::default(),
            reads_name_from_item: false,
            slots,
        })
    }
}

/// Returns the quantity's column, which a file of settings alone lacks, and hints for the case that it is missing.
fn quantity_column(
    header: &Header,
    layout: Layout,
    sample: Sampler<'_>,
) -> (Result<Option<usize>, Message>, Vec<Message>) {
    let missing = match candidates::quantity(header, layout, sample) {
        Ok(quantity) => return (Ok(Some(quantity)), Vec::new()),
        Err(choice) if candidates::offers_quantity(header) || choice.code == "unknown_column" => {
            return (Err(choice), Vec::new());
        }
        Err(missing) => missing,
    };
    let ids = candidates::likeliest(header, false).columns;
    let is_open = |column: &usize| {
        let name = header.name(*column);
        !header.is_ignored(*column)
            && !header.is_claimed_for_other(*column)
            && ids.iter().all(|(_, used, _)| used != column)
            && (!is_attribute(name) || likelihood(Field::Quantity, name) == Likelihood::Likely)
    };
    let open = Vec::from_iter((0..header.width()).filter(is_open));
    let contents = open.iter().zip(sample(&open));
    let numeric = contents.filter(|(_, content)| content.may_be_stock()).map(|(column, _)| *column);
    let numeric = Vec::from_iter(numeric);
    let settings = SettingColumns::find(header, false).unwrap_or_default().fields();
    let may_have_stock = numeric.iter().any(|column| settings.iter().all(|(_, used)| used != column));
    if layout == Layout::Plain
        && !settings.is_empty()
        && (header.is_chosen(Field::Quantity) || !may_have_stock)
    {
        return (Ok(None), Vec::new());
    }
    let mut hints = Vec::from_iter((layout == Layout::ShopifyProducts).then(codes::shopify_inventory_needed));
    if layout == Layout::Plain && numeric.len() > 1 && !header.offers(&STORE_NAMES) {
        let flags = numeric
            .iter()
            .take(MAX_SUGGESTED_LOCATIONS)
            .map(|column| format!("--location {}", argument(header.name(*column))));
        let suggestion = Vec::from_iter(flags).join(" ");
        hints.push(codes::store_columns_possible(header.listed(numeric.into_iter()), suggestion));
    }
    (Err(missing), hints)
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
) -> Result<Vec<Slot>, Message> {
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
        .map(|(quantity, store)| Slot { store: StoreSource::Fixed(store), quantity: Some(quantity) })
        .collect())
}

/// Refuses a file with a second column that could as well be its quantity or its item.
fn unread_rival(
    header: &Header,
    quantity: Option<usize>,
    item: usize,
    sample: Sampler<'_>,
) -> Option<Message> {
    let compete = |field, columns: [usize; 2]| header.pick(field, columns.to_vec()).err();
    let is_certain = header.has(SKU) || header.has("itemid");
    let other_id = header.unclaimed(&[SKU_ES_PT]).into_iter().find(|rival| !is_certain && *rival != item);
    other_id.and_then(|rival| compete(Field::Item, [item, rival])).or_else(|| {
        let quantity = quantity.filter(|_| !header.is_chosen(Field::Quantity))?;
        let is_filled = |column: &usize| !sample(&[*column])[0].is_only_text();
        if let Some(cases) = header.position(CASES).filter(is_filled) {
            return Some(units::unread_cases(header, cases));
        }
        let rivals = header.unclaimed(&[QUANTITY, STOCK]);
        let rival = rivals.into_iter().filter(|_| header.name(quantity) == "available").find(is_filled)?;
        compete(Field::Quantity, [quantity, rival])
    })
}

fn skip_rules(header: &Header, layout: Layout) -> Vec<SkipRule> {
    let resolve = |&(conditions, label): &RuleByKeys| {
        let conditions =
            conditions.iter().map(|(keys, condition)| Some((header.position(keys)?, *condition)));
        Some(SkipRule { conditions: conditions.collect::<Option<_>>()?, label })
    };
    layout.skip_rules().iter().filter_map(resolve).collect()
}
