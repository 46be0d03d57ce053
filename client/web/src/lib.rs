//! Embeds the pages' files. The node serves the store view from here, and `holdfast-office` the back office.
//!
//! This crate depends on no other, and building it needs no Node.js.

mod asset;

pub use asset::Asset;

/// The look that every page takes from the operator's dashboard. These are the only files that are embedded from outside this crate.
pub static BASE: &[Asset] =
    assets!("../../../node/src/dashboard": "dom.js", "icon.svg", "panels.css", "style.css", "theme.js");

/// The components, transport and messages that all pages use.
pub static SHARED: &[Asset] = include!(concat!(env!("OUT_DIR"), "/shared.rs"));

/// The store view.
pub static STORE: &[Asset] = include!(concat!(env!("OUT_DIR"), "/store.rs"));

/// The store view's barcode decoder.
pub static VENDOR: &[Asset] = include!(concat!(env!("OUT_DIR"), "/vendor.rs"));

/// The back office's scripts and style sheet.
pub static OFFICE: &[Asset] = include!(concat!(env!("OUT_DIR"), "/office.rs"));

/// The back office's page.
pub const OFFICE_PAGE: &str = include_str!("../office/index.html");
