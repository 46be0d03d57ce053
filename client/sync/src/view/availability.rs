//! Reads many rows and their open transfers from one state of the view, for the availability route.

use std::ops::RangeInclusive;

use holdfast_api::Availability;
use holdfast_sdk::model::{ItemId, PairAvailability, StoreId, UtcMillis};

use super::error::ViewError;
use super::generation::{Generation, catch_sled_panic};
use super::record::{self, InTransit, Row};
use crate::kits::Kits;

/// The times at which incoming units must be due to count as sellable.
type Due<'a> = Option<&'a RangeInclusive<UtcMillis>>;

impl Generation {
    /// Reads every item in every store at one sequence number. This call blocks.
    ///
    /// # Errors
    /// Fails if the database cannot be read or is corrupt.
    pub fn availability(
        &self,
        items: Vec<ItemId>,
        stores: &[StoreId],
        kits: &Kits,
        due: Due<'_>,
    ) -> Result<Availability, ViewError> {
        // sled has no snapshots, so the writer must wait for the whole read. The limit on pairs bounds that wait.
        let gate = self.gate.read();
        let pair = |store, item| {
            let Some(components) = kits.components(item) else { return self.pair(store, item, due) };
            let parts = components.iter().map(|(part, per)| Ok((self.pair(store, part, due)?, *per)));
            Ok(PairAvailability::of_kit(parts.collect::<Result<Vec<_>, ViewError>>()?.into_iter()))
        };
        let pairs = items.iter().flat_map(|item| stores.iter().map(move |store| pair(store, item)));
        let (pairs, seq) = (pairs.collect::<Result<_, _>>()?, self.seq());
        drop(gate);
        Ok(Availability::of(seq, items, stores, pairs))
    }

    fn pair(
        &self,
        store: &StoreId,
        item: &ItemId,
        due: Due<'_>,
    ) -> Result<Option<PairAvailability>, ViewError> {
        let Some(bytes) = catch_sled_panic(|| self.tree().get(record::row_key(store, item)))? else {
            return Ok(None);
        };
        let row = Row::decode(&bytes)?;
        let transfers = if row.detail.incoming > 0 { self.transfers_to(store, item)? } else { Vec::new() };
        let transfers = transfers.iter().map(|transfer| (transfer.expected_at, transfer.qty));
        Ok(Some(
            PairAvailability::new(row.sellable(), row.on_hand(), transfers)
                .accepting(due.filter(|_| !row.retired)),
        ))
    }

    fn transfers_to(&self, store: &StoreId, item: &ItemId) -> Result<Vec<InTransit>, ViewError> {
        let prefix = record::transfers_to(store, item);
        let values: Vec<sled::IVec> =
            catch_sled_panic(|| self.tree().scan_prefix(prefix).values().collect())?;
        Ok(values.iter().map(|value| record::decode(value)).collect::<Result<_, _>>()?)
    }
}
