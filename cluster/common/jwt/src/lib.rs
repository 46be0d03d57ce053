//! JSON Web Keys, and the verification of JWT signatures with them.
//!
//! The node uses this crate for access tokens, and the back office for ID tokens. Each validates the claims by its own rules.

pub mod jwk;
pub mod jwks;
pub mod signature;

pub use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey};

#[cfg(test)]
mod tests;
