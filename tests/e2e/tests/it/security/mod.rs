//! Authentication, authorization, TLS and CORS.

pub mod authorization;
pub mod cors;
pub mod identity_providers;
pub mod keycloak;
pub mod limited_roles;
pub mod store_keys;
pub mod tls;
