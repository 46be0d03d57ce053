//! Code shared by all resources: what declares their bodies and routes, and the conversion of common fields.

pub mod idempotency;
pub mod lines;
pub mod macros;
pub mod operation;
pub mod parameters;
pub mod path_ids;
pub mod path_segment;
pub mod reported;
pub mod route;
pub mod time;
pub mod write;

/// Whether a field may be left out of its body.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
