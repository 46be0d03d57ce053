//! Merges a file's entries into the existing ones, without I/O. It leaves out each value that the cluster would refuse, so the
//! rest of the entry is still imported and a dry run predicts the result.

use std::collections::{HashMap, HashSet};

use holdfast_files::columns::{CatalogLine, Emptied, Field, StatedDetails};
use holdfast_files::message::{Message, codes, quoted};
use holdfast_files::money::is_same_cost;
use holdfast_sdk::model::{
    CatalogItem, Cost, ItemId, MAX_ITEM_PARTS, Quantity, Reason, StopSale, TaggedItem, UtcMillis,
};

use super::current::CurrentCatalog;
use super::report::CatalogReport;
use super::table::{CatalogTable, full_name, stop_reason, too_many_codes};
use crate::clock;
use crate::import::table::StockTable;
use crate::runs::changes::reduced;

/// An entry that the import creates or changes.
pub struct Change {
    pub line: u64,
    pub before: Option<CatalogItem>,
    pub after: CatalogItem,
    pub dated: Option<Backdated>,
}

/// A cost that the file states and the import dates. It need not become the current one.
#[derive(Clone, Copy)]
pub struct Backdated {
    pub from: UtcMillis,
    pub cost: Cost,
    pub replaces_later: bool,
}

impl Change {
    /// The reason of the stop-sale that the import begins or rewords, if any. A put cannot do that.
    pub fn new_stop_reason(&self) -> Option<&Reason> {
        let stop = &self.after.tagged.stop_sale;
        let is_new = self.before.as_ref().is_none_or(|before| before.tagged.stop_sale != *stop);
        stop.as_ref().filter(|_| is_new)?.reason.as_ref()
    }

    /// Returns the old entry without the codes and components that it loses, if it loses any.
    pub fn reduced(&self) -> Option<CatalogItem> {
        reduced(self.before.as_ref()?, &self.after)
    }
}

/// Returns the changes, and the items that are kits once they are applied. A correction includes the entries that are already
/// right, because their past may not be.
pub fn plan(
    mut file: CatalogTable,
    mut current: CurrentCatalog,
    stock: &StockTable,
    is_correction: bool,
    report: &mut CatalogReport,
) -> (Vec<Change>, HashSet<ItemId>) {
    let mut kits = Kits::default();
    for entry in current.entries.values().filter(|entry| !entry.components.is_empty()) {
        kits.add(entry);
    }
    for (_, stated) in &file.entries {
        let Some(before) = current.entries.get(&stated.item) else { continue };
        let is_listed = |key: &str| stated.codes.iter().any(|(code, _)| code.key() == key);
        for (code, _) in
            before.codes.iter().filter(|(code, _)| stated.replaces_codes && !is_listed(&code.key()))
        {
            current.owners.remove(&*code.key());
        }
        if stated.replaces_components && stated.components.is_empty() {
            kits.remove(before);
        }
    }
    let known: HashSet<ItemId> = file
        .entries
        .iter()
        .flat_map(|(_, stated)| &stated.components)
        .map(|(part, _)| part)
        .filter(|part| {
            file.contains(part)
                || stock.has_item(part)
                || current.entries.contains_key(*part)
                || current.stocked.contains(*part)
        })
        .cloned()
        .collect();

    let mut changes = Vec::new();
    for (line, stated) in std::mem::take(&mut file.entries) {
        let before = current.entries.remove(&stated.item);
        let mut after = before.clone().unwrap_or_else(|| CatalogItem::new(stated.item.clone()));
        let mut faults = Vec::new();
        clear(&mut after, stated.emptied);
        // The other sizes may have sold out and left the file.
        if after.name.is_none() || after.name != full_name(&stated) {
            after.name = stated.name.clone().or(after.name);
        }
        after.tagged.unit = stated.unit.clone().or(after.tagged.unit);
        after.tagged.untracked = stated.tracked.map_or(after.tagged.untracked, |tracked| !tracked);
        merge_codes(&mut after, &stated, &mut current.owners, &mut faults);
        if stated.replaces_components && stated.components.is_empty() {
            after.components.clear();
        } else if !stated.components.is_empty()
            && !stated.has_faulty_component
            && stated.components != after.components
        {
            let unknown = stated.components.iter().map(|(part, _)| part).find(|part| !known.contains(*part));
            let fault = match unknown {
                _ if current.stocked.contains(&stated.item) => {
                    Some("it has stock rows; remove them first".to_owned())
                }
                // A column of ingredients or materials must not cost an item its stock.
                Some(part) if stock.has_item(&stated.item) => {
                    Some(format!("the file gives it stock, and {part} is not a known item"))
                }
                _ => kits.nesting(&stated),
            };
            if let Some(fault) = fault {
                faults.push(codes::components_left_out(format!(
                    "the components were left out, because {fault}"
                )));
            } else {
                kits.remove(&after);
                after.components.clone_from(&stated.components);
                kits.add(&after);
            }
        }
        let cost = stated.details.as_ref().and_then(|details| details.cost);
        let dated = cost.and_then(|cost| merge_cost(&mut after.tagged, cost, &file, &current, &mut faults));
        if let Some(details) = &stated.details {
            merge_details(&mut after, details, &mut faults);
        }
        if let Some(reason) = stop_reason(&stated) {
            let is_described =
                before.is_some() || stated.replaces_codes || after != CatalogItem::new(stated.item.clone());
            if is_described || current.stocked.contains(&stated.item) || stock.has_item(&stated.item) {
                let stop: &mut StopSale = after.tagged.stop_sale.get_or_insert_default();
                if stop.reason.replace(reason.clone()).is_none() {
                    stop.since = clock::now();
                }
            } else {
                // Stopping a mistyped ID would leave the goods on sale, and look like a success.
                faults.push(codes::stop_sale_unknown());
            }
        }
        if stated.emptied.has(Field::StopSale) && after.tagged.stop_sale.is_some() {
            faults.push(codes::stop_sale_stays());
        }
        for fault in faults {
            report.problem(line, &stated.item, fault);
        }
        if before.as_ref() == Some(&after) && !is_correction {
            report.record_unchanged();
        } else if before.is_some() || stated.replaces_codes || after != CatalogItem::new(stated.item) {
            changes.push(Change { line, before, after, dated });
        }
    }
    (changes, kits.kits)
}

/// Removes the values whose cells a person has emptied in an export.
fn clear(entry: &mut CatalogItem, emptied: Emptied) {
    entry.name.take_if(|_| emptied.has(Field::Name));
    entry.tagged.category.take_if(|_| emptied.has(Field::Category));
    entry.tagged.supplier.take_if(|_| emptied.has(Field::Supplier));
    entry.tagged.attributes.take_if(|_| emptied.has(Field::Attributes));
    if emptied.has(Field::Cost) {
        entry.tagged.set_cost_from(clock::now(), None);
    }
    if emptied.has(Field::MinShelfLife) {
        entry.tagged.min_shelf_life_days = 0;
    }
    entry.tagged.unit.take_if(|_| emptied.has(Field::Unit));
}

/// Sets a stated cost from now, or from the file's date, and then returns it.
fn merge_cost(
    tagged: &mut TaggedItem,
    stated: Cost,
    file: &CatalogTable,
    current: &CurrentCatalog,
    faults: &mut Vec<Message>,
) -> Option<Backdated> {
    // An export has only the first decimals of an average, which must not replace it.
    let known = [file.cost_from.and_then(|from| tagged.cost_at(from)), tagged.exact_cost()];
    let cost = known.into_iter().flatten().find(|known| is_same_cost(stated, *known)).unwrap_or(stated);
    let Some(from) = file.cost_from else {
        if tagged.exact_cost() != Some(cost) {
            tagged.set_cost_from(clock::now(), Some(cost));
        }
        return None;
    };
    let mut changed = tagged.clone();
    if file.replaces_later_costs {
        changed.set_cost_from(from, Some(cost));
    } else {
        changed.insert_cost(from, Some(cost));
    }
    if let Some(through) = current.closed_through.filter(|_| changed != *tagged) {
        faults.push(codes::cost_in_closed_period(through.to_string()));
        return None;
    }
    *tagged = changed;
    Some(Backdated { from, cost, replaces_later: file.replaces_later_costs })
}

/// A file never ends a stop-sale, because an outdated one would put recalled goods back on sale.
fn merge_details(entry: &mut CatalogItem, stated: &StatedDetails, faults: &mut Vec<Message>) {
    let tagged = &mut entry.tagged;
    tagged.category = stated.category.clone().or(tagged.category.take());
    tagged.supplier = stated.supplier.clone().or(tagged.supplier.take());
    tagged.attributes =
        stated.attributes.clone().or(tagged.attributes.take()).filter(|pairs| !pairs.is_empty());
    tagged.min_shelf_life_days = stated.min_shelf_life_days.unwrap_or(tagged.min_shelf_life_days);
    if stated.stop_sale == Some(None) && tagged.stop_sale.is_some() {
        faults.push(codes::stop_sale_stays());
    }
}

/// Adds the stated codes. One that the item already has keeps its form, and its quantity unless the file states one.
fn merge_codes(
    entry: &mut CatalogItem,
    stated: &CatalogLine,
    owners: &mut HashMap<String, ItemId>,
    faults: &mut Vec<Message>,
) {
    if stated.replaces_codes {
        entry.codes.clear();
    }
    for (code, qty) in &stated.codes {
        if let Some((_, known)) = entry.codes.iter_mut().find(|(known, _)| known.key() == code.key()) {
            *known = qty.unwrap_or(*known);
        } else if entry.codes.len() == MAX_ITEM_PARTS {
            faults.push(too_many_codes(code.as_str()));
        } else {
            let owner = owners.entry(code.key().into_owned()).or_insert_with(|| entry.item.clone());
            if *owner == entry.item {
                entry.codes.reserve_exact(1);
                entry.codes.push((code.clone(), qty.unwrap_or(Quantity::ONE)));
            } else {
                faults.push(codes::barcode_in_use(quoted(code.as_str()), &*owner));
            }
        }
    }
}

/// Which items are kits, and in how many kits each component is.
#[derive(Default)]
struct Kits {
    kits: HashSet<ItemId>,
    uses: HashMap<ItemId, usize>,
}

impl Kits {
    fn add(&mut self, kit: &CatalogItem) {
        self.kits.insert(kit.item.clone());
        for (part, _) in &kit.components {
            *self.uses.entry(part.clone()).or_default() += 1;
        }
    }

    fn remove(&mut self, kit: &CatalogItem) {
        self.kits.remove(&kit.item);
        for (part, _) in &kit.components {
            self.uses.entry(part.clone()).and_modify(|uses| *uses -= 1);
        }
    }

    /// Says why `kit` would nest kits, if it would.
    fn nesting(&self, kit: &CatalogLine) -> Option<String> {
        let is_component = self.uses.get(&kit.item).is_some_and(|uses| *uses > 0);
        let inner = kit
            .components
            .iter()
            .map(|(part, _)| part)
            .find(|part| **part == kit.item || self.kits.contains(*part));
        let both = inner.or(is_component.then_some(&kit.item))?;
        Some(format!("{both} would be both a kit and a component, and kits do not nest"))
    }
}
