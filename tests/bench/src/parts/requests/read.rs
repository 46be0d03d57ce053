//! Single reservations against the same leader's reads. A local read costs HTTP alone, a linearizable one adds a round trip to a
//! quorum, and a reservation adds the log, its fsyncs and `apply` on every node.

use futures_util::FutureExt;

use super::{read, reserve};
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::parts::{Figures, Goal, Part, ROWS};
use crate::room::RunConfig;
use crate::rounds::{Case, alternate};

pub const RESERVATIONS: &str = "reservations";
pub const LINEARIZABLE: &str = "linearizable reads";
pub const LOCAL: &str = "local reads";

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, ROWS).await?;
    let cases = [
        Case::rate(RESERVATIONS, |holdfast: &mut Holdfast| reserve(holdfast, ROWS).boxed_local()),
        Case::rate(LINEARIZABLE, |holdfast: &mut Holdfast| read(holdfast, "linearizable").boxed_local()),
        Case::rate(LOCAL, |holdfast: &mut Holdfast| read(holdfast, "local").boxed_local()),
    ];
    let series = alternate(config.rounds, &mut holdfast, &cases).await?;
    let mut figures = Figures::new(Part::Read, series, vec![holdfast.check().await?]);
    figures.compare(RESERVATIONS, LINEARIZABLE, Some(Goal::AtLeast(0.65)));
    figures.compare(LINEARIZABLE, LOCAL, Some(Goal::AtLeast(0.7)));
    Ok(figures)
}
