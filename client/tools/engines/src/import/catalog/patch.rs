//! States a planned change of an entry as a patch, so that the fields which another client edits meanwhile stay.

use holdfast_sdk::api::{self, AttributeChanges, CatalogPatch};
use holdfast_sdk::model::{CatalogItem, Metadata};

use super::merge::Backdated;

/// Returns the patch that names what differs between two entries. It is safe to repeat.
pub fn between(before: Option<&CatalogItem>, after: &CatalogItem, dated: Option<Backdated>) -> CatalogPatch {
    let blank = CatalogItem::new(after.item.clone());
    let before = before.unwrap_or(&blank);
    let (old, new) = (&before.tagged, &after.tagged);
    let (stated, mut patch) = (api::CatalogEntry::from(api::CatalogItem::from(after)), CatalogPatch::new());
    patch.name = (after.name != before.name).then_some(stated.name);
    if after.codes.starts_with(&before.codes) {
        patch.add_codes = stated.codes.into_iter().skip(before.codes.len()).collect();
    } else {
        patch.codes = Some(stated.codes);
    }
    patch.components = (after.components != before.components).then_some(stated.components);
    patch.tracked = (new.untracked != old.untracked).then_some(!new.untracked);
    patch.unit = (new.unit != old.unit).then(|| new.unit.clone());
    patch.category = (new.category != old.category).then(|| new.category.clone());
    patch.supplier = (new.supplier != old.supplier).then(|| new.supplier.clone());
    patch.min_shelf_life_days = Some(new.min_shelf_life_days).filter(|days| *days != old.min_shelf_life_days);
    patch.attributes = (new.attributes != old.attributes).then(|| {
        let removed = old.attributes.iter().flat_map(Metadata::as_map).map(|(key, _)| key.clone()).collect();
        new.attributes.clone().map(|set| AttributeChanges { set, removed })
    });
    if let Some(Backdated { from, cost, replaces_later }) = dated {
        (patch.cost, patch.cost_from) = (Some(Some(cost.into())), Some(from.into()));
        patch.replace_later_costs = replaces_later;
    } else if new.exact_cost() != old.exact_cost() {
        patch.cost = Some(new.exact_cost().map(Into::into));
    }
    patch
}
