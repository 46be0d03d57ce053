//! The routes that the service forwards to the cluster: every route of orders and holds, and some reads.

use holdfast_api::routes::{AvailabilityRoute, HoldRoute, OrderRoute};
use holdfast_api::writes::{self, Body, PathIds, Visitor, Write};
use holdfast_http::Routes;
use holdfast_sdk::model::{HoldId, OrderId};

use super::catalog;
use super::defaults::{self, Defaults};
use super::endpoints::{query, read, write};
use crate::app::App;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    let mut relayed = Relayed(reads())
        .with_defaults(&writes::RESERVE, defaults::row_hold)
        .with_defaults(&writes::CREATE_HOLD, defaults::hold)
        .with_defaults(&writes::PLACE_ORDER, defaults::order)
        .with_defaults(&writes::REPLACE_ORDER_LINES, defaults::order_lines)
        .with_defaults(&writes::PAY_ORDER, defaults::payment)
        .with_defaults(&writes::COMMIT_ORDER, defaults::commit)
        .with_defaults(&writes::REROUTE_ORDER, defaults::reroute);
    writes::row_holds(&mut relayed);
    writes::holds(&mut relayed);
    writes::orders(&mut relayed);
    relayed.0
}

fn reads() -> Routes<App> {
    let orders = Routes::of(|route| match route {
        OrderRoute::List => read::<()>(route),
        OrderRoute::Get => read::<OrderId>(route),
    });
    let holds = Routes::of(|route| match route {
        HoldRoute::List => read::<()>(route),
        HoldRoute::Get => read::<HoldId>(route),
    });
    orders.merge(holds).merge(Routes::of(|route: AvailabilityRoute| query(route))).merge(catalog::routes())
}

struct Relayed(Routes<App>);

impl Relayed {
    fn with_defaults<I: PathIds, B: Body, R>(
        self,
        route: &'static Write<I, B, R>,
        defaults: Defaults<B>,
    ) -> Self {
        Self(self.0.with(route.access(), write(route, defaults)))
    }
}

impl Visitor for Relayed {
    fn visit<I: PathIds, B: Body, R>(&mut self, route: &'static Write<I, B, R>) {
        self.0.add_write(&route.route, write(route, defaults::none));
    }
}
