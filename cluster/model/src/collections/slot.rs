//! The position of a record in a collection. A table that has its own slot type cannot be indexed with another table's slot.

pub trait Slot: Copy + Ord + Default + From<u32> + Into<u32> {}

impl Slot for u32 {}
