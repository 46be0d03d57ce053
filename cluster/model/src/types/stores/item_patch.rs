//! A patch of a catalog entry: a put that keeps what it does not state.

use std::collections::{BTreeMap, BTreeSet};

use crate::codec::tagged::tagged;
use crate::{CatalogItem, CatalogRefusal, Code, Metadata, Quantity};

tagged! {
    /// What a put takes from the current entry instead of replacing it, and how it then changes the codes and attributes.
    pub struct ItemPatch {
        /// Whether the name stays.
        1 => pub keep_name: bool,
        /// Whether the codes stay, apart from those that are added or removed.
        2 => pub keep_codes: bool,
        /// Whether the components stay.
        3 => pub keep_components: bool,
        /// Codes to append. One that the item has already, in any form, only gets the quantity.
        4 => pub added_codes: Vec<(Code, Quantity)>,
        /// Codes to remove first, in any form, if the item has them.
        5 => pub removed_codes: Vec<Code>,
        /// Attributes to set.
        6 => pub added_attributes: Metadata,
        /// The keys of attributes to remove first.
        7 => pub removed_attributes: Vec<String>,
        /// The listed or added codes whose quantity is not stated. One that the item has already keeps its quantity.
        8 => pub unquantified_codes: Vec<Code>,
    }
}

impl ItemPatch {
    /// Turns `entry`, the fields that a patch states, into the full new entry. It copies the kept fields from `current`, removes and adds
    /// codes, and keeps the current quantity of each code for which the patch states none.
    pub(crate) fn complete(&self, entry: &mut CatalogItem, current: Option<CatalogItem>) {
        let unquantified = BTreeSet::from_iter(self.unquantified_codes.iter().map(Code::key));
        let current_codes =
            current.iter().flat_map(|item| &item.codes).map(|(code, qty)| (code.key().into_owned(), *qty));
        let kept_quantities =
            BTreeMap::from_iter(current_codes.filter(|(key, _)| unquantified.contains(key.as_str())));
        if let Some(current) = current {
            if self.keep_name {
                entry.name = current.name;
            }
            if self.keep_codes {
                entry.codes = current.codes;
            }
            if self.keep_components {
                entry.components = current.components;
            }
        }
        let removed = BTreeSet::from_iter(self.removed_codes.iter().map(Code::key));
        entry.codes.retain(|(code, _)| !removed.contains(&code.key()));
        let keys = entry.codes.iter().map(|(code, _)| code.key().into_owned());
        let mut positions = BTreeMap::from_iter(keys.zip(0_usize..));
        for (code, qty) in &self.added_codes {
            // A code that is added twice is appended the second time, so that the put refuses it.
            match positions.remove(&*code.key()) {
                Some(position) => entry.codes[position].1 = *qty,
                None => entry.codes.push((code.clone(), *qty)),
            }
        }
        for (code, qty) in &mut entry.codes {
            *qty = kept_quantities.get(&*code.key()).copied().unwrap_or(*qty);
        }
    }

    /// Applies the patch's removals and additions to the `current` attributes. Returns `None` if none is left.
    pub(crate) fn attributes(&self, current: Option<&Metadata>) -> Result<Option<Metadata>, CatalogRefusal> {
        let mut pairs = current.map(Metadata::as_map).cloned().unwrap_or_default();
        for key in &self.removed_attributes {
            pairs.remove(key);
        }
        pairs.extend(self.added_attributes.as_map().clone());
        let pairs = Metadata::try_from(pairs).map_err(|_| CatalogRefusal::TooLarge)?;
        Ok(Some(pairs).filter(|pairs| !pairs.is_empty()))
    }
}
