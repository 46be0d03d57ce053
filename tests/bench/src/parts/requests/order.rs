//! Reservations through the order service, compared with reservations sent directly to the leader.

use futures_util::FutureExt;

use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::peers::{ROWS, reserve};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, alternate, with_cpu};

const CONNECTIONS: u64 = 64;

pub async fn measure(config: &RunConfig, holdfast: &mut Holdfast) -> Result<Figures> {
    let order = holdfast.start_order().await?;
    let cases = [
        Case::rate("order service", |holdfast: &mut Holdfast| {
            let order = order.clone();
            async move {
                let load = holdfast.wrk(&order, "reserve", ROWS, CONNECTIONS);
                let (result, sample) = with_cpu(holdfast.processes(), load).await?;
                holdfast.count(&result, CONNECTIONS);
                Ok(sample)
            }
            .boxed_local()
        }),
        Case::rate("leader", |holdfast: &mut Holdfast| reserve(holdfast, ROWS, CONNECTIONS).boxed_local()),
    ];
    let series = alternate(config.rounds, holdfast, &cases).await;
    holdfast.stop_order();
    let mut figures = Figures::new(Part::Order, series?, vec![holdfast.check_without_audit().await?]);
    figures.compare("order service", "leader", Some(Goal::AtLeast(0.75)));
    Ok(figures)
}
