//! Reports the usage of the tables that refuse new records when full, for the node's metrics and health checks. Nothing here scans.

use super::letter_rooms::NOTICE_BYTES;
use crate::{
    Inventory, ItemId, LetterRoom, MAX_CATALOG_ITEMS, MAX_GROUPS, MAX_LAUNCH_OWNERS, MAX_MONITORED_STORES,
    MAX_STOCKTAKES, MAX_STORE_RECORDS, Setting,
};

/// How many of the largest launches are searched for one with a limit. Few of the others can be large: an ended one is being swept, and
/// those without a limit stop counting at [`MAX_LAUNCH_OWNERS`] baskets in all.
const MAX_EXAMINED_LAUNCHES: usize = 128;

/// The usage of a replicated table that refuses new records at its limit.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct CappedTable {
    /// The name in metrics.
    pub name: &'static str,
    /// The records or bytes in use.
    pub used: u64,
    /// The most that fit.
    pub limit: u64,
    /// Whether a new record of ordinary size would not fit.
    pub is_full: bool,
    /// The setting that is the limit, unless that is fixed.
    pub setting: Option<Setting>,
    /// The item, if the table is that of a launch's owners.
    pub item: Option<ItemId>,
}

impl CappedTable {
    const fn fixed(name: &'static str, used: u64, limit: u64) -> Self {
        Self { name, used, limit, is_full: used >= limit, setting: None, item: None }
    }
}

impl Inventory {
    /// The usage of every capped table. Each launch has its own table of owners, and only the fullest one is reported.
    #[must_use]
    pub fn capped_tables(&self) -> Vec<CappedTable> {
        let (config, fixed) = (&self.config, CappedTable::fixed);
        let subscriptions = fixed("subscriptions", self.subscriptions.len(), config.max_subscriptions);
        let open_stocktakes = self.stocktakes.all().len() - self.stocktakes.ended().len();
        let mut tables = vec![
            self.fullest_launch(),
            CappedTable { setting: Some(Setting::MaxSubscriptions), ..subscriptions },
            fixed("api_keys", self.api_key_count(), self.caps().api_keys),
            fixed("groups", self.groups.len() as u64, MAX_GROUPS),
            fixed("catalog_items", self.catalog.slot_count(), MAX_CATALOG_ITEMS),
            fixed("monitored_stores", self.monitors.all().len() as u64, MAX_MONITORED_STORES),
            fixed("store_records", self.store_records.all().len() as u64, MAX_STORE_RECORDS),
            fixed("open_stocktakes", open_stocktakes as u64, MAX_STOCKTAKES as u64),
        ];
        for (room, count_name, bytes_name) in [
            (LetterRoom::Failures, "dead_letters", "dead_letter_bytes"),
            (LetterRoom::Notices, "notices", "notice_bytes"),
        ] {
            let (count, bytes) = self.letter_room_usage(room, None);
            tables.push(CappedTable {
                setting: Some(Setting::MaxDeadLetters),
                ..fixed(count_name, count, config.max_dead_letters)
            });
            tables.push(CappedTable {
                setting: Some(Setting::DeadLetterCapBytes),
                is_full: bytes.saturating_add(NOTICE_BYTES) > config.dead_letter_cap_bytes,
                ..fixed(bytes_name, bytes, config.dead_letter_cap_bytes)
            });
        }
        tables
    }

    /// The table of owners of the launch that has the most, among the launches with a purchase limit per owner.
    fn fullest_launch(&self) -> CappedTable {
        let totals = &self.recent.launch_totals;
        let limited = totals.largest_first().take(MAX_EXAMINED_LAUNCHES).find_map(|(owners, id)| {
            // The totals know a launch only by its id, so take its item from any basket (a cart or an order) that counts against it.
            let basket = self.recent.launch_baskets().get(totals.baskets(id).next()?)?;
            let item = basket.units.iter().find(|units| units.launch == id)?.item.as_ref()?;
            self.launch(item).filter(|launch| launch.id == id)?.limit_per_owner?;
            Some((owners, self.final_id(item).clone()))
        });
        let (owners, item) = limited.unzip();
        let table = CappedTable::fixed("launch_owners", owners.unwrap_or(0), MAX_LAUNCH_OWNERS);
        CappedTable { is_full: table.used >= self.max_launch_owners(), item, ..table }
    }
}
