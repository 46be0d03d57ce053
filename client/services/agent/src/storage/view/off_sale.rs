//! The stop-sales of the local catalog and the trading state of the store, which take goods off sale whatever their stock.

use holdfast_api::{CatalogItem, StopSale, StoreStatus, time};
use holdfast_sdk::model::{ItemId, TradingState, UtcMillis};
use serde::{Deserialize, Serialize};

use super::catalog::MAX_ALIAS_CHAIN;
use super::{Report, View, Warning};

/// The store's state at the last contact, with the times of its current or next pause.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct TradingSchedule {
    state: TradingState,
    paused_from: Option<UtcMillis>,
    paused_until: Option<UtcMillis>,
}

impl TradingSchedule {
    pub fn of(status: &StoreStatus) -> Self {
        Self {
            state: status.trading_state.unwrap_or_default(),
            paused_from: status.paused_from.as_deref().and_then(time::parse),
            paused_until: status.paused_until.as_deref().and_then(time::parse),
        }
    }

    /// The state at `now_ms`, unless the store is open then. A pause begins and ends on time without the link too.
    pub fn unless_open(self, now_ms: i64) -> Option<TradingState> {
        let has_passed = |time: Option<UtcMillis>| time.is_some_and(|time| time.0 <= now_ms);
        match self.state {
            TradingState::Closed => Some(TradingState::Closed),
            _ if has_passed(self.paused_until) => None,
            TradingState::Open => has_passed(self.paused_from).then_some(TradingState::Paused),
            other => Some(other),
        }
    }
}

impl View {
    /// The stop-sale of an item, of the item into which it was merged, or of a component if it is a kit.
    pub fn stop_sale(&self, item: &str) -> rusqlite::Result<Option<StopSale>> {
        let Some(entry) = self.final_entry(item)? else { return Ok(None) };
        let mut stop = entry.stop_sale;
        for part in &entry.components {
            if stop.is_none() {
                stop = self.final_entry(part.item_id.as_str())?.and_then(|entry| entry.stop_sale);
            }
        }
        Ok(stop)
    }

    /// The entry that an item has once every merge has finished.
    pub(super) fn final_entry(&self, item: &str) -> rusqlite::Result<Option<CatalogItem>> {
        let mut entry = self.catalog_item(item)?;
        for _ in 0..MAX_ALIAS_CHAIN {
            let Some(into) = entry.as_ref().and_then(|entry| entry.merged_into.clone()) else { break };
            entry = self.catalog_item(into.as_str())?;
        }
        Ok(entry)
    }

    /// A warning for each item that an event has given to a buyer during its stop-sale, and for each lot that was off sale.
    pub(super) fn stop_sale_warnings(&self, report: &Report) -> rusqlite::Result<Vec<Warning>> {
        let mut warnings = Vec::new();
        if !report.is_sale() && report.kind != "FULFILLMENT" {
            return Ok(warnings);
        }
        let occurred_at = report.occurred_at.get();
        let lines = report.lines.iter().flatten().map(|line| (&line.item_id, &line.code));
        for (item, code) in lines.chain([(&report.item_id, &report.code)]) {
            let Some(text) = item.as_ref().map(ItemId::as_str).or(code.as_deref()) else { continue };
            let Some(found) = self.scan(text, item.is_none(), Some(occurred_at.0))? else { continue };
            let stop = self.stop_sale(found.item.as_str())?;
            if let Some(stop) = stop.filter(|stop| time::parse(&stop.since) <= Some(occurred_at)) {
                warnings.push(Warning::sale_stopped(found.item.to_string(), &stop.reason));
            }
            warnings.extend(self.lot_warning(report, (text, item.is_none()), &found)?);
        }
        Ok(warnings)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_begins_and_ends_by_the_clock() {
        let (paused_from, paused_until) = (Some(UtcMillis(10)), Some(UtcMillis(20)));
        let planned = TradingSchedule { state: TradingState::Open, paused_from, paused_until };
        let paused = Some(TradingState::Paused);
        assert_eq!([9, 10, 19, 20].map(|now_ms| planned.unless_open(now_ms)), [None, paused, paused, None]);
        let begun = TradingSchedule { state: TradingState::Paused, ..planned };
        assert_eq!([9, 20].map(|now_ms| begun.unless_open(now_ms)), [paused, None]);
    }
}
