//! The catalog: names, barcodes, kits, costs, stop-sales and launches.

mod bodies;
mod launch;
mod merge;
mod patch;
pub(crate) mod routes;
mod stop_sale;
mod value;
pub(crate) mod writes;

pub use bodies::*;
pub use launch::*;
pub use merge::{ItemMerge, MergePreview, MergePreviewStore};
pub use patch::{AttributeChanges, CatalogPatch};
pub use stop_sale::*;
pub use value::*;
