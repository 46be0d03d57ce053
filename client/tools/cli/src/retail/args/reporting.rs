//! The options that say who reports a movement of goods, and what its quantity counts.

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use holdfast_sdk::model::{QtyCounts, Reporter};
use serde::de::DeserializeOwned;

/// The `--reporter` option.
#[derive(Debug, Clone, Copy, Args)]
pub struct ReportedBy {
    /// Who reports the goods. Those of an order or a delivery are booked once, even if several reporters tell of them
    #[arg(long, ignore_case = true, value_parser = one_of::<Reporter>(&["till", "staff", "system"]))]
    pub reporter: Option<Reporter>,
}

/// The `--qty-counts` option.
#[derive(Debug, Clone, Copy, Args)]
pub struct QtyMeaning {
    /// For an item that is named by a barcode: whether the quantity counts scanned labels, or the item's units, such as grams
    #[arg(long, value_name = "WHAT", ignore_case = true, value_parser = one_of::<QtyCounts>(&["labels", "units"]))]
    pub qty_counts: Option<QtyCounts>,
}

/// Parses the lower-case spellings of an enum's JSON names.
fn one_of<T: DeserializeOwned + Clone + Send + Sync + 'static>(
    names: &'static [&'static str],
) -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(names)
        .try_map(|name| serde_json::from_value::<T>(name.to_ascii_uppercase().into()))
}
