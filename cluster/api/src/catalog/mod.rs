//! The catalog: names, barcodes, kits, costs, stop-sales and launches.

mod bodies;
mod launch;
mod merge;
pub(crate) mod routes;
mod stop_sale;
mod value;

pub use bodies::*;
pub use launch::*;
pub use merge::{ItemMerge, MergePreview, MergePreviewStore};
pub use stop_sale::*;
pub use value::*;
