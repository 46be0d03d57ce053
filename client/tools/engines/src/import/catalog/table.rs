//! Collects what a file says about each item, from all of its lines.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use holdfast_files::columns::{CatalogLine, Field, StatedDetails};
use holdfast_files::message::{Cause, Message, codes, quoted};
use holdfast_files::money::is_same_cost;
use holdfast_sdk::model::{ItemId, ItemName, MAX_ITEM_PARTS, Reason, UtcMillis};
use serde::Serialize;

/// A value that was left out.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CatalogProblem {
    pub line: u64,
    pub item_id: ItemId,
    #[serde(flatten)]
    pub cause: Cause,
}

/// The catalog entries of a file.
#[derive(Default)]
pub struct CatalogTable {
    /// Each item's first line number, and all of its lines merged, in file order.
    pub entries: Vec<(u64, CatalogLine)>,
    pub problems: Vec<CatalogProblem>,
    /// The time from which the stated costs apply, if not from now.
    pub cost_from: Option<UtcMillis>,
    /// Whether those costs replace the ones with a later date.
    pub replaces_later_costs: bool,
    positions: HashMap<ItemId, usize>,
}

impl CatalogTable {
    /// Adds a line. An item has one per store, barcode or component, so repeating a value is no fault, but contradicting it is.
    pub fn add(&mut self, line: u64, mut stated: CatalogLine) {
        let position = match self.positions.entry(stated.item.clone()) {
            Entry::Occupied(position) => *position.get(),
            Entry::Vacant(position) => {
                self.entries.push((line, CatalogLine::new(stated.item.clone())));
                *position.insert(self.entries.len() - 1)
            }
        };
        let (first, entry) = &mut self.entries[position];
        let faults = &mut stated.faults;
        match (&entry.name, stated.name) {
            (None, name) => (entry.name, entry.variant) = (name, stated.variant),
            (Some(kept), Some(other)) if *kept != other => {
                faults.push(codes::conflicting_name(quoted(other.as_str()), quoted(kept.as_str())));
            }
            (Some(_), Some(_)) if entry.variant != stated.variant => entry.variant = None,
            _ => {}
        }
        if stated.tracked.is_some_and(|tracked| *entry.tracked.get_or_insert(tracked) != tracked) {
            faults.push(codes::conflicting_value("tracked", "tracked"));
        }
        if stated.unit.is_some_and(|unit| *entry.unit.get_or_insert_with(|| unit.clone()) != unit) {
            faults.push(codes::conflicting_value("unit", "the unit"));
        }
        if let Some(details) = stated.details {
            let (
                kept,
                StatedDetails { category, supplier, attributes, cost, stop_sale, min_shelf_life_days },
            ) = (entry.details.get_or_insert_default(), *details);
            keep_first("category", &mut kept.category, category, faults);
            keep_first("supplier", &mut kept.supplier, supplier, faults);
            keep_first("attributes", &mut kept.attributes, attributes, faults);
            keep_first("minShelfLifeDays", &mut kept.min_shelf_life_days, min_shelf_life_days, faults);
            // One line may state the cost of a case, and another that of a piece.
            let cost = cost.filter(|cost| {
                kept.cost.is_none_or(|kept| !is_same_cost(*cost, kept) && !is_same_cost(kept, *cost))
            });
            keep_first("cost", &mut kept.cost, cost, faults);
            // Any line that stops the sale prevails.
            if !matches!(kept.stop_sale, Some(Some(_))) && stop_sale.is_some() {
                kept.stop_sale = stop_sale;
            }
        }
        // Most items have one code, and all entries are held in memory.
        entry.codes.reserve_exact(stated.codes.len().saturating_sub(entry.codes.len()));
        for (code, qty) in stated.codes {
            let is_full = entry.codes.len() == MAX_ITEM_PARTS;
            match entry.codes.iter_mut().find(|(known, _)| known.key() == code.key()) {
                Some((_, known)) if known.or(qty) == qty.or(*known) => *known = known.or(qty),
                Some(_) => faults.push(codes::invalid_barcode(
                    "the barcode",
                    quoted(code.as_str()),
                    "already has another number of units",
                )),
                None if is_full => faults.push(too_many_codes(code.as_str())),
                None => entry.codes.push((code, qty)),
            }
        }
        for (part, qty) in stated.components {
            let fault = match entry.components.iter().find(|(known, _)| *known == part) {
                Some((_, known)) if *known == qty => continue,
                Some(_) => format!("the component {part} has two quantities"),
                None if entry.components.len() == MAX_ITEM_PARTS => {
                    format!("a kit may have {MAX_ITEM_PARTS} components")
                }
                None => {
                    entry.components.push((part, qty));
                    continue;
                }
            };
            if !std::mem::replace(&mut entry.has_faulty_component, true) {
                faults.push(codes::components_left_out(format!(
                    "{fault}, so the components of the kit on line {first} were left out"
                )));
            }
        }
        entry.replaces_codes |= stated.replaces_codes || stated.emptied.has(Field::Code);
        entry.replaces_components |= stated.replaces_components || stated.emptied.has(Field::Component);
        entry.emptied.extend(stated.emptied);
        entry.has_faulty_component |= stated.has_faulty_component;
        let item = &stated.item;
        self.problems.extend(stated.faults.into_iter().map(|reason| CatalogProblem {
            line,
            item_id: item.clone(),
            cause: Cause(reason),
        }));
    }

    /// Whether any entry has a category, a supplier, attributes, a cost or a stop-sale.
    pub fn has_details(&self) -> bool {
        self.entries.iter().any(|(_, entry)| entry.details.is_some())
    }

    pub fn has_stop_sales(&self) -> bool {
        self.entries.iter().any(|(_, entry)| stop_reason(entry).is_some())
    }

    /// Adds its size and colour to each name that several items have.
    pub fn complete_names(&mut self) {
        let mut uses: HashMap<ItemName, usize> = HashMap::new();
        for name in self.entries.iter().filter_map(|(_, it)| it.variant.as_ref().and(it.name.as_ref())) {
            *uses.entry(name.clone()).or_default() += 1;
        }
        for (_, entry) in &mut self.entries {
            if entry.name.as_ref().is_some_and(|name| uses.get(name) > Some(&1)) {
                entry.name = full_name(entry).or(entry.name.take());
            }
        }
    }

    pub fn retain(&mut self, mut keeps: impl FnMut(&CatalogLine) -> bool) {
        self.entries.retain(|(_, entry)| keeps(entry));
        self.positions =
            self.entries.iter().enumerate().map(|(position, (_, it))| (it.item.clone(), position)).collect();
    }

    pub fn get(&self, item: &ItemId) -> Option<&CatalogLine> {
        Some(&self.entries[*self.positions.get(item)?].1)
    }

    pub fn contains(&self, item: &ItemId) -> bool {
        self.positions.contains_key(item)
    }
}

/// The reason for which `line` stops its item's sale, if it does.
pub fn stop_reason(line: &CatalogLine) -> Option<&Reason> {
    line.details.as_ref()?.stop_sale.as_ref()?.as_ref()
}

fn keep_first<T: PartialEq>(name: &str, kept: &mut Option<T>, stated: Option<T>, faults: &mut Vec<Message>) {
    match (&kept, stated) {
        (None, stated) => *kept = stated,
        (Some(first), Some(other)) if *first != other => {
            faults.push(codes::conflicting_value(
                name,
                format!("the {}", name.replace("attributes", "list of attributes")),
            ));
        }
        _ => {}
    }
}

pub fn too_many_codes(code: &str) -> Message {
    codes::too_many_barcodes(quoted(code), MAX_ITEM_PARTS)
}

/// The line's name with its size and colour, if it has both and the result is not too long.
pub fn full_name(line: &CatalogLine) -> Option<ItemName> {
    ItemName::new(format!("{} - {}", line.name.as_ref()?, line.variant.as_ref()?)).ok()
}
