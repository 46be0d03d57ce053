//! Checks that the manual matches the product.

pub mod api_examples;
pub mod recipes;
pub mod reference;
pub mod runbook;
pub mod rust_sdk_guide;
