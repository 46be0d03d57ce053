//! An accessibility check and a simulated camera for the browser tests.

mod axe;
mod barcode_video;

pub use axe::axe_findings;
pub use barcode_video::{camera_showing, ean13};
