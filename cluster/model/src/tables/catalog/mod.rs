//! The catalog table, indexed by item and by code. The catalog commands change it.
//!
//! An entry keeps all its text in one allocation, because a catalog has millions. A deleted entry keeps its slot, so that a slot is
//! the same on every member and can serve as a cursor.

pub mod revisions;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use xxhash_rust::xxh3::xxh3_64;

use self::revisions::CatalogRevisions;
use super::{DigestKind, digest};
use crate::collections::index::Index;
use crate::collections::paged::Paged;
use crate::types::values::barcode::key_of;
use crate::{CatalogItem, Code, ItemId, ItemName, Launch, Quantity, ScaleLabel, TaggedItem, codec};

/// A kit's components, each with its quantity in one kit.
pub type Components = Arc<[(ItemId, Quantity)]>;

/// Catalog entries in pages of 4 KiB.
pub type CatalogPages = Paged<CatalogEntry, 102>;

/// A live entry (`Ok`), or the fields that outlive a deleted one (`Err`): its cost history and the unit of those costs.
pub type EntryContent<'a> = Result<&'a CatalogItem, &'a TaggedItem>;

#[derive(Clone)]
pub struct CatalogEntry {
    /// Lines of text: the item's id, its name, and each code with a tab and its quantity. A deleted entry has only the first. None of
    /// these types allows a line feed or a tab.
    text: Arc<str>,
    pub components: Option<Components>,
    tagged: Option<Arc<TaggedItem>>,
}

impl CatalogEntry {
    /// Whether the item has no stock rows of its own, because it is a kit, an alias of a merged item, or untracked.
    pub fn is_rowless(&self) -> bool {
        self.components.is_some() || self.tags().untracked || self.tags().merged_into.is_some()
    }

    /// Packs a live entry, or builds the tombstone of a deleted one.
    pub fn new(id: &ItemId, item: EntryContent<'_>) -> Self {
        let pack = |tagged: &TaggedItem| tagged.if_any().cloned().map(Arc::new);
        let item = match item {
            Ok(item) => item,
            Err(kept) => return Self { text: id.as_str().into(), components: None, tagged: pack(kept) },
        };
        let mut text = format!("{}\n{}", item.item, item.name.as_ref().map_or("", ItemName::as_str));
        text.extend(item.codes.iter().map(|(code, qty)| format!("\n{code}\t{}", qty.get())));
        let components = (!item.components.is_empty()).then(|| item.components.as_slice().into());
        Self { text: text.into(), components, tagged: pack(&item.tagged) }
    }

    pub fn id(&self) -> &str {
        self.text.split('\n').next().unwrap_or_default()
    }

    pub fn item(&self) -> ItemId {
        ItemId::verbatim(self.id()).expect("the id was valid when it was stored")
    }

    /// The name, which is empty if the item has none, or `None` if the entry is deleted.
    pub fn name(&self) -> Option<&str> {
        self.text.split('\n').nth(1)
    }

    /// The optional fields, such as cost, unit and stop-sale. A deleted entry reports the defaults, although it keeps its cost history.
    pub fn tags(&self) -> &TaggedItem {
        // Only an entry with a cost history keeps fields after its deletion, so the others need not parse their text.
        let is_live = |tags: &&TaggedItem| !tags.has_cost_history() || self.name().is_some();
        self.tagged.as_deref().filter(is_live).unwrap_or(&TaggedItem::NONE)
    }

    /// Like [`Self::tags`], but a deleted entry returns the fields that it has kept, such as its cost history.
    pub fn kept_tags(&self) -> &TaggedItem {
        self.tagged.as_deref().unwrap_or(&TaggedItem::NONE)
    }

    /// Parses the item's barcodes from `text`, each with the number of units that it stands for.
    fn codes(&self) -> impl Iterator<Item = (&str, Quantity)> {
        self.text.split('\n').skip(2).filter_map(|line| {
            let (code, qty) = line.split_once('\t')?;
            Some((code, Quantity::new(qty.parse().ok()?).ok()?))
        })
    }

    /// The texts that a catalog search matches: the id, the name and each code.
    pub fn searched_fields(&self) -> impl Iterator<Item = &str> {
        self.text.split('\n').filter_map(|line| line.split('\t').next())
    }

    /// The entry's public form, or `None` if it is deleted.
    pub fn view(&self) -> Option<CatalogItem> {
        Some(CatalogItem {
            item: self.item(),
            name: ItemName::verbatim(self.name()?).ok(),
            codes: self.codes().filter_map(|(code, qty)| Some((Code::verbatim(code).ok()?, qty))).collect(),
            components: self.components.as_deref().unwrap_or_default().to_vec(),
            tagged: self.tags().clone(),
        })
    }

    /// The entry's contribution to the digest. A deleted entry has one too, because it determines the slots of later entries.
    pub fn digest(&self) -> u128 {
        let mut bytes = codec::encode(&(&*self.text, self.components.as_deref()));
        bytes.extend(self.tagged.as_deref().map_or_default(codec::encode));
        digest::hash(DigestKind::CatalogItem, &bytes)
    }
}

/// The contribution of the scale-label rules to the digest.
pub fn labels_digest(rules: &[ScaleLabel]) -> u128 {
    if rules.is_empty() { 0 } else { digest::hash(DigestKind::ScaleLabels, &codec::encode(&rules)) }
}

#[derive(Default)]
pub struct Catalog {
    entries: CatalogPages,
    by_item: Index,
    by_code: Index,
    /// For each item that is a component, the slots of the kits that have it.
    kits_with: BTreeMap<ItemId, BTreeSet<u32>>,
    live: u64,
    /// The number of entries with tagged fields. Without any, a sale need not look its item up.
    tagged: u64,
    /// For each item into which others were merged, their slots.
    aliases: BTreeMap<ItemId, BTreeSet<u32>>,
    /// The slots of the entries with a stop-sale.
    stop_sales: BTreeSet<u32>,
    /// The launches by item, so that a line without one needs no look-up among all entries.
    launches: BTreeMap<ItemId, Launch>,
    scale_labels: Vec<ScaleLabel>,
    /// The sum of the digests of all entries and scale-label rules.
    digest: u128,
    rowless_digest: u128,
    /// The sum of the digests of the entries with a stop-sale.
    pub stopped_digest: u128,
    pub revisions: CatalogRevisions,
}

/// Removes slot `ix` from the set of `item`, which must contain it, and drops the set if it would become empty.
fn remove_slot(index: &mut BTreeMap<ItemId, BTreeSet<u32>>, item: &ItemId, ix: u32) {
    match index.get_mut(item) {
        Some(slots) if slots.len() > 1 => _ = slots.remove(&ix),
        _ => _ = index.remove(item),
    }
}

fn hash(text: &str) -> u64 {
    xxh3_64(text.as_bytes())
}

impl Catalog {
    /// The slot of an item's entry, even if it is deleted.
    pub fn slot(&self, item: &ItemId) -> Option<u32> {
        self.by_item.find(hash(item.as_str()), |ix| self.entries.get(ix).id() == item.as_str())
    }

    pub fn entry(&self, slot: u32) -> Option<&CatalogEntry> {
        (u64::from(slot) < self.slot_count()).then(|| self.entries.get(slot))
    }

    pub fn get(&self, item: &ItemId) -> Option<CatalogItem> {
        self.entries.get(self.slot(item)?).view()
    }

    pub fn contains(&self, item: &ItemId) -> bool {
        self.slot(item).is_some_and(|ix| self.entries.get(ix).name().is_some())
    }

    /// An item's tagged fields, which have their defaults if it has no entry.
    #[inline]
    pub fn tags(&self, item: &ItemId) -> &TaggedItem {
        let slot = if self.tagged > 0 { self.slot(item) } else { None };
        slot.map_or(&TaggedItem::NONE, |ix| self.entries.get(ix).tags())
    }

    /// Like [`Self::tags`], with the past costs of a deleted entry.
    pub fn kept_tags(&self, item: &ItemId) -> &TaggedItem {
        let slot = if self.tagged > 0 { self.slot(item) } else { None };
        slot.map_or(&TaggedItem::NONE, |ix| self.entries.get(ix).kept_tags())
    }

    #[inline]
    pub fn has_aliases(&self) -> bool {
        !self.aliases.is_empty()
    }

    /// The items that were merged directly into `item`.
    pub fn aliases_of(&self, item: &ItemId) -> impl Iterator<Item = ItemId> + use<'_> {
        self.aliases.get(item).into_iter().flatten().map(|&ix| self.entries.get(ix).item())
    }

    #[inline]
    pub fn has_stop_sales(&self) -> bool {
        !self.stop_sales.is_empty()
    }

    pub fn stopped_items(&self) -> impl Iterator<Item = ItemId> {
        self.stop_sales.iter().map(|&ix| self.entries.get(ix).item())
    }

    #[inline]
    pub fn has_launches(&self) -> bool {
        !self.launches.is_empty()
    }

    pub const fn launches(&self) -> &BTreeMap<ItemId, Launch> {
        &self.launches
    }

    pub fn scale_labels(&self) -> &[ScaleLabel] {
        &self.scale_labels
    }

    /// Replaces the scale-label rules, and returns the change that the caller must add to the state's digest.
    pub fn set_scale_labels(&mut self, rules: Vec<ScaleLabel>) -> u128 {
        let change = labels_digest(&rules).wrapping_sub(labels_digest(&self.scale_labels));
        self.scale_labels = rules;
        self.digest = self.digest.wrapping_add(change);
        change
    }

    #[inline]
    pub fn has_kits(&self) -> bool {
        !self.kits_with.is_empty()
    }

    /// The components of `item`, if it is a kit.
    #[inline]
    pub fn components(&self, item: &ItemId) -> Option<&Components> {
        if self.has_kits() { self.entries.get(self.slot(item)?).components.as_ref() } else { None }
    }

    /// The component list of each kit that contains `item`.
    pub fn kits_with(&self, item: &ItemId) -> impl Iterator<Item = &Components> {
        let slots = self.kits_with.get(item).into_iter().flatten();
        slots.filter_map(|&ix| self.entries.get(ix).components.as_ref())
    }

    pub fn kit_entries_with(&self, item: &ItemId) -> impl Iterator<Item = CatalogItem> {
        self.kits_with.get(item).into_iter().flatten().filter_map(|&ix| self.entries.get(ix).view())
    }

    pub fn is_component(&self, item: &ItemId) -> bool {
        self.kits_with.contains_key(item)
    }

    /// Finds the entry with this barcode, and the units that one scan stands for. All encodings of one GTIN match each other.
    pub fn find_code(&self, code: &str) -> Option<(&CatalogEntry, Quantity)> {
        let key = key_of(code);
        let qty_in = |ix: u32| self.entries.get(ix).codes().find(|(code, _)| key_of(code) == key);
        let ix = self.by_code.find(hash(&key), |ix| qty_in(ix).is_some())?;
        Some((self.entries.get(ix), qty_in(ix)?.1))
    }

    /// Stores the entry of `id`, or a tombstone if `item` is `Err`. The caller has checked that no other item has its codes.
    pub fn set(&mut self, id: &ItemId, item: EntryContent<'_>) {
        let entry = CatalogEntry::new(id, item);
        let ix = if let Some(ix) = self.slot(id) {
            self.remove_from_indexes(ix);
            *self.entries.get_mut(ix) = entry;
            ix
        } else {
            let ix = self.entries.push(entry);
            self.by_item.insert(hash(id.as_str()), ix);
            ix
        };
        self.add_to_indexes(ix);
    }

    fn add_to_indexes(&mut self, ix: u32) {
        let entry = self.entries.get(ix);
        entry.codes().for_each(|(code, _)| self.by_code.insert(hash(&key_of(code)), ix));
        self.tagged += u64::from(entry.tagged.is_some());
        if entry.tags().stop_sale.is_some() {
            self.stop_sales.insert(ix);
            self.stopped_digest = self.stopped_digest.wrapping_add(entry.digest());
        }
        self.launches.extend(entry.tags().launch.as_deref().map(|launch| (entry.item(), launch.clone())));
        if let Some(into) = &entry.tags().merged_into {
            self.aliases.entry(into.clone()).or_default().insert(ix);
        }
        self.live += u64::from(entry.name().is_some());
        self.digest = self.digest.wrapping_add(entry.digest());
        if entry.is_rowless() {
            self.rowless_digest = self.rowless_digest.wrapping_add(entry.digest());
        }
        for (item, _) in entry.components.as_deref().unwrap_or_default() {
            self.kits_with.entry(item.clone()).or_default().insert(ix);
        }
    }

    fn remove_from_indexes(&mut self, ix: u32) {
        let entry = self.entries.get(ix);
        entry.codes().for_each(|(code, _)| self.by_code.remove(hash(&key_of(code)), ix));
        self.tagged -= u64::from(entry.tagged.is_some());
        if self.stop_sales.remove(&ix) {
            self.stopped_digest = self.stopped_digest.wrapping_sub(entry.digest());
        }
        if entry.tags().launch.is_some() {
            self.launches.remove(&entry.item());
        }
        if let Some(into) = &entry.tags().merged_into {
            remove_slot(&mut self.aliases, into, ix);
        }
        self.live -= u64::from(entry.name().is_some());
        self.digest = self.digest.wrapping_sub(entry.digest());
        if entry.is_rowless() {
            self.rowless_digest = self.rowless_digest.wrapping_sub(entry.digest());
        }
        for (item, _) in entry.components.as_deref().unwrap_or_default() {
            remove_slot(&mut self.kits_with, item, ix);
        }
    }

    /// The number of entries that are not deleted.
    pub fn count(&self) -> u64 {
        self.live
    }

    pub fn slot_count(&self) -> u64 {
        self.entries.len() as u64
    }

    pub fn digest(&self) -> u128 {
        self.digest
    }

    /// The part of [`Self::digest`] that comes from kits, aliases and untracked items.
    pub const fn rowless_digest(&self) -> u128 {
        self.rowless_digest
    }

    /// A copy of the entries without the indexes, which shares their pages.
    pub fn frozen(&self) -> CatalogPages {
        self.entries.clone()
    }
}
