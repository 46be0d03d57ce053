//! Reads the present state of a store's rows.

use std::collections::HashMap;

use holdfast_model::{Inventory, ItemId, RowView, StoreId, TransferFilter, TransferStatus, UtcMillis};

/// The most rows or deliveries that one call reads from the inventory.
const PAGE: usize = 1024;

/// A row as it is now.
#[derive(Debug, Clone, PartialEq)]
pub struct RowState {
    /// The row's item.
    pub item: ItemId,
    /// The units on record.
    pub on_hand: i64,
    /// The units that may be sold before they are in stock, by which the books may rightly be below 0.
    pub backorders: u64,
    /// The stored units in one piece or one whole unit: 1,000 for an item that is sold by the kilogram and kept in grams.
    pub piece: f64,
    /// Whether a stop-sale explains a lack of sales.
    pub is_sale_stopped: bool,
    /// The units of deliveries that should have arrived, and when the latest was due.
    pub overdue: Option<(u64, UtcMillis)>,
    /// The cost of a piece or a whole unit, in minor units of its currency.
    pub cost: Option<f64>,
    /// The factor of its rank. It is 1 unless the caller ranks by value.
    pub weight: f64,
}

/// Reads a store's rows that can be counted. `read` runs its argument on the inventory, once for each page, so that a node need not hold
/// its lock for long.
pub fn row_states(
    read: impl Fn(&mut dyn FnMut(&Inventory)),
    store: &StoreId,
    now: UtcMillis,
) -> Vec<RowState> {
    let mut filter = TransferFilter::default();
    (filter.status, filter.to, filter.expected_before) =
        (Some(TransferStatus::Shipped), Some(store), Some(now));
    let mut overdue = HashMap::<ItemId, (u64, UtcMillis)>::new();
    each_page(&read, |inventory, after| {
        let page = inventory.scan_transfers(&filter, after, PAGE);
        for (_, transfer) in page.items {
            if let Some(due) = transfer.detail.expected_at {
                let (qty, latest) = overdue.entry(transfer.item.clone()).or_insert((0, due));
                (*qty, *latest) = (qty.saturating_add(transfer.in_transit()), due.max(*latest));
            }
        }
        page.resume
    });
    let mut rows = Vec::new();
    each_page(&read, |inventory, after| {
        let page = inventory.rows_of_store(store, after, PAGE);
        rows.extend(page.items.into_iter().filter_map(|row| state_of(inventory, row, &overdue)));
        page.next
    });
    rows
}

fn each_page(
    read: &impl Fn(&mut dyn FnMut(&Inventory)),
    mut page: impl FnMut(&Inventory, Option<u64>) -> Option<u64>,
) {
    let mut after = None;
    loop {
        read(&mut |inventory| after = page(inventory, after));
        if after.is_none() {
            return;
        }
    }
}

fn state_of(
    inventory: &Inventory,
    row: RowView,
    overdue: &HashMap<ItemId, (u64, UtcMillis)>,
) -> Option<RowState> {
    let entry = inventory.catalog_item(&row.row.item).map_or_default(|entry| entry.tagged);
    if entry.untracked || entry.merged_into.is_some() || (row.retired && row.on_hand() == 0) {
        return None;
    }
    Some(RowState {
        on_hand: row.on_hand(),
        backorders: row.policy.backorder_limit.saturating_add(row.detail.preordered),
        piece: entry.unit.as_ref().map_or(1.0, |unit| 10_f64.powi(unit.decimals().into())),
        is_sale_stopped: row.detail.sale_stopped || row.retired,
        overdue: overdue.get(&row.row.item).copied(),
        cost: entry.exact_cost().map(|cost| cost.amount().minor_units() as f64 / cost.per() as f64),
        weight: 1.0,
        item: row.row.item,
    })
}
