//! Reads many rows and their open transfers from one state of the view, for the availability route.

use std::ops::RangeInclusive;

use holdfast_api::Availability;
use holdfast_sdk::model::{ItemId, PairAvailability, StoreId, UtcMillis};

use super::error::ViewError;
use super::generation::Generation;
use super::items::ItemNumber;
use super::rows::StoreRows;
use crate::caches::kits::Kits;

/// The times at which incoming units must be due to count as sellable.
type Due<'a> = Option<&'a RangeInclusive<UtcMillis>>;

impl Generation {
    /// Reads every item in every store at one sequence number.
    ///
    /// # Errors
    /// Fails if a row is corrupt.
    pub fn availability(
        &self,
        items: Vec<ItemId>,
        stores: &[StoreId],
        kits: &Kits,
        due: Due<'_>,
    ) -> Result<Availability, ViewError> {
        // The writer waits for the whole read. The limit on pairs bounds that wait.
        let state = self.state.read();
        let (rows, seq) = (&state.rows, state.mark.seq);
        let tables: Vec<_> = stores.iter().map(|store| rows.store(store)).collect();
        let mut pairs = Vec::with_capacity(items.len() * stores.len());
        let append = |item: &ItemId, pairs: &mut Vec<Option<PairAvailability>>| {
            let start = pairs.len();
            read_item(&tables, rows.items.find(item), due, pairs)?;
            for target in kits.merge_targets(item) {
                let mut of_target = Vec::with_capacity(tables.len());
                read_item(&tables, rows.items.find(target), due, &mut of_target)?;
                for (pair, merged) in pairs[start..].iter_mut().zip(of_target) {
                    *pair = pair.take().or(merged);
                }
            }
            Ok::<_, ViewError>(())
        };
        for item in &items {
            let Some(components) = kits.components(item) else {
                append(item, &mut pairs)?;
                continue;
            };
            let mut parts = Vec::with_capacity(components.len() * stores.len());
            for (part, _) in components {
                append(part, &mut parts)?;
            }
            for store in 0..stores.len() {
                let in_store = parts.iter_mut().skip(store).step_by(stores.len()).map(Option::take);
                pairs.push(PairAvailability::of_kit(in_store.zip(components.iter().map(|(_, per)| *per))));
            }
        }
        drop(state);
        Ok(Availability::of(seq, items, stores, pairs))
    }
}

/// Appends the availability of one item in each store to `pairs`.
fn read_item(
    stores: &[Option<&StoreRows>],
    item: Option<ItemNumber>,
    due: Due<'_>,
    pairs: &mut Vec<Option<PairAvailability>>,
) -> Result<(), ViewError> {
    // Finding all rows before decoding any lets their cache misses overlap.
    let found: Vec<_> = stores.iter().map(|&store| Some((store?, item?, store?.get(item?)?))).collect();
    for found in found {
        let Some((store, item, row)) = found else {
            pairs.push(None);
            continue;
        };
        let row = row.unpack()?;
        let transfers = if row.detail.incoming > 0 { store.transfers_to(item) } else { &[] };
        let transfers = transfers.iter().map(|(_, transfer)| (transfer.expected_at, transfer.qty));
        let pair = PairAvailability::new(row.sellable(), row.on_hand(), transfers);
        pairs.push(Some(pair.accepting(due.filter(|_| !row.retired))));
    }
    Ok(())
}
