//! The list of dead letters by cause.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::MAX_EXAMINED;
use crate::collections::btree::set_of;
use crate::tables::registry::RegistryRecord;
use crate::tables::registry::letter_groups::{GroupKey, LetterGroups, Members};
use crate::{Code, DeadLetterId, DeadLetterView, Inventory, ItemId, LetterKind, LetterSummary, StoreId};

/// Selects groups of dead letters. A group must meet every condition that is set.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct LetterGroupQuery<'a> {
    /// Only this store's letters count.
    pub store: Option<&'a StoreId>,
    /// The letters came from a store, and are not those of webhooks.
    pub only_from_stores: bool,
    /// The letters have this cause.
    pub cause: Option<&'a str>,
    /// The letters are about this item.
    pub item: Option<&'a ItemId>,
    /// The letters are about this barcode, in any of its forms.
    pub code: Option<&'a Code>,
    /// How many of each group's oldest letters to return.
    pub letters: usize,
}

/// The dead letters with one kind, cause and item or barcode.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct LetterGroupView {
    /// Whether the letters can be replayed.
    pub kind: LetterKind,
    /// What went wrong, such as `unknown_item`.
    pub cause: String,
    /// The item that they are about.
    pub item: Option<ItemId>,
    /// The barcode that they are about. All labels of a weighed item share one.
    pub code: Option<Code>,
    /// The number of letters.
    pub count: u64,
    /// The number of stores that have any.
    pub stores: u64,
    /// The oldest letters, in creation order. There is at least one.
    pub oldest: Vec<DeadLetterView>,
    /// The newest letter.
    pub newest: DeadLetterView,
}

impl Inventory {
    /// The kind, cause and subject of a dead letter.
    #[must_use]
    pub fn dead_letter_summary(&self, id: DeadLetterId) -> Option<LetterSummary> {
        self.letters.find(id.uuid()).map(|ix| self.letters.get(ix).summary())
    }

    /// Groups the dead letters by kind, cause and item or barcode. Returns the `limit` largest matching groups, and whether that result is
    /// complete. It may not be, because one call examines a bounded number of groups and letters.
    #[must_use]
    pub fn dead_letter_groups(
        &self,
        query: &LetterGroupQuery<'_>,
        limit: usize,
    ) -> (Vec<LetterGroupView>, bool) {
        // The index covers all stores, so for one store build a temporary one.
        let mut of_store = LetterGroups::default();
        let mut is_complete = true;
        if let Some(store) = query.store {
            let mut letters = self.letters.after(Some(store), 0);
            for letter in letters.by_ref().take(MAX_EXAMINED) {
                of_store.insert(letter.group().expect("a letter has a group"), store, letter.number);
            }
            is_complete = letters.next().is_none();
        }
        let index = if query.store.is_some() { &of_store } else { self.letters.groups() };
        let mut candidates = index.iter().filter(|(key, _)| {
            (key.is_from_store || !query.only_from_stores)
                && query.cause.is_none_or(|cause| cause == key.cause)
        });
        // Merge the index's groups whose barcodes are forms of the same code, or scale labels of the same item.
        let mut merged = BTreeMap::<_, (GroupKey, Vec<&Members>)>::new();
        for (key, members) in candidates.by_ref().take(MAX_EXAMINED) {
            let key = self.without_label_contents(key.clone());
            let code = key.code.as_ref().map(|code| code.key().into_owned());
            if query.item.is_none_or(|item| Some(item) == key.item.as_ref())
                && query.code.is_none_or(|wanted| Some(&*wanted.key()) == code.as_deref())
            {
                let shared = (GroupKey { code: None, ..key.clone() }, code);
                merged.entry(shared).or_insert((key, Vec::new())).1.push(members);
            }
        }
        let mut groups = Vec::from_iter(merged.into_values());
        is_complete &= candidates.next().is_none() && groups.len() <= limit;
        groups.sort_by_cached_key(|(_, parts)| Reverse(count(parts)));
        let largest = groups.into_iter().take(limit);
        let views = largest.map(|(key, parts)| self.letter_group_view(key, &parts, query.letters.max(1)));
        (views.collect(), is_complete)
    }

    /// Strips the weight or price from a scale label in `key`, so that an item's labels form one group. The label may be in `item`.
    fn without_label_contents(&self, key: GroupKey) -> GroupKey {
        let scanned = key.code.clone().or_else(|| Code::new(key.item.as_ref()?.as_str()).ok());
        match scanned.and_then(|scanned| scanned.without_contents(self.scale_labels())) {
            Some(shared) => GroupKey { item: None, code: Some(shared), ..key },
            None => key,
        }
    }

    /// Combines the index groups `parts` into one view, which shows the oldest `letters` letters and the newest one.
    fn letter_group_view(&self, key: GroupKey, parts: &[&Members], letters: usize) -> LetterGroupView {
        let stores = match parts {
            [only] => only.stores.len(),
            _ => set_of(parts.iter().flat_map(|part| part.stores.keys())).len(),
        };
        let oldest = set_of(parts.iter().flat_map(|part| part.numbers.iter().take(letters)));
        let newest = parts.iter().filter_map(|part| part.numbers.last()).max();
        let view = |&number: &u64| self.letter_view(self.letters.with_number(number));
        LetterGroupView {
            kind: key.kind,
            cause: key.cause,
            item: key.item,
            code: key.code,
            count: count(parts) as u64,
            stores: stores as u64,
            oldest: oldest.into_iter().take(letters).map(view).collect(),
            newest: view(newest.expect("a group has a letter")),
        }
    }
}

/// The number of letters in all `parts` of a group.
fn count(parts: &[&Members]) -> usize {
    parts.iter().map(|part| part.numbers.len()).sum()
}
