//! The order service.

mod payments;
