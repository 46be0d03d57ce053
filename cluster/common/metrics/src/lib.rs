//! Metric primitives and the Prometheus text format, for the replica, the node and the services. The crate defines no
//! application metrics of its own.
//!
//! A metric on the hot path is an atomic held by its owner. Nothing is looked up by name there: names and labels are
//! attached when the metrics are scraped.

mod histogram;
mod process;
mod text;

pub use histogram::{Histogram, SIZES, TIMES};
pub use process::{process, resident_bytes};
pub use text::{CONTENT_TYPE, Family, Text};

use std::sync::atomic::{AtomicU64, Ordering};

/// Increments a counter by one.
pub fn one(counter: &AtomicU64) {
    add(counter, 1);
}

/// Increments a counter by `more`.
pub fn add(counter: &AtomicU64, more: u64) {
    counter.fetch_add(more, Ordering::Relaxed);
}

/// Defines a `Counters` struct of atomic counters. Each item gives a field and its metric name, and its doc comment becomes the
/// metric's help text.
#[macro_export]
macro_rules! counters {
    ($($(#[doc = $doc:literal])+ $name:ident = $text:literal;)*) => {
        /// The counters of this process, which start at zero.
        #[derive(Debug, Default)]
        pub struct Counters {
            $($(#[doc = $doc])+ pub $name: std::sync::atomic::AtomicU64,)*
        }

        impl Counters {
            fn write(&self, out: &mut $crate::Text) {
                $(out.counter(
                    $text,
                    concat!($($doc),+),
                    self.$name.load(std::sync::atomic::Ordering::Relaxed),
                );)*
            }
        }
    };
}
