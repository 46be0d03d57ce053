//! The catalog: names, barcodes and kits.

mod bodies;
mod merge;
pub(crate) mod routes;

pub use bodies::*;
pub use merge::{ItemMerge, MergePreview, MergePreviewStore};
