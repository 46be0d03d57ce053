//! Finds and reads the columns of a row's settings: its safety stock, its backorder limit, its low-stock level and its retired flag.

use holdfast_model::ItemId;

use crate::columns::baseline::BASELINE;
use crate::columns::header::{Field, Header, Names};
use crate::columns::lists::filled;
use crate::columns::source::Source;
use crate::columns::words::{REORDER_LEVELS, SAFETY_STOCK_ES_PT};
use crate::columns::{StatedSettings, units};
use crate::message::{Message, codes, quoted};

const SAFETY_STOCK: Names =
    Names { field: Field::SafetyStock, exact: "safetyStock", tiers: &[&["safetystock"]] };
const TRANSLATED_SAFETY_STOCK: Names =
    Names { tiers: &[&["safetystock"], &[SAFETY_STOCK_ES_PT]], ..SAFETY_STOCK };
const BACKORDER_LIMIT: Names =
    Names { field: Field::BackorderLimit, exact: "backorderLimit", tiers: &[&["backorderlimit"]] };
const LOW_STOCK_AT: Names =
    Names { field: Field::LowStockAt, exact: "lowStockAt", tiers: &[&["lowstockat"]] };
const RETIRED: Names = Names { field: Field::Retired, exact: "retired", tiers: &[&["retired"]] };

/// The columns of the settings.
#[derive(Default)]
pub struct SettingColumns {
    safety_stock: Option<usize>,
    /// In Holdfast's own export, the columns of the planned safety stock and of its buffer.
    planned: Option<(usize, usize)>,
    backorder_limit: Option<usize>,
    pub low_stock_at: Option<usize>,
    /// Whether the level is another system's, beside its stock. Such a file is there for its stock, so a faulty level rejects no
    /// line, and the 0 that such systems write for "none" replaces no level.
    is_level_incidental: bool,
    retired: Option<usize>,
}

impl SettingColumns {
    /// Returns whether the header has any setting.
    pub fn are_offered(header: &Header) -> bool {
        Self::find(header, false).is_ok_and(|columns| !columns.fields().is_empty())
    }

    pub fn find(header: &Header, has_stock: bool) -> Result<Self, Message> {
        let is_incidental = has_stock && !header.has(BASELINE);
        let own_level = header.find(&LOW_STOCK_AT)?;
        let reorder_level = || {
            let found = REORDER_LEVELS.iter().find_map(|keys| header.unclaimed(&[keys]).first().copied());
            found.filter(|_| !header.is_chosen(Field::LowStockAt))
        };
        Ok(Self {
            // A safety stock takes units off sale, which a job that has always ignored the column must not start to do.
            safety_stock: header.find(if is_incidental {
                &SAFETY_STOCK
            } else {
                &TRANSLATED_SAFETY_STOCK
            })?,
            planned: header.position("plannedsafetystock").zip(header.position("plannedbuffer")),
            backorder_limit: header.find(&BACKORDER_LIMIT)?,
            low_stock_at: own_level.or_else(reorder_level),
            is_level_incidental: is_incidental && own_level.is_none(),
            retired: header.find(&RETIRED)?,
        })
    }

    /// Returns each column with its field.
    pub fn fields(&self) -> Vec<(Field, usize)> {
        let fields = [
            (Field::SafetyStock, self.safety_stock),
            (Field::BackorderLimit, self.backorder_limit),
            (Field::LowStockAt, self.low_stock_at),
            (Field::Retired, self.retired),
        ];
        fields.into_iter().filter_map(|(field, column)| Some((field, column?))).collect()
    }

    /// Reads the settings of `item` from the current record.
    pub fn read(&self, source: &mut Source, item: &ItemId) -> Result<StatedSettings, Message> {
        let level = |source: &mut Source, column| {
            filled(source, column).map(|column| units::unsigned(source, column, item)).transpose()
        };
        let low_stock_at = match (level(source, self.low_stock_at), self.low_stock_at) {
            (Err(_), Some(column)) if self.is_level_incidental => {
                let (line, text) = (source.record.line(), quoted(source.text(column)));
                source
                    .warnings
                    .once("faulty level", || codes::level_left_out(line, source.header.name(column), text));
                None
            }
            (level, _) => level?.filter(|level| *level > 0 || !self.is_level_incidental),
        };
        Ok(StatedSettings {
            safety_stock: level(source, self.safety_stock)?
                .map(|units| self.without_planned_buffer(source, units)),
            backorder_limit: level(source, self.backorder_limit)?,
            low_stock_at: low_stock_at.map(Some),
            retired: filled(source, self.retired).map(|column| source.flag(column)).transpose()?,
        })
    }

    /// A planned safety stock that comes back unedited must not become the row's minimum.
    fn without_planned_buffer(&self, source: &Source, safety_stock: u64) -> u64 {
        let number = |column: usize| source.text(column).parse::<u64>().ok();
        let unedited = self.planned.filter(|&(planned, _)| number(planned) == Some(safety_stock));
        safety_stock.saturating_sub(unedited.and_then(|(_, buffer)| number(buffer)).unwrap_or(0))
    }
}
