//! Every write route, each as one [`Write`] constant that is named after its OpenAPI operation. The resources' `writes.rs` files
//! declare them.

pub use crate::catalog::writes::*;
pub use crate::cluster::writes::*;
pub use crate::holds::writes::*;
pub use crate::ledger::writes::*;
pub use crate::lots::writes::*;
pub use crate::orders::writes::*;
pub use crate::periods::writes::*;
pub use crate::registry::writes::*;
pub use crate::stock::writes::*;
pub use crate::stocktakes::writes::*;
pub use crate::stores::writes::*;
pub use crate::transfers::writes::*;
pub use crate::wire::path_ids::PathIds;
pub use crate::wire::write::{Body, BodyRule, Visitor, Write, WriteRoute};

/// Visits every write route of a node. This is also the order of the batch operations in the OpenAPI document.
pub fn all(visitor: &mut impl Visitor) {
    row_holds(visitor);
    holds(visitor);
    blocks(visitor);
    rows(visitor);
    groups(visitor);
    orders(visitor);
    transfers(visitor);
    movements(visitor);
    registry(visitor);
    catalog(visitor);
    heartbeats(visitor);
    stores(visitor);
    stocktakes(visitor);
    periods(visitor);
    lots(visitor);
    retention(visitor);
    keys(visitor);
}

impl Visitor for Vec<WriteRoute> {
    fn visit<I, B, R>(&mut self, write: &'static Write<I, B, R>) {
        self.push(write.route);
    }
}

/// Lists every write route of a node, without its types.
pub(crate) fn routes() -> Vec<WriteRoute> {
    let mut routes = Vec::new();
    all(&mut routes);
    routes
}

#[cfg(test)]
mod tests {
    use std::fs;

    #[test]
    fn every_declared_route_is_visited() {
        let folders = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/src")).unwrap();
        let files =
            folders.filter_map(|folder| fs::read_to_string(folder.unwrap().path().join("writes.rs")).ok());
        let declared: usize = files.map(|source| source.matches(": Write<").count()).sum();
        assert_eq!(super::routes().len(), declared);
    }

    #[test]
    fn the_labels_of_stored_idempotency_keys_do_not_change() {
        let routes = super::routes();
        for line in include_str!("tests/released_labels.txt").lines() {
            let is_declared = |it: &super::WriteRoute| {
                line == format!("{} {} {}", it.access.method, it.access.path, it.label)
            };
            assert!(routes.iter().any(is_declared), "{line}");
        }
    }
}
