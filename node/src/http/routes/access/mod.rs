//! The routes that issue, rotate and revoke credentials.

mod enrolments;
mod keys;
mod rotation;
mod tickets;

use holdfast_http::Routes;

use crate::http::App;

pub fn routes() -> Routes<App> {
    keys::routes().merge(rotation::routes()).merge(enrolments::routes()).merge(tickets::routes())
}
