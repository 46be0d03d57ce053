//! Reads the catalog: single items, codes, the goods that a kit or a code stands for, and searches by name.

use std::collections::BTreeMap;
use std::convert::Infallible;

use super::lists::fold;
use crate::tables::catalog::{CatalogEntry, CatalogPages, Components};
use crate::tables::recent::Class;
use crate::tables::rows::Number;
use crate::tables::rows::extras::RowExtra;
use crate::tables::{Row, RowSlot, rows};
use crate::types::stores::fact::FactRef;
use crate::types::values::barcode::key_of;
use crate::{
    CatalogItem, CatalogRefusal, Code, CodeIndex, Identified, Inventory, ItemId, ItemRef, Metadata, Page,
    PerScan, Quantity, Reference, Refusal, RowKey, RowView, ScaleLabel, SearchText, StoreId, TaggedItem,
    Unit, UtcMillis, identify,
};

/// The most entries that one page of a substring search examines, so that other searches get their turn.
const MAX_SEARCHED_ENTRIES: u32 = 50_000;

/// An immutable copy of the catalog, which can be searched without blocking `apply`. It shares the state's pages.
#[derive(Clone)]
pub struct FrozenCatalog {
    entries: CatalogPages,
    /// A hash of the whole catalog. A reader that keeps a copy compares it to learn of a change.
    pub digest: u128,
    /// Like `digest`, for kits, aliases and untracked items.
    pub rowless_digest: u128,
}

/// Selects catalog items. An item must meet every condition that is set.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct CatalogFilter {
    /// Each of these words starts a word of the item's name, whatever its case and accents.
    pub words: String,
    /// The item is a kit.
    pub only_kits: bool,
    /// The item is a kit, an alias or untracked.
    pub only_rowless: bool,
    /// The item has this category, whatever its case and accents.
    pub category: Option<String>,
    /// The item has this supplier, compared in the same way.
    pub supplier: Option<String>,
    /// The item has each of these attributes, compared in the same way.
    pub attributes: Vec<(String, String)>,
    /// The item is under a stop-sale of its own.
    pub only_stopped: bool,
    /// This text occurs in the item's id, name and codes.
    pub contains: Option<SearchText>,
}

impl CatalogFilter {
    /// Whether the item passes the filters on category, supplier, attributes and stop-sale.
    fn matches_details(&self, tags: &TaggedItem) -> bool {
        let has = |wanted: &Option<String>, known: &Option<Reference>| {
            let Some(wanted) = wanted else { return true };
            known.as_ref().is_some_and(|name| is_same_name(name.as_str(), wanted))
        };
        let has_attribute = |(key, value): &(String, String)| {
            let mut known = tags.attributes.iter().flat_map(Metadata::as_map);
            known.any(|known| is_same_name(known.0, key) && is_same_name(known.1, value))
        };
        has(&self.category, &tags.category)
            && has(&self.supplier, &tags.supplier)
            && self.attributes.iter().all(has_attribute)
            && (!self.only_stopped || tags.stop_sale.is_some())
    }
}

/// Whether two names are equal when case and accents are ignored. Imported files often spell one category in several ways.
#[must_use]
pub fn is_same_name(one: &str, other: &str) -> bool {
    if one.is_ascii() && other.is_ascii() {
        return one.eq_ignore_ascii_case(other);
    }
    name_key(one) == name_key(other)
}

/// Normalizes a name for use as a map key. Two names have the same key exactly if [`is_same_name`] accepts them.
#[must_use]
pub fn name_key(name: &str) -> String {
    let mut key = String::new();
    fold(name, &mut key);
    key
}

impl FrozenCatalog {
    /// Returns up to `limit` matching items in insertion order. It may scan the whole catalog, except that a search with
    /// [`CatalogFilter::contains`] ends its page after a fixed number of entries.
    #[must_use]
    pub fn find(&self, filter: &CatalogFilter, after: Option<u64>, limit: usize) -> Page<CatalogItem> {
        let (mut query, mut name) = (String::new(), String::new());
        fold(&filter.words, &mut query);
        let words: Vec<&str> =
            query.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
        // A search for punctuation alone matches nothing, rather than everything.
        if words.is_empty() && !filter.words.trim().is_empty() {
            return Page { items: Vec::new(), next: None };
        }
        let mut matches = |entry: &CatalogEntry| {
            if (filter.only_rowless && !entry.is_rowless()) || !filter.matches_details(entry.tags()) {
                return false;
            }
            let Some(text) = entry.name().filter(|_| !filter.only_kits || entry.components.is_some()) else {
                return false;
            };
            if !words.is_empty() {
                fold(text, &mut name);
            }
            words.iter().all(|word| starts_word(&name, word))
                && filter.contains.as_ref().is_none_or(|text| text.occurs_in(entry.searched_fields()))
        };
        let start = after.map_or(0, |after| u32::try_from(after).unwrap_or(u32::MAX).saturating_add(1));
        let count = u32::try_from(self.entries.len()).unwrap_or(u32::MAX);
        let end = if filter.contains.is_some() {
            count.min(start.saturating_add(MAX_SEARCHED_ENTRIES))
        } else {
            count
        };
        let mut found = (start..end).filter(|&ix| matches(self.entries.get(ix)));
        let page: Vec<u32> = found.by_ref().take(limit).collect();
        // If another match follows, resume after the page. Otherwise resume after the examined entries, unless the catalog has ended.
        let last_examined = (end < count).then(|| end - 1);
        let next = found.next().and(page.last()).copied().or(last_examined).map(u64::from);
        Page { items: page.into_iter().filter_map(|ix| self.entries.get(ix).view()).collect(), next }
    }

    /// Each category with its number of items, by name. It reads the whole catalog.
    #[must_use]
    pub fn categories(&self) -> Vec<(Reference, u64)> {
        let mut by_key: BTreeMap<String, (&Reference, u64)> = BTreeMap::new();
        let items = self.entries.iter().map(CatalogEntry::tags).filter(|tags| tags.merged_into.is_none());
        for name in items.filter_map(|tags| tags.category.as_ref()) {
            by_key.entry(name_key(name.as_str())).or_insert((name, 0)).1 += 1;
        }
        by_key.into_values().map(|(name, items)| (name.clone(), items)).collect()
    }
}

/// Whether a word of `name` starts with `word`. In scripts without case, such as Chinese, a word may start at any letter.
fn starts_word(name: &str, word: &str) -> bool {
    let continues = |c: char| c.is_lowercase() || c.is_ascii_digit();
    name.match_indices(word).any(|(at, _)| !word.starts_with(continues) || !name[..at].ends_with(continues))
}

/// The catalog as it was at a time, or as it is now.
struct DatedCatalog<'a>(&'a Inventory, Option<UtcMillis>);

impl CodeIndex for DatedCatalog<'_> {
    type Error = Infallible;

    fn is_item(&self, item: &ItemId) -> Result<bool, Infallible> {
        Ok(self.0.is_item(item, self.1) || self.0.catalog.contains(item))
    }

    fn item_with_key(&self, key: &str) -> Result<Option<(ItemId, Quantity)>, Infallible> {
        Ok(self.0.code_as_of(key, self.1))
    }

    fn unit(&self, item: &ItemId) -> Result<Option<Unit>, Infallible> {
        Ok(self.0.catalog.tags(self.0.final_id(item)).unit.clone())
    }
}

impl Inventory {
    /// An item's catalog entry.
    #[must_use]
    pub fn catalog_item(&self, item: &ItemId) -> Option<CatalogItem> {
        self.catalog.get(item)
    }

    /// The unit, cost, category and other tagged fields of an item, or of the one that it was merged into. A deleted entry leaves its past
    /// costs and their unit.
    #[must_use]
    pub fn item_tags(&self, item: &ItemId) -> &TaggedItem {
        self.catalog.kept_tags(self.final_id(item))
    }

    /// Up to `limit` items of a category for which a store has rows.
    #[must_use]
    pub fn stocked_in_category(&self, store: &StoreId, category: &Reference, limit: usize) -> Vec<ItemId> {
        let items = self.store_rows_after(store, None).map(|(_, ix)| self.item_on(ix));
        items.filter(|item| self.is_in_category(item, category)).take(limit).cloned().collect()
    }

    pub(crate) fn is_in_category(&self, item: &ItemId, category: &Reference) -> bool {
        self.item_tags(item).category.as_ref().is_some_and(|it| is_same_name(it.as_str(), category.as_str()))
    }

    /// The item that has a code with this one's [`Code::key`], and the code's quantity. [`Self::scan`] reads more forms.
    #[must_use]
    pub fn item_with_code(&self, code: &Code) -> Option<(CatalogItem, Quantity)> {
        let (entry, qty) = self.catalog.find_code(code.as_str())?;
        Some((entry.view()?, qty))
    }

    /// Resolves a barcode as a store event would. Returns the item's catalog entry (blank if the item only has rows) and the units that one
    /// scan stands for (`None` if the code lacks a weight).
    #[must_use]
    pub fn scan(&self, code: &Code) -> Option<(CatalogItem, Option<Quantity>)> {
        if !self.rules().labels_are_read {
            return self.item_with_code(code).map(|(entry, qty)| (entry, Some(qty)));
        }
        let found = self.resolve(&ItemRef::Code(code.clone()), None).ok()?;
        let item = self.final_id(&found.item);
        Some((self.catalog.get(item).unwrap_or_else(|| CatalogItem::new(item.clone())), found.code_qty()))
    }

    /// The rules by which scale labels are read.
    #[must_use]
    pub fn scale_labels(&self) -> &[ScaleLabel] {
        self.catalog.scale_labels()
    }

    /// The number of items in the catalog.
    #[must_use]
    pub fn catalog_count(&self) -> u64 {
        self.catalog.count()
    }

    /// A hash of the whole catalog, by which a copy can tell that it is outdated.
    #[must_use]
    pub fn catalog_digest(&self) -> u128 {
        self.catalog.digest()
    }

    /// Takes an immutable copy of the catalog. It shares the state's pages, so this takes microseconds.
    #[must_use]
    pub fn freeze_catalog(&self) -> FrozenCatalog {
        let catalog = &self.catalog;
        FrozenCatalog {
            entries: catalog.frozen(),
            digest: catalog.digest(),
            rowless_digest: catalog.rowless_digest(),
        }
    }

    /// Resolves an id or barcode to an item and its units per scan, using the catalog as of `at`. An unknown id resolves to itself, and an
    /// unknown barcode is refused.
    pub(crate) fn resolve(&self, named: &ItemRef, at: Option<UtcMillis>) -> Result<Identified, Refusal> {
        let Ok(found) = if self.rules().labels_are_read {
            identify(&DatedCatalog(self, at), self.catalog.scale_labels(), named)
        } else {
            Ok(self.identify_by_key(named, at))
        };
        match (found, named) {
            (Some(found), _) => Ok(found),
            (None, ItemRef::Id(item)) => Ok(item.clone().into()),
            (None, ItemRef::Code(code)) => Err(CatalogRefusal::UnknownCode(code.clone()).into()),
        }
    }

    /// Resolves an id or barcode as model version 7 does, without scale labels. Each falls back to being read as the other.
    fn identify_by_key(&self, named: &ItemRef, at: Option<UtcMillis>) -> Option<Identified> {
        let by_id =
            |id: &str| ItemId::verbatim(id).ok().filter(|item| self.is_item(item, at)).map(Identified::from);
        let by_code = |code: &str| {
            self.code_as_of(code, at).map(|(item, qty)| Identified {
                item,
                per_scan: PerScan::Units(qty.get()),
                lacks_weight: false,
            })
        };
        match named {
            ItemRef::Id(item) => by_id(item.as_str()).or_else(|| by_code(item.as_str())),
            ItemRef::Code(code) => by_code(code.as_str()).or_else(|| by_id(code.as_str())),
        }
    }

    /// Resolves the item of a count. Only a store event may give a barcode as the id: in an import, an unknown id is a new item.
    pub(crate) fn counted_item(&self, fact: &FactRef<'_>) -> Identified {
        let may_be_code = self.rules().labels_are_read && fact.event.is_some();
        let found = may_be_code.then(|| self.resolve(&fact.item.clone().into(), fact.occurred_at).ok());
        found.flatten().unwrap_or_else(|| fact.item.clone().into())
    }

    /// Whether a fact may create the missing row of `item` in `store`. Both must be known, because an unknown id is likely a typo.
    pub(crate) fn fact_creates_row(&self, store: &StoreId, item: &ItemId) -> bool {
        self.rules().facts_create_rows
            && self.catalog.contains(item)
            && self.catalog.components(item).is_none()
            && (self.stores.find(store.as_str()).is_some() || self.monitors.get(store).is_some())
    }

    fn is_item(&self, item: &ItemId, at: Option<UtcMillis>) -> bool {
        self.has_rows(item) || self.kit_as_of(item, at).is_some()
    }

    /// The item and quantity that a barcode stood for at time `at`, or stands for now. Late events need the earlier meaning.
    fn code_as_of(&self, code: &str, at: Option<UtcMillis>) -> Option<(ItemId, Quantity)> {
        let past = at.filter(|_| self.recent.weight(Class::Catalog) > 0).and_then(|at| {
            self.recent.past_codes().list(&key_of(code)).iter().find(|(until, _)| at < *until)
        });
        past.map(|(_, meaning)| meaning.clone())
            .or_else(|| self.catalog.find_code(code).map(|(entry, qty)| (entry.item(), qty)))
    }

    /// A kit's earlier component lists, each with the time until which it applied.
    pub(crate) fn past_kits(&self, item: &ItemId) -> &[(UtcMillis, Components)] {
        if self.recent.weight(Class::Catalog) > 0 { self.recent.past_kits().list(item) } else { &[] }
    }

    /// The components of `item` at a time, or now, if it was a kit.
    pub(crate) fn kit_as_of(&self, item: &ItemId, at: Option<UtcMillis>) -> Option<&Components> {
        let past = at.and_then(|at| self.past_kits(item).iter().find(|(until, _)| at < *until));
        past.map(|(_, parts)| parts).or_else(|| self.catalog.components(item))
    }

    /// The components that a kit has had before, as far as they are still remembered.
    #[must_use]
    pub fn earlier_components(&self, kit: &ItemId) -> Vec<ItemId> {
        self.past_kits(kit).iter().flat_map(|(_, parts)| parts.iter()).map(|(part, _)| part.clone()).collect()
    }

    /// The components that selling `kit` takes from stock, which are the tracked ones, or `None` if it is not a kit. If no component is
    /// tracked, returns all of them, because a hold needs at least one line.
    pub(crate) fn stocked_components(&self, kit: &ItemId) -> Option<Components> {
        let parts = self.catalog.components(kit)?;
        let tracked = || parts.iter().filter(|(part, _)| !self.catalog.tags(part).untracked);
        let is_mixed = self.rules().kits_skip_untracked && (1..parts.len()).contains(&tracked().count());
        Some(if is_mixed { tracked().cloned().collect() } else { Components::clone(parts) })
    }

    pub(crate) fn has_rows(&self, item: &ItemId) -> bool {
        !self.item_slots(item).is_empty()
    }

    pub(crate) fn item_slots(&self, item: &ItemId) -> &[RowSlot] {
        self.items.find(item.as_str()).map_or(&[], |item| self.rows.of_item(item))
    }

    /// Builds a row view for the response to a sale or receipt that named a kit or a barcode, which have no row. A kit shows the whole kits
    /// that its components make up, a barcode shows its item's row, and anything else shows zeros.
    pub(crate) fn stand_in_view(&self, key: RowKey) -> RowView {
        let mut view = rows::view(&Row::new((0, 0), Number::default(), 0), key, RowExtra::default(), 0);
        let Ok(found) = self.resolve(&ItemRef::Id(view.row.item.clone()), None) else { return view };
        let item = self.stocked_as(&view.row.store, &found.item);
        let Some(components) = self.stocked_components(&item) else {
            return self.row(&view.row.store, &item).unwrap_or(view);
        };
        view.detail.sale_stopped = self.stop_sale(&item).is_some();
        let (mut available, mut on_hand) = (i64::MAX, i64::MAX);
        for (part, per) in components.iter() {
            let Some(ix) = self.find_row(&view.row.store, part) else { return view };
            let (row, per) = (self.rows.get(ix), rows::signed(per.get()));
            available = available.min(row.available.div_euclid(per));
            on_hand = on_hand.min(row.on_hand().div_euclid(per));
            view.last_seq.0 = view.last_seq.0.max(row.last_seq);
        }
        (view.available, view.reserved) = (available, on_hand.abs_diff(available));
        view
    }
}

/// Expands `qty` of `item` into quantities of stocked items: the components if `kit` is given, otherwise the item itself.
pub fn components_of(
    item: &ItemId,
    kit: Option<&Components>,
    qty: u64,
) -> Result<Vec<(ItemId, Quantity)>, Refusal> {
    let times = |per: u64| {
        Quantity::new(per.saturating_mul(qty)).map_err(|_| Refusal::QuantityOutOfRange { row: None })
    };
    match kit {
        Some(parts) => parts.iter().map(|(part, per)| Ok((part.clone(), times(per.get())?))).collect(),
        None => Ok(vec![(item.clone(), times(1)?)]),
    }
}
