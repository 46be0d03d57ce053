//! The catalog: names, barcodes, kits, costs and stop-sales.

mod bodies;
mod merge;
pub(crate) mod routes;
mod stop_sale;
mod value;

pub use bodies::*;
pub use merge::{ItemMerge, MergePreview, MergePreviewStore};
pub use stop_sale::*;
pub use value::*;
