//! Decides, without I/O, which values of a row's settings or of a catalog entry an undo restores: those that still are as the run left them.

use holdfast_sdk::api;
use holdfast_sdk::model::{CatalogItem, TaggedItem};
use serde::Serialize;
use serde_json::{Value, json};

use crate::runs::changes::Settings;

/// One value that a run has changed, as the report lists it.
#[derive(Serialize)]
pub struct FieldUndo {
    /// Its name in the API.
    pub field: &'static str,
    /// The value before the undo.
    pub before: Value,
    /// The value after it.
    pub after: Value,
    /// Why it is not restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

pub const CHANGED_SINCE: &str = "changed since";

/// A row's settings or a catalog entry.
pub trait Fields: Clone + PartialEq {
    const NAMES: &[&str];

    /// Takes back the change from `before` to `after`, in each field that still has its result.
    fn take_back(&mut self, before: &Self, after: &Self);

    fn to_json(&self) -> Value;
}

fn take_back<T: Clone + PartialEq>(value: &mut T, before: &T, after: &T) {
    if value == after {
        value.clone_from(before);
    }
}

/// Removes the costs that a change has added, and restores those that it has replaced. A cost that was set since stays.
fn take_back_costs(tags: &mut TaggedItem, before: &TaggedItem, after: &TaggedItem) {
    let [current, before, after] = [&*tags, before, after].map(TaggedItem::costs);
    let is_added = |cost: &_| after.contains(cost) && !before.contains(cost);
    let has_result = if after.iter().any(is_added) {
        current.iter().any(is_added)
    } else {
        after.last().is_none_or(|last| current.contains(last))
    };
    if !has_result {
        return;
    }
    let replaced = before.iter().filter(|cost| !after.contains(cost));
    // Of two costs with one date, the last prevails.
    let mut costs = Vec::from_iter(replaced.chain(current.iter().filter(|cost| !is_added(cost))).copied());
    costs.sort_by_key(|(from, _)| *from);
    tags.set_costs(costs);
}

/// Lists the costs that an undo removes and restores, if it leaves the current one as it is.
pub fn describe_earlier_costs(current: &TaggedItem, result: &TaggedItem) -> Option<FieldUndo> {
    let (before, after) = (current.costs(), result.costs());
    let [removed, restored] = [(&before, &after), (&after, &before)].map(|(own, other)| {
        let changed = own.iter().filter(|cost| !other.contains(cost));
        Value::from_iter(changed.map(
            |&(from, cost)| json!({"from": api::time::rfc3339(from), "cost": cost.map(api::ItemCost::from)}),
        ))
    });
    (current.exact_cost() == result.exact_cost() && before != after).then_some(FieldUndo {
        field: "costHistory",
        before: removed,
        after: restored,
        reason: None,
    })
}

impl Fields for Settings {
    const NAMES: &[&str] = &["safetyStock", "backorderLimit", "lowStockAt", "retired"];

    fn take_back(&mut self, before: &Self, after: &Self) {
        take_back(&mut self.safety_stock, &before.safety_stock, &after.safety_stock);
        take_back(&mut self.backorder_limit, &before.backorder_limit, &after.backorder_limit);
        take_back(&mut self.low_stock_at, &before.low_stock_at, &after.low_stock_at);
        take_back(&mut self.retired, &before.retired, &after.retired);
    }

    fn to_json(&self) -> Value {
        json!(self)
    }
}

impl Fields for CatalogItem {
    const NAMES: &[&str] = &[
        "name",
        "codes",
        "components",
        "tracked",
        "unit",
        "category",
        "supplier",
        "attributes",
        "cost",
        "stopSale",
        "minShelfLifeDays",
    ];

    fn take_back(&mut self, before: &Self, after: &Self) {
        take_back(&mut self.name, &before.name, &after.name);
        take_back(&mut self.components, &before.components, &after.components);
        let (tagged, old, new) = (&mut self.tagged, &before.tagged, &after.tagged);
        take_back(&mut tagged.untracked, &old.untracked, &new.untracked);
        take_back(&mut tagged.unit, &old.unit, &new.unit);
        take_back(&mut tagged.category, &old.category, &new.category);
        take_back(&mut tagged.supplier, &old.supplier, &new.supplier);
        take_back(&mut tagged.attributes, &old.attributes, &new.attributes);
        take_back(&mut tagged.min_shelf_life_days, &old.min_shelf_life_days, &new.min_shelf_life_days);
        take_back_costs(tagged, old, new);
        take_back(&mut tagged.stop_sale, &old.stop_sale, &new.stop_sale);
        if self.codes == after.codes {
            return self.codes.clone_from(&before.codes);
        }
        // A barcode that was added since must not keep the run's wrong one in place.
        self.codes.retain(|code| before.codes.contains(code) || !after.codes.contains(code));
        for lost in before.codes.iter().filter(|code| !after.codes.contains(code)) {
            if self.codes.iter().all(|(code, _)| code.key() != lost.0.key()) {
                self.codes.push(lost.clone());
            }
        }
    }

    fn to_json(&self) -> Value {
        let mut entry = json!(api::CatalogItem::from(self));
        entry["tracked"] = json!(!self.tagged.untracked);
        entry["cost"] = json!(self.tagged.exact_cost().map(api::ItemCost::from));
        entry
    }
}

/// A run's changes of one row's settings or of one entry.
pub struct FieldHistory<T> {
    /// The values before and after each change, oldest first.
    pub changes: Vec<(T, T)>,
    pub current: T,
}

impl<T: Fields> FieldHistory<T> {
    /// The values after the undo.
    pub fn target(&self) -> T {
        let mut target = self.current.clone();
        for (before, after) in self.changes.iter().rev() {
            target.take_back(before, after);
        }
        target
    }

    /// Lists the fields that the run has changed and that are not back already. `obstacle` says why `result` is not the target.
    pub fn describe(&self, result: &T, obstacle: &str) -> Vec<FieldUndo> {
        let [current, target, result] = [&self.current, &self.target(), result].map(T::to_json);
        let changes =
            Vec::from_iter(self.changes.iter().map(|(before, after)| (before.to_json(), after.to_json())));
        let describe = |&field: &&'static str| {
            let (original, _) = changes.iter().find(|(before, after)| before[field] != after[field])?;
            let reason = if result[field] == target[field] {
                (result[field] == current[field]).then_some(CHANGED_SINCE)
            } else {
                Some(obstacle)
            };
            (original[field] != current[field]).then(|| FieldUndo {
                field,
                before: current[field].clone(),
                after: result[field].clone(),
                reason: reason.map(str::to_owned),
            })
        };
        T::NAMES.iter().filter_map(describe).collect()
    }
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::model::{Amount, UtcMillis};

    use super::*;

    #[test]
    fn an_undo_removes_its_runs_costs_and_restores_those_that_they_replaced() {
        // Each cost is a digit for its amount and one for its time.
        let tags = |costs: &[u8]| {
            let mut tags = TaggedItem::default();
            let amount =
                |cost: u8| Amount::new((cost / 10).into(), "EUR".parse().unwrap()).ok().map(Into::into);
            tags.set_costs(costs.iter().map(|&cost| (UtcMillis((cost % 10).into()), amount(cost))));
            tags
        };
        let cases: [[&[u8]; 4]; 12] = [
            [&[11], &[11, 22], &[11, 22], &[11]],
            [&[11], &[11, 22], &[11, 22, 33], &[11, 33]],
            [&[11], &[11, 22], &[11, 22, 13], &[11]],
            [&[], &[22], &[22, 33], &[33]],
            [&[11, 23, 35], &[11, 42], &[11, 42], &[11, 23, 35]],
            [&[11, 23, 35], &[11, 42], &[11, 42, 56], &[11, 23, 35, 56]],
            [&[11, 35], &[11, 42, 35], &[11, 42, 35], &[11, 35]],
            [&[11, 22, 35], &[11, 42, 35], &[11, 42, 53, 35], &[11, 22, 53, 35]],
            [&[11, 22, 35], &[11, 42, 35], &[11, 52, 35], &[11, 52, 35]],
            [&[11, 23], &[11, 42], &[11, 52], &[11, 52]],
            [&[11, 23], &[11], &[11], &[11, 23]],
            [&[10], &[20], &[20, 33], &[10, 33]],
        ];
        for case in cases {
            let [before, after, mut current, expected] = case.map(tags);
            take_back_costs(&mut current, &before, &after);
            assert_eq!(current, expected, "{case:?}");
        }
    }
}
