//! The chain's recalled lots, and whether the lot on a label may be sold.

use holdfast_api::{LabelLot, StoppedLot, time};
use holdfast_sdk::model::{Code, Identified, ItemId, Lot};
use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::{Report, View, Warning, from_json, to_json};

const DAY_MS: i64 = 86_400_000;

impl View {
    /// Replaces the recalled lots, and the time zone in which a lot's last day ends.
    pub fn set_stopped_lots(&mut self, lots: &[StoppedLot], zone: Option<String>) -> rusqlite::Result<()> {
        self.write(|view| {
            view.state.time_zone = zone;
            view.connection.execute("DELETE FROM stopped_lots", [])?;
            let mut insert = view.connection.prepare("REPLACE INTO stopped_lots VALUES (?, ?, ?)")?;
            lots.iter().try_for_each(|stop| {
                insert.execute([stop.lot.as_str(), stop.item_id.as_str(), &to_json(stop)]).map(drop)
            })
        })
    }

    /// The lot and expiry date in `text`, if it is the GS1 label of a known item.
    pub fn label(&self, text: &str, is_code: bool, now_ms: i64) -> rusqlite::Result<Option<LabelLot>> {
        let Some(lot) = self.lot_on(text, is_code)? else { return Ok(None) };
        let Some(found) = self.scan(text, is_code, None)? else { return Ok(None) };
        let is_recalled = self.stopped_lot(&found.item, &lot)?.is_some();
        let min_days = self.final_entry(found.item.as_str())?.map_or(0, |entry| entry.min_shelf_life_days);
        Ok(Some(LabelLot::new(&lot, is_recalled, self.day_of(now_ms), min_days)))
    }

    /// The warning for goods of a sale whose lot was recalled or past its date. The cluster raises a notice for the same sales.
    pub(super) fn lot_warning(
        &self,
        report: &Report,
        (text, is_code): (&str, bool),
        found: &Identified,
    ) -> rusqlite::Result<Option<Warning>> {
        let label = self.lot_on(text, is_code)?.unwrap_or_default();
        let expires_on = report.expires_on.map(|date| date.0).or(label.expires_on);
        let Some(lot) = Lot::of(report.lot.clone().or(label.code), expires_on) else { return Ok(None) };
        let (item, at) = (found.item.to_string(), report.occurred_at.get());
        Ok(match self.stopped_lot(&found.item, &lot)?.filter(|stop| time::parse(&stop.since) <= Some(at)) {
            Some(stop) => Some(Warning::lot_stopped(item, &stop)),
            None => lot.has_expired(self.day_of(at.0), 0).then(|| Warning::lot_expired(item, &lot)),
        })
    }

    /// An item's id names no lot, even if it looks like a label.
    fn lot_on(&self, text: &str, is_code: bool) -> rusqlite::Result<Option<Lot>> {
        let Some(lot) = Code::new(text).ok().and_then(|code| code.lot()) else { return Ok(None) };
        let is_id = !is_code && (self.has_row(text)? || self.catalog_item(text)?.is_some());
        Ok((!is_id).then_some(lot))
    }

    /// The recall of a lot of an item, under any of its ids, or of a component if it is a kit.
    fn stopped_lot(&self, item: &ItemId, lot: &Lot) -> rusqlite::Result<Option<StoppedLot>> {
        let Some(code) = &lot.code else { return Ok(None) };
        let final_id = |item: &ItemId| -> rusqlite::Result<ItemId> {
            Ok(self.final_entry(item.as_str())?.map_or_else(|| item.clone(), |entry| entry.item_id))
        };
        let mut items = vec![final_id(item)?];
        for part in self.final_entry(item.as_str())?.map_or_default(|entry| entry.components) {
            items.push(final_id(&part.item_id)?);
        }
        let mut select = self.connection.prepare_cached("SELECT json FROM stopped_lots WHERE lot = ?")?;
        for stop in select.query_map([code.as_str()], |row| from_json::<StoppedLot>(row, 0))? {
            let stop = stop?;
            if items.contains(&final_id(&stop.item_id)?) {
                return Ok(Some(stop));
            }
        }
        Ok(None)
    }

    /// The chain's day at a time, counted from 1 January 1970.
    fn day_of(&self, at_ms: i64) -> i64 {
        let zone = self.state.time_zone.as_deref().and_then(|name| TimeZone::get(name).ok());
        let offset = zone.zip(Timestamp::from_millisecond(at_ms).ok()).map(|(zone, at)| zone.to_offset(at));
        (at_ms + 1000 * offset.map_or(0, |offset| i64::from(offset.seconds()))).div_euclid(DAY_MS)
    }
}
