//! Cluster status and administration.

mod archive;
mod audit;
mod enrolments;
mod health;
mod health_checks;
mod keys;
pub(crate) mod model_version;
mod overview;
mod requests;
mod responses;
mod retention;
pub(crate) mod rotation;
pub(crate) mod routes;
pub(crate) mod services;
mod topology;
pub(crate) mod writes;

pub use archive::*;
pub use audit::*;
pub use enrolments::*;
pub use health::*;
pub use health_checks::*;
pub use keys::*;
pub use model_version::{MemberVersion, RaisePlan, VersionChange};
pub use overview::*;
pub use requests::*;
pub use responses::*;
pub use retention::*;
pub use rotation::{KeyRotation, KeySecrets, ListedSecret, SecretExpiry};
pub use services::{ServiceList, ServiceProblem, ServiceReceipt, ServiceRecord, ServiceReport};
pub use topology::*;
