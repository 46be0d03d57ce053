//! Gives a unit to an item that has stock in whole numbers, for `--adopt-units`: 12 becomes 12.000 kg in every store.
//!
//! The conversion is no part of the import's run, because sales in grams may follow it, which no undo could convert back.

use futures_util::TryStreamExt;
use holdfast_sdk::api::{CatalogPatch, ErrorCode, MAX_BATCH_COMMANDS, Problem, Row};
use holdfast_sdk::model::{
    Fact, FactKind, ItemId, MAX_TOTAL, Occurred, Reason, StoreId, UNIT_CONVERSION, Unit, UtcMillis,
};
use holdfast_sdk::{Client, Error};

use crate::import::current::{CurrentRow, CurrentRows};
use crate::import::modes::history;
use crate::import::row::{FileRow, RowState};
use crate::runs::changes::{Settings, recorded, with_details};

/// An item that gets a unit.
pub struct Conversion {
    pub item: ItemId,
    pub unit: Unit,
    /// The time of the book entries that restate its stock.
    pub at: UtcMillis,
}

impl Conversion {
    /// A row's state after the conversion.
    pub fn scale(&self, RowState { on_hand, settings }: RowState) -> RowState {
        let factor = 10_u64.pow(self.unit.decimals().into());
        let settings = Settings {
            safety_stock: settings.safety_stock.saturating_mul(factor),
            backorder_limit: settings.backorder_limit.saturating_mul(factor),
            low_stock_at: settings.low_stock_at.map(|level| level.saturating_mul(factor)),
            ..settings
        };
        RowState { on_hand: on_hand.saturating_mul(factor.cast_signed()), settings }
    }

    /// Returns the item's rows as a file would state them, and as they are.
    async fn rows(&self, client: &Client) -> Result<(Vec<FileRow>, Vec<Row>), Error> {
        let rows: Vec<Row> = client.rows_of_item(&self.item).try_collect().await?;
        let stated = |row: &Row| {
            let store = StoreId::new(&row.store_id).map_err(|error| Error::Protocol(error.to_string()))?;
            Ok(FileRow::implied_zero(store, self.item.clone()))
        };
        Ok((rows.iter().map(stated).collect::<Result<_, Error>>()?, rows))
    }

    /// Says why a book entry for each row would not convert all of the item's quantities.
    pub async fn obstacle(&self, client: &Client) -> Result<Option<&'static str>, Error> {
        let (stated, rows) = self.rows(client).await?;
        if rows.iter().any(|row| row.available != row.on_hand || row.incoming > 0) {
            return Ok(Some("some of it is reserved, blocked or on its way"));
        }
        let is_countable =
            |row: &Row| (0..=MAX_TOTAL.cast_signed()).contains(&self.scale(row.into()).on_hand);
        if !rows.iter().all(is_countable) || 2 * rows.len() >= MAX_BATCH_COMMANDS {
            return Ok(Some("a balance is negative or too large, or too many stores have it"));
        }
        let current = CurrentRows::of(rows.iter().map(CurrentRow::from).collect());
        let since = history::read(client, &stated, &current, (0..rows.len()).collect(), self.at).await?;
        let has_moved =
            since.values().any(|it| it.net_change != 0 || it.is_superseded || it.refusal().is_some());
        Ok(has_moved.then_some("it has moved since the time of the file; use a newer file"))
    }

    /// Writes the unit and the rows in one log entry, so that an interrupted import leaves no item half converted.
    pub async fn apply(&self, client: &Client) -> Result<(), Error> {
        match client.catalog_item(&self.item).await {
            Err(error) if error.code() != Some(ErrorCode::UnknownItem) => return Err(error),
            // Another import has converted it meanwhile.
            Ok(entry) if entry.unit.is_some() => return Ok(()),
            _ => {}
        }
        let mut patch = CatalogPatch::new();
        (patch.unit, patch.keep_quantities) = (Some(Some(self.unit.clone())), true);
        // The flag and the counts' reason let reports read the earlier movements in the new unit.
        let mut batch =
            vec![with_details(patch.into_command(self.item.clone()), |it| it.converts_quantities = true)];
        let (stated, rows) = self.rows(client).await?;
        for (row, old) in stated.iter().zip(rows.iter().map(RowState::from)) {
            let new = self.scale(old);
            let kind = FactKind::Count { counted: new.on_hand.max(0).unsigned_abs(), as_of_seq: None };
            let mut count = Fact::new(row.store.clone(), row.item.clone(), kind, Occurred::At(self.at));
            count.reason = Reason::new(UNIT_CONVERSION).ok();
            batch.push(count.into_command().with_tagged(|it| {
                (it.book_entry, it.deficit) = (true, new.on_hand.min(0).unsigned_abs());
            }));
            batch.extend(old.settings.commands(new.settings, &row.store, &row.item));
        }
        let replies =
            client.batch_repeatable(&Vec::from_iter(batch.into_iter().map(|it| recorded(it, None)))).await?;
        let refusal = replies.iter().find_map(|reply| reply.result.as_ref().err());
        refusal.map_or(Ok(()), |refusal| Err(Error::Refused(Problem::from(refusal).into())))
    }
}
