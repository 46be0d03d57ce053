//! Integration tests of the model. The golden scripts and the planted bug have test targets of their own.

mod archive;
mod chain;
mod chain_driver;
mod floor;
mod fulfillment_limits;
mod invariants;
mod late_counts;
mod leader;
mod limits;
mod mixed;
mod naive;
mod properties;
mod sequence;
mod shelves;
