//! A thin layer over `prometheus-client`, for the replica, the node and the services. The crate defines no application metrics
//! of its own.
//!
//! A metric on the hot path is held by its owner. Nothing is looked up by name there: names and labels are
//! attached when the metrics are scraped.

mod histogram;
mod process;
mod text;

pub use histogram::{Histogram, SIZES};
pub use process::{process, resident_bytes};
pub use prometheus_client::encoding::prometheus_text::CONTENT_TYPE;
pub use text::{Family, Sample, Text};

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
