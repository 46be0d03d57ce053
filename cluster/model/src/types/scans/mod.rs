//! Finds the item and the quantity in what a scanner or a till has sent. The state machine and the store agent both use this, and
//! `tests/data/barcodes.json` holds them and the store page to the same results.
//!
//! These rules decide what a store event moves, so changing one needs a new model version.

pub(crate) mod gs1;
pub mod identify;
mod retail;
pub mod scale_label;

use crate::Unit;

/// What a label states besides its item.
#[derive(Default)]
struct Contents {
    /// A weight, volume or length, as a whole quantity of its unit.
    measure: Option<(u64, Unit)>,
    /// The pieces in a pack whose contents vary.
    pieces: Option<u64>,
    /// How many of the packs that the item's code stands for.
    packs: Option<u64>,
    has_price: bool,
}

/// One way to read a scan.
struct Reading {
    /// The codes or ids under which its item may be known, with the likeliest first.
    names: Vec<String>,
    contents: Contents,
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
