//! Recognises the product that wrote a stock file from its header, and plans which columns to read and which records to skip.

use std::collections::HashSet;

use holdfast_model::StoreId;

use super::header::{Field, Header, ITEM_NAME, Names, SKU, STORE_NAMES, is_listed, key};
use super::warnings::quoted;

/// The label of records that stand for a group of variants.
pub const PARENT: &str = "parent product";
/// The label of records whose stock the shop does not count.
pub const UNTRACKED: &str = "stock not tracked";
/// The label of items that a location does not carry.
pub const NOT_STOCKED: &str = "not stocked";

const ON_HAND: &str = "onhand onhandcurrent onhandquantity onhandqty quantityonhand qtyonhand stockonhand \
    unitsonhand qoh soh";
const AVAILABLE: &str = "availablenoteditable availablequantity availableqty quantityavailable qtyavailable \
    availablestock stockavailable";
const QUANTITY: &str = "quantity qty stock stockquantity stockqty stocklevel quantityinstock qtyinstock \
    unitsinstock currentstock currentquantity inventory inventoryquantity inventoryqty variantinventoryqty \
    bestand lagerbestand menge";
/// These often mean something else, such as a unit of measure or a yes or no.
const VAGUE_QUANTITY: &str = "count units instock inventoriedquantity onhandnew";
/// The columns of Shopify's export with one column per location that are not locations, apart from the options.
const SHOPIFY_DETAILS: &str = "handle title sku hscode coo barcode binname";
/// The key with which Square's quantity columns start. The name of the location follows.
const SQUARE_QUANTITY: &str = "currentquantity";

const ITEM: Names =
    Names { field: Field::Item, exact: "itemId", tiers: &[&["itemid"], &[SKU, "productid"], &[ITEM_NAME]] };
const SAFETY_STOCK: Names =
    Names { field: Field::SafetyStock, exact: "safetyStock", tiers: &[&["safetystock"]] };
const BACKORDER_LIMIT: Names =
    Names { field: Field::BackorderLimit, exact: "backorderLimit", tiers: &[&["backorderlimit"]] };
const LOW_STOCK_AT: Names =
    Names { field: Field::LowStockAt, exact: "lowStockAt", tiers: &[&["lowstockat"]] };
const RETIRED: Names = Names { field: Field::Retired, exact: "retired", tiers: &[&["retired"]] };

/// The columns of Holdfast's own export whose units belong to records that an import does not create, each with the consequence.
const UNCARRIED: [(&str, &str); 3] = [
    (
        "blocked",
        "import creates no blocks, so they go on sale unless this cluster blocks them too (holdfast block create)",
    ),
    (
        "committed",
        "import creates no orders, so they go on sale again unless this cluster has the paid orders too",
    ),
    (
        "incoming",
        "import creates no transfers, so announce any that this cluster lacks (holdfast transfer expect)",
    ),
];

/// A column of units that an import cannot carry over.
pub struct Uncarried {
    pub column: usize,
    pub state: &'static str,
    pub consequence: &'static str,
}

/// The kind of stock file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    Plain,
    Holdfast,
    ShopifyInventory,
    ShopifyLocations,
    ShopifyProducts,
    MagentoSources,
    MagentoProducts,
    WooCommerce,
    Square,
    Odoo,
}

impl Layout {
    fn of(header: &Header) -> Self {
        let has_all = |keys: &str| keys.split(' ').all(|key| header.has(key));
        if has_all("storeid itemid") {
            if has_all("onhand reserved lastseq") { Self::Holdfast } else { Self::Plain }
        } else if header.has("handle urlhandle") && header.has("variantsku inventorytracker vendor") {
            Self::ShopifyProducts
        } else if has_all("handle sku location") {
            Self::ShopifyInventory
        } else if has_all("handle sku")
            && header.has("option1value hscode coo")
            && !header.offers(&STORE_NAMES)
            && ![ON_HAND, AVAILABLE, QUANTITY, "available"].into_iter().any(|keys| header.has(keys))
        {
            Self::ShopifyLocations
        } else if has_all("sourcecode sku") {
            Self::MagentoSources
        } else if has_all("sku producttype") && header.has("attributesetcode storeviewcode managestock") {
            Self::MagentoProducts
        } else if has_all("type sku stock") && header.has("instock published regularprice") {
            Self::WooCommerce
        } else if header.has("token variationname itemname") && !square_locations(header).is_empty() {
            Self::Square
        } else if header.has("product productid")
            && header.has("lotserialnumber lotid unitofmeasure productuomid inventoriedquantity")
        {
            Self::Odoo
        } else {
            Self::Plain
        }
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::Holdfast => "Holdfast export",
            Self::ShopifyInventory => "Shopify inventory",
            Self::ShopifyLocations => "Shopify inventory by location",
            Self::ShopifyProducts => "Shopify products",
            Self::MagentoSources => "Magento stock sources",
            Self::MagentoProducts => "Magento products",
            Self::WooCommerce => "WooCommerce products",
            Self::Square => "Square item library",
            Self::Odoo => "Odoo stock",
        }
    }

    /// Returns whether the product leaves the quantity empty for items that it does not count. Elsewhere that is a mistake.
    pub fn leaves_untracked_empty(self) -> bool {
        !matches!(self, Self::Plain | Self::Holdfast | Self::MagentoSources | Self::Odoo)
    }
}

/// Where the store of a row comes from.
pub enum StoreSource {
    Fixed(StoreId),
    Column(usize),
}

impl StoreSource {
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

/// Skips the records in which each of the columns has one of its values.
pub struct SkipRule {
    pub conditions: Vec<(usize, &'static [&'static str])>,
    pub label: &'static str,
}

/// The columns to read from a stock file.
pub struct Plan {
    pub layout: Layout,
    pub item: usize,
    /// Never empty.
    pub slots: Vec<Slot>,
    pub safety_stock: Option<usize>,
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
}

impl Plan {
    /// Plans how to read a table. `store` is the value of `--store`.
    pub fn new(header: &Header, store: Option<&StoreId>) -> Result<Self, String> {
        use Field::{BackorderLimit, Item, LowStockAt, Quantity, Retired, SafetyStock, Store};
        header.check_choices(&[Store, Item, Quantity, SafetyStock, BackorderLimit, LowStockAt, Retired])?;
        let layout = Layout::of(header);
        let mut locations = match layout {
            Layout::Square => square_locations(header),
            Layout::ShopifyLocations => shopify_locations(header),
            _ => Vec::new(),
        };
        if !locations.is_empty() && header.is_chosen(Quantity) {
            let chosen = header.require(&quantity_names(header), "available")?;
            locations.retain(|(column, _)| *column == chosen);
        }
        let (slots, replaced_store) = if locations.is_empty() || header.is_chosen(Store) {
            let (store, replaced) = store_source(header, store, "storeId")?;
            let quantity = header.require(&quantity_names(header), "available")?;
            (vec![Slot { store, quantity }], replaced)
        } else {
            (location_slots(header, locations, store)?, None)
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
            item: header.require(&ITEM, "itemId")?,
            slots,
            safety_stock: header.find(&SAFETY_STOCK)?,
            backorder_limit: header.find(&BACKORDER_LIMIT)?,
            low_stock_at: header.find(&LOW_STOCK_AT)?,
            retired: header.find(&RETIRED)?,
            uncarried: uncarried(header),
            skip_rules: skip_rules(header, layout),
            replaced_store,
            new_counts,
            balance: header.position("available").zip(header.position("reserved")).filter(|_| is_balanced),
        })
    }
}

/// Other products use the same column names for other things. An export that was cut down to a few columns still counts.
fn uncarried(header: &Header) -> Vec<Uncarried> {
    if !(header.has("storeid") && header.has("itemid")) {
        return Vec::new();
    }
    let find = |(state, consequence)| Some(Uncarried { column: header.position(state)?, state, consequence });
    UNCARRIED.into_iter().filter_map(find).collect()
}

/// Returns whether a row is the header of a stock file. The store is not required, because `--store` can supply it.
pub fn is_header(header: &Header) -> bool {
    header.offers(&ITEM)
        && (header.offers(&quantity_names(header))
            || matches!(Layout::of(header), Layout::Square | Layout::ShopifyLocations))
}

/// Decides between `--store` and the file's store column. Also returns that column if `--store` replaces it.
pub fn store_source(
    header: &Header,
    store: Option<&StoreId>,
    usual: &str,
) -> Result<(StoreSource, Option<usize>), String> {
    match store {
        Some(store) => Ok((StoreSource::Fixed(store.clone()), header.find(&STORE_NAMES)?)),
        None => Ok((StoreSource::Column(header.require(&STORE_NAMES, usual)?), None)),
    }
}

/// On hand beats available, which lacks the reserved units. `available` is Holdfast's own name, so it beats the other synonyms.
fn quantity_names(header: &Header) -> Names {
    let tiers: &'static [&'static [&'static str]] = if header.has("available") {
        &[&[ON_HAND], &["available"], &[QUANTITY]]
    } else if header.has(ON_HAND) || Layout::of(header) == Layout::Odoo {
        &[&[ON_HAND, QUANTITY], &["inventoriedquantity"], &[AVAILABLE], &[VAGUE_QUANTITY]]
    } else {
        &[&[AVAILABLE, QUANTITY], &[VAGUE_QUANTITY]]
    };
    Names { field: Field::Quantity, exact: "onHand available", tiers }
}

/// Returns the quantity columns of a Square export, each with the name of its location.
fn square_locations(header: &Header) -> Vec<(usize, &str)> {
    let location = |column: usize| {
        if !header.key(column).starts_with(SQUARE_QUANTITY) {
            return None;
        }
        let name = header.name(column);
        let mut letters = name.char_indices().filter(|(_, c)| c.is_alphanumeric());
        let (at, last) = letters.nth(SQUARE_QUANTITY.len() - 1)?;
        let rest = name[at + last.len_utf8()..].trim_start_matches(['_', '-', ':']).trim();
        let rest = rest.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(rest);
        (!rest.is_empty()).then_some((column, rest))
    };
    (0..header.width()).filter_map(location).collect()
}

/// Returns the quantity columns of a Shopify export that names each after its location.
fn shopify_locations(header: &Header) -> Vec<(usize, &str)> {
    let is_location = |column: &usize| {
        let key = header.key(*column);
        let is_option = key.starts_with("option") && (key.ends_with("name") || key.ends_with("value"));
        !key.is_empty() && !is_option && !is_listed(SHOPIFY_DETAILS, key)
    };
    (0..header.width()).filter(is_location).map(|column| (column, header.name(column))).collect()
}

/// Turns location columns into slots. `--store` selects the location of that name, or renames the only one.
fn location_slots(
    header: &Header,
    mut locations: Vec<(usize, &str)>,
    store: Option<&StoreId>,
) -> Result<Vec<Slot>, String> {
    if let Some(store) = store {
        let all = header.listed(locations.iter().map(|(column, _)| *column));
        if locations.len() > 1 {
            locations.retain(|(_, name)| key(name) == key(store.as_str()));
        }
        return match locations[..] {
            [(quantity, _)] => Ok(vec![Slot { store: StoreSource::Fixed(store.clone()), quantity }]),
            _ => Err(format!(
                "the file has one column per location: {all}. Omit --store to read them all, or choose one with --column quantity=HEADER"
            )),
        };
    }
    let mut slots = Vec::new();
    let mut seen = HashSet::new();
    for (quantity, name) in locations {
        let column = quoted(header.name(quantity));
        let store = StoreId::new(name).map_err(|error| format!("the column {column}: {error}"))?;
        if !seen.insert(store.clone()) {
            return Err(format!("the header has the column {column} twice; remove or rename one"));
        }
        slots.push(Slot { store: StoreSource::Fixed(store), quantity });
    }
    Ok(slots)
}

/// A skip rule whose columns are given by their keys, and its label.
type RuleByKeys = (&'static [(&'static str, &'static [&'static str])], &'static str);

fn skip_rules(header: &Header, layout: Layout) -> Vec<SkipRule> {
    let rules: &[RuleByKeys] = match layout {
        Layout::ShopifyProducts => &[(&[("variantinventorytracker inventorytracker", &[""])], UNTRACKED)],
        Layout::MagentoProducts => &[
            (&[("producttype", &["configurable", "bundle", "grouped"])], PARENT),
            (&[("managestock", &["0"]), ("useconfigmanagestock", &["0"])], UNTRACKED),
        ],
        Layout::WooCommerce => &[
            (&[("type", &["variable", "variable-subscription", "grouped"])], PARENT),
            (&[("stock", &["parent"])], UNTRACKED),
        ],
        _ => &[],
    };
    let resolve = |&(conditions, label): &RuleByKeys| {
        let conditions = conditions.iter().map(|(keys, values)| Some((header.position(keys)?, *values)));
        Some(SkipRule { conditions: conditions.collect::<Option<_>>()?, label })
    };
    rules.iter().filter_map(resolve).collect()
}
