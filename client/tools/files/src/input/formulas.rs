//! Finds the formulas of a sheet that have no calculated value. Libraries that write workbooks do not calculate: they store no
//! result, or store 0 and mark the workbook for recalculation.

use std::collections::VecDeque;
use std::io::{Read, Seek};

use calamine::{DataRef, Xlsx};

use super::record::UNCALCULATED;
use super::workbook_limits::corrupt;

/// The most formulas without a value that a sheet may have, which bounds the memory for their positions at 64 MiB.
const MAX_UNCALCULATED: usize = 1 << 23;

/// The state of a workbook's formulas, from its XML.
#[derive(Clone, Copy, Default)]
pub struct Formulas {
    is_present: bool,
    /// Whether the workbook asks to be recalculated when it is opened. A spreadsheet program clears this when it saves.
    awaits_calculation: bool,
}

impl Formulas {
    /// The number of bytes by which consecutive calls of `observe` must overlap, so that no marker is cut in two.
    pub const OVERLAP_BYTES: usize = 32;

    /// Takes note of a piece of the archive's part `name`.
    pub fn observe(&mut self, name: &str, xml: &[u8]) {
        if name.ends_with("workbook.xml") {
            let text = String::from_utf8_lossy(xml).replace('\'', "\"");
            self.awaits_calculation |= ["fullCalcOnLoad=\"1\"", "fullCalcOnLoad=\"true\""]
                .iter()
                .any(|marker| text.contains(marker));
        } else if !self.is_present {
            self.is_present = xml.windows(3).any(|end| matches!(end, b"/f>" | b":f>"));
        }
    }

    /// Returns the row and column of each formula without a value, in the order of the file. This takes a pass of its own,
    /// because calamine reports either a cell's formula or its style.
    pub fn uncalculated(
        self,
        workbook: &mut Xlsx<impl Read + Seek>,
        sheet: &str,
    ) -> Result<VecDeque<(u32, u32)>, String> {
        let mut positions = VecDeque::new();
        if !self.is_present {
            return Ok(positions);
        }
        let mut cells = workbook.worksheet_cells_reader(sheet).map_err(corrupt)?;
        while let Some(cell) = cells.next_cell_with_formula_metadata().map_err(corrupt)? {
            if cell.formula.is_some() && self.is_placeholder(&cell.value) {
                if positions.len() == MAX_UNCALCULATED {
                    return Err(format!("each of more than {MAX_UNCALCULATED} cells {UNCALCULATED}"));
                }
                positions.push_back(cell.pos);
            }
        }
        Ok(positions)
    }

    fn is_placeholder(self, value: &DataRef<'_>) -> bool {
        match value {
            DataRef::Empty => true,
            DataRef::Int(number) => self.awaits_calculation && *number == 0,
            DataRef::Float(number) => self.awaits_calculation && *number == 0.0,
            DataRef::String(text) => self.awaits_calculation && matches!(text.as_str(), "" | "0"),
            _ => false,
        }
    }
}
