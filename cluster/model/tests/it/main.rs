//! Integration tests of the model. The golden scripts have a test target of their own, and the long searches are in `tests/oracles`.

mod archive;
mod audit;
mod fulfillment_limits;
mod large_groups;
mod late_counts;
mod layers;
mod limits;
mod lists;
mod look_alike_stores;
mod properties;
mod short_searches;
mod stocktakes;
mod store_limits;
