//! Code shared by all resources: the macros that declare their bodies, routes and batch operations, and the conversion of common fields.

pub mod idempotency;
pub mod lines;
pub mod macros;
pub mod operation;
pub mod parameters;
pub mod path_segment;
pub mod reported;
pub mod route;
pub mod time;

/// Keeps a member that is 0 out of a body, which an older node would refuse.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
pub const fn is_zero(value: &u64) -> bool {
    *value == 0
}
