//! An accessibility check and a simulated camera for the browser tests.

mod axe;
mod barcode_video;

pub use axe::{all_axe_findings, axe_findings};
pub use barcode_video::{camera_showing, ean13};
