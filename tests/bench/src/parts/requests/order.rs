//! Reservations through the order service, compared with reservations sent directly to the leader.

use futures_util::FutureExt;

use super::{reserve, reserve_at};
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::{Figures, Goal, Part, ROWS};
use crate::room::RunConfig;
use crate::rounds::{Case, alternate};

pub const SERVICE: &str = "order service";
pub const LEADER: &str = "leader";

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
    let order = holdfast.start_order().await?;
    let cases = [
        Case::rate(SERVICE, |holdfast: &mut Holdfast| {
            reserve_at(holdfast, order.clone(), ROWS).boxed_local()
        }),
        Case::rate(LEADER, |holdfast: &mut Holdfast| reserve(holdfast, ROWS).boxed_local()),
    ];
    let series = alternate(config.rounds, &mut holdfast, &cases).await?;
    let mut figures = Figures::new(Part::Order, series, vec![holdfast.check().await?]);
    figures.compare(SERVICE, LEADER, Some(Goal::AtLeast(0.75)));
    Ok(figures)
}
