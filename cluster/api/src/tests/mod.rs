//! Tests that span the resources.

mod fuzz;
mod supersets;

use std::time::Duration;

use crate::header;

#[test]
fn the_timeout_header_is_rounded_up_and_never_zero() {
    let left = [0, 1, 999_999, 1_000_000, 1_000_001, 2_000_000_000].map(Duration::from_nanos);
    assert_eq!(left.map(header::timeout_ms), [1, 1, 1, 1, 2, 2000]);
    assert_eq!(header::timeout_ms(Duration::MAX), u64::MAX);
}
