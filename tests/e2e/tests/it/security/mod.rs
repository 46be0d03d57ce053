//! Authentication, authorization, TLS and CORS.

pub mod audit_log;
pub mod authorization;
pub mod cors;
pub mod identity_providers;
pub mod keycloak;
pub mod limited_roles;
pub mod office_sign_in;
pub mod rotation;
pub mod service_keys;
pub mod store_keys;
pub mod tls;
