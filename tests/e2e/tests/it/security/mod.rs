//! Authentication, authorization, TLS and CORS.

pub mod audit_log;
pub mod authorization;
pub mod cors;
pub mod costs;
pub mod file_modes;
pub mod identity_providers;
pub mod keycloak;
pub mod limited_roles;
pub mod long_input;
pub mod office_sign_in;
pub mod other_sites;
pub mod rate_limits;
mod reserved_store;
pub mod rotation;
pub mod service_keys;
pub mod shared_orders;
pub mod store_keys;
pub mod tls;
