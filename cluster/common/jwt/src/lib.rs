//! JSON Web Keys, the verification of JWT signatures with them, and the proxy for reaching their issuer.
//!
//! The node uses this crate for access tokens, and validates their claims itself. The back office uses only the proxy.

pub mod jwk;
pub mod jwks;
pub mod proxy;
pub mod signature;

pub use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey};

#[cfg(test)]
mod tests;
