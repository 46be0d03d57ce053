//! Cluster status and administration.

mod archive;
mod audit;
mod enrolments;
mod health;
mod health_checks;
mod keys;
mod overview;
mod requests;
mod responses;
mod retention;
pub(crate) mod routes;
mod topology;

pub use archive::*;
pub use audit::*;
pub use enrolments::*;
pub use health::*;
pub use health_checks::*;
pub use keys::*;
pub use overview::*;
pub use requests::*;
pub use responses::*;
pub use retention::*;
pub use topology::*;
