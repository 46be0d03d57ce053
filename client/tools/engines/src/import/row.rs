//! A stock row as a file states it, and as the cluster has it.

use holdfast_files::columns::{ExportPoint, Exported, OffSale, StatedSettings, StockRow};
use holdfast_files::message::{Message, codes};
use holdfast_sdk::api::Row;
use holdfast_sdk::model::{ItemId, Lot, MAX_TOTAL, RowView, StoreId, UtcMillis};
use serde::Serialize;

use super::lots::LotLine;
use crate::runs::changes::Settings;

/// The parts of a stock row that an import can set.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RowState {
    pub on_hand: i64,
    #[serde(flatten)]
    pub settings: Settings,
}

impl RowState {
    fn with(self, on_hand: Option<i64>, stated: StatedSettings) -> Self {
        let settings = Settings {
            safety_stock: stated.safety_stock.unwrap_or(self.settings.safety_stock),
            backorder_limit: stated.backorder_limit.unwrap_or(self.settings.backorder_limit),
            low_stock_at: stated.low_stock_at.unwrap_or(self.settings.low_stock_at),
            retired: stated.retired.unwrap_or(self.settings.retired),
        };
        Self { on_hand: on_hand.unwrap_or(self.on_hand), settings }
    }
}

impl From<&RowView> for RowState {
    fn from(view: &RowView) -> Self {
        let settings = Settings {
            safety_stock: view.policy.safety_stock.saturating_sub(view.detail.planned_buffer),
            backorder_limit: view.policy.backorder_limit,
            low_stock_at: view.detail.low_stock_at,
            retired: view.retired,
        };
        Self { on_hand: view.on_hand(), settings }
    }
}

impl From<&Row> for RowState {
    fn from(row: &Row) -> Self {
        let settings = Settings {
            safety_stock: row.safety_stock.saturating_sub(row.planned_buffer.unwrap_or(0)),
            backorder_limit: row.backorder_limit,
            low_stock_at: row.low_stock_at,
            retired: row.retired,
        };
        Self { on_hand: row.on_hand, settings }
    }
}

/// A row as the file states it.
pub struct FileRow {
    pub store: StoreId,
    pub item: ItemId,
    /// The first line that names the row.
    pub line: u64,
    /// It is 0 unless `has_quantity` is set. An `Option` would add 8 bytes to every row.
    pub on_hand: i64,
    /// False in a file of settings, and for an exported quantity that was not edited.
    pub has_quantity: bool,
    /// Whether its lines name lots, serial numbers or bins, which are added up.
    pub has_parts: bool,
    /// Boxed because most files have none, and every row is held in memory.
    extras: Option<Box<Extras>>,
}

#[derive(Default, PartialEq)]
struct Extras {
    settings: StatedSettings,
    exported: Option<Exported>,
    off_sale: Option<OffSale>,
    /// The lines that have a lot, until [`FileRow::set_lots`] replaces them.
    lot_lines: Vec<LotLine>,
    lots: Vec<(Lot, u64)>,
    unfit_lots: Vec<(Lot, u64)>,
}

fn lot_line(line: u64, row: &StockRow) -> Option<LotLine> {
    let (lot, qty) = (row.lot.clone()?, row.on_hand?.unsigned_abs());
    Some(LotLine { line, lot, qty, off_sale: row.off_sale.unwrap_or_default() })
}

impl FileRow {
    pub fn new(line: u64, row: StockRow) -> Self {
        let extras = Extras {
            settings: row.settings,
            exported: row.exported,
            off_sale: row.off_sale,
            lot_lines: Vec::from_iter(lot_line(line, &row)),
            ..Extras::default()
        };
        Self {
            line,
            on_hand: row.on_hand.unwrap_or(0),
            has_quantity: row.on_hand.is_some(),
            has_parts: row.part.is_some(),
            extras: (extras != Extras::default()).then(|| Box::new(extras)),
            ..Self::implied_zero(row.store, row.item)
        }
    }

    /// A quantity of 0 for a row that no line names.
    pub fn implied_zero(store: StoreId, item: ItemId) -> Self {
        Self { store, item, line: 0, on_hand: 0, has_quantity: true, has_parts: false, extras: None }
    }

    /// Returns the state that the file states, taking what it does not state from `base`.
    pub fn over(&self, base: RowState) -> RowState {
        base.with(self.has_quantity.then_some(self.on_hand), self.settings())
    }

    /// The same with an export's unedited cells, which do not apply.
    pub fn shown_over(&self, base: RowState) -> RowState {
        match self.exported() {
            Some(Exported::At { on_hand, settings, .. }) => self.over(base.with(on_hand, settings)),
            Some(Exported::OtherItem) | None => self.over(base),
        }
    }

    pub fn settings(&self) -> StatedSettings {
        self.extras.as_ref().map_or_default(|extras| extras.settings)
    }

    pub fn off_sale(&self) -> Option<OffSale> {
        self.extras.as_ref()?.off_sale
    }

    pub fn lot_lines(&self) -> &[LotLine] {
        self.extras.as_ref().map_or(&[], |extras| &extras.lot_lines)
    }

    /// The lots that the row's count states.
    pub fn lots(&self) -> &[(Lot, u64)] {
        self.extras.as_ref().map_or(&[], |extras| &extras.lots)
    }

    /// The unfit units of [`Self::off_sale`] that are of known lots.
    pub fn unfit_lots(&self) -> &[(Lot, u64)] {
        self.extras.as_ref().map_or(&[], |extras| &extras.unfit_lots)
    }

    /// Sets the lots, and the units that the import itself is to keep off sale.
    pub fn set_lots(
        &mut self,
        lots: Vec<(Lot, u64)>,
        off_sale: Option<OffSale>,
        unfit_lots: Vec<(Lot, u64)>,
    ) {
        let extras = self.extras.get_or_insert_default();
        extras.lot_lines = Vec::new();
        extras.lots = lots;
        extras.unfit_lots = unfit_lots;
        extras.off_sale = off_sale;
    }

    pub fn exported(&self) -> Option<Exported> {
        self.extras.as_ref()?.exported
    }

    /// When the row was exported, if only its edited cells apply.
    pub fn export_point(&self) -> Option<ExportPoint> {
        if let Exported::At { point, .. } = self.exported()? { Some(point) } else { None }
    }

    /// When the quantity was true: at the row's export, or else at the file's time.
    pub fn time(&self, as_of: UtcMillis) -> UtcMillis {
        self.export_point().map_or(as_of, |point| point.at)
    }

    /// Adds another line for the same store and item.
    pub fn add(&mut self, line: u64, other: &StockRow) -> Result<(), Message> {
        let settings = either(self.settings(), other.settings);
        if settings != either(other.settings, self.settings()) {
            return Err(codes::conflicting_settings(self.line));
        }
        let sum = self.on_hand + other.on_hand.unwrap_or(0);
        let [first, second] = [self.off_sale(), other.off_sale].map(Option::unwrap_or_default);
        if sum.unsigned_abs().max(first.total() + second.total()) > MAX_TOTAL {
            return Err(codes::sum_beyond_limit(self.line, MAX_TOTAL));
        }
        self.on_hand = sum;
        if let Some(lot) = lot_line(line, other) {
            self.extras.get_or_insert_default().lot_lines.push(lot);
        }
        if other.off_sale.is_some() {
            self.extras.get_or_insert_default().off_sale = Some(OffSale {
                promised: first.promised + second.promised,
                unfit: first.unfit + second.unfit,
                other: first.other + second.other,
            });
        }
        if settings != self.settings() {
            self.extras.get_or_insert_default().settings = settings;
        }
        Ok(())
    }
}

fn either(first: StatedSettings, second: StatedSettings) -> StatedSettings {
    StatedSettings {
        safety_stock: first.safety_stock.or(second.safety_stock),
        backorder_limit: first.backorder_limit.or(second.backorder_limit),
        low_stock_at: first.low_stock_at.or(second.low_stock_at),
        retired: first.retired.or(second.retired),
    }
}
