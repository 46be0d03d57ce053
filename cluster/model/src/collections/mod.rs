//! Generic containers from which `inventory` builds its tables. They know nothing about the domain.
//!
//! They keep memory per record small and avoid long pauses, because `apply` blocks every request while it runs.

pub mod btree;
pub mod index;
pub mod interner;
pub mod packed;
pub mod paged;
pub mod slab;
pub mod slot;
pub mod slot_set;
pub mod sorted;
pub mod sum_tree;
pub mod u56;
