//! Shared code of the order and sync services as clients of a cluster: authenticating callers through it, converting its
//! errors, sending webhooks, and their common settings. Code that the node uses too is in
//! `holdfast-http` and `holdfast-process`.

mod callers;
mod errors;
mod id_token;
pub mod settings;
mod tls;
pub mod webhook;

pub use callers::{Callers, require_access};
pub use errors::{of_cluster, successful_body};
pub use id_token::{id_token, is_basic_id};
pub use tls::certificates;
