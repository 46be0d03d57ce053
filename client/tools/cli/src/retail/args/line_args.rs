//! Parses the lines of holds, blocks and orders on the command line.

use holdfast_engines::output::row_name::{self, GROUP_PREFIX, RowId};
use holdfast_sdk::api::{LineBody, PickLine, SourcedLineBody};
use holdfast_sdk::model::Quantity;

use crate::retail::stock::sku::quantity;

/// Parses a `STORE/ITEM=QTY` argument. The quantity follows the last equals sign.
pub fn line(text: &str) -> Result<LineBody, String> {
    let ((store_id, item_id), qty) = row_and_quantity(text)?;
    Ok(LineBody { store_id, item_id, qty: quantity(qty)? })
}

/// Like [`line()`], but the quantity may be 0.
pub fn pick_line(text: &str) -> Result<PickLine, String> {
    let ((store, item), qty) = row_and_quantity(text)?;
    let qty = if qty.parse() == Ok(0_u64) { 0 } else { quantity(qty).map(Quantity::get)? };
    Ok(PickLine::new(store, item, qty))
}

fn row_and_quantity(text: &str) -> Result<(RowId, &str), String> {
    if text.starts_with(GROUP_PREFIX) {
        return Err(format!(
            "this command needs a store, not a group: expected STORE/ITEM=QTY, got {text:?}"
        ));
    }
    let expected = || format!("expected STORE/ITEM=QTY, got {text:?}");
    let (row, qty) = text.rsplit_once('=').ok_or_else(expected)?;
    Ok((row_name::parse(row)?, qty))
}

/// Parses a `STORE/ITEM=QTY` or `//GROUP/ITEM=QTY` argument.
pub fn sourced_line(text: &str) -> Result<SourcedLineBody, String> {
    if !text.starts_with(GROUP_PREFIX) {
        return line(text).map(SourcedLineBody::from);
    }
    let expected = || format!("expected //GROUP/ITEM=QTY, got {text:?}");
    let (name, qty) = text.rsplit_once('=').ok_or_else(expected)?;
    let (group, item) = row_name::parse_group_item(name)?;
    Ok(SourcedLineBody::of_group(group, item, quantity(qty)?))
}

/// Converts optional line arguments to the API's form, in which absent lines mean all of them.
pub fn unless_empty<T>(lines: Vec<T>) -> Option<Vec<T>> {
    (!lines.is_empty()).then_some(lines)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_store_item_and_quantity() {
        let read = line("S1/A=B=3").unwrap();
        assert_eq!((read.store_id.as_str(), read.item_id.as_str(), read.qty.get()), ("S1", "A=B", 3));
        for bad in ["", "S1", "S1/A", "S1/A=", "S1/A=0", "S1/A=-1", "/A=1", "S1/=1", "S1/A\tB=1"] {
            assert!(line(bad).is_err() && sourced_line(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn only_two_leading_slashes_name_a_group() {
        let read = sourced_line("//EU%2Fnorth/TEE/RED=2").unwrap();
        assert_eq!((read.group_id.unwrap().as_str(), read.item_id.as_str()), ("EU/north", "TEE/RED"));
        assert_eq!((read.store_id, read.qty.get()), (None, 2));
        for (text, store) in [("@north/A=1", "@north"), ("/%2Fnorth/A=1", "/north")] {
            let read = sourced_line(text).unwrap();
            assert_eq!((read.store_id.unwrap().as_str(), read.group_id), (store, None));
        }
        for bad in ["//", "//north=1", "//north/A", "///A=1", "//north/=1", "//%FF/A=1", "//north/A=0"] {
            assert!(sourced_line(bad).is_err(), "{bad}");
        }
        assert!(line("//north/A=1").unwrap_err().contains("not a group"));
    }
}
