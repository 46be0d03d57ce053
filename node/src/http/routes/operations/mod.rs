//! The routes with which operators run the cluster.

mod archive;
mod audit;
mod backup;
mod cluster;
mod diagnosis;
mod health;
mod member_address;
mod metrics;
mod model_version;
mod nodes;
mod services;
mod settings;

use holdfast_http::Routes;

use crate::http::App;

pub fn routes() -> Routes<App> {
    settings::routes()
        .merge(cluster::routes())
        .merge(archive::routes())
        .merge(model_version::routes())
        .merge(nodes::routes())
        .merge(diagnosis::routes())
        .merge(services::routes())
        .merge(health::routes())
}
