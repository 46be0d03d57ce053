//! Finds the columns of a till's export for the store agent, where a source's settings do not name them.

use super::past_sales::item_candidates;
use super::sale_times::TimeColumns;
use crate::columns::header::Header;
use crate::columns::words::{
    BARCODE, BARCODE_ES_PT, DATE_OR_TIME, PIECES_ES_PT, QUANTITY, QUANTITY_ES_PT, SKU, SKU_ES_PT, SOLD,
    SOLD_ES_PT, TIMESTAMP,
};

/// A value on a line of a receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TillField {
    /// The item's ID.
    Item,
    /// The barcode.
    Code,
    /// The quantity sold.
    Quantity,
    /// The time of the sale.
    Time,
}

impl TillField {
    /// Returns the columns that make up the value in a sales log for a plan, or none if that is ambiguous. It is for a header in which
    /// [`Self::columns`] finds nothing, because a source that works must keep its columns.
    pub fn columns_of_sales_log(self, header: &[String]) -> Vec<usize> {
        let is_ambiguous = [Self::Item, Self::Code].iter().any(|field| field.columns(header).len() > 1);
        let header = Header::new(header, &[]);
        let found = match self {
            Self::Time => {
                return TimeColumns::find(&header)
                    .into_iter()
                    .flat_map(|it| [it.date, it.time])
                    .flatten()
                    .collect();
            }
            Self::Item if !is_ambiguous => item_candidates(&header),
            Self::Item | Self::Code => Vec::new(),
            Self::Quantity => header.candidates(&super::QUANTITY),
        };
        if found.len() == 1 { found } else { Vec::new() }
    }

    /// Returns the positions of the columns that fit best. More than one means that the header is ambiguous.
    pub fn columns(self, header: &[String]) -> Vec<usize> {
        Header::new(header, &[]).best(match self {
            Self::Item => &[&[SKU], &[SKU_ES_PT]],
            Self::Code => &[&[BARCODE], &[BARCODE_ES_PT]],
            Self::Quantity => &[&[QUANTITY, SOLD], &[QUANTITY_ES_PT, SOLD_ES_PT], &["units", PIECES_ES_PT]],
            Self::Time => &[&[TIMESTAMP], &[DATE_OR_TIME]],
        })
    }
}
