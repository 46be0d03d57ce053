//! Single reservations on up to 1,024 connections, compared with local reads and with etcd, which runs in plaintext.

use crate::failure::Result;
use crate::parts::peers::{Peers, ROWS, etcd_case, holdfast_case, local_case};
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::alternate;

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut peers = Peers::start(config).await?;
    let cases = [
        holdfast_case("Holdfast, 64", ROWS, 64),
        etcd_case("etcd put, 64", "put", 64),
        etcd_case("etcd swap, 64", "swap", 64),
        local_case("Holdfast local read, 64", 64),
        holdfast_case("Holdfast, 256", ROWS, 256),
        holdfast_case("Holdfast, 1024", ROWS, 1024),
        local_case("Holdfast local read, 256", 256),
        local_case("Holdfast local read, 1024", 1024),
        etcd_case("etcd put, 256", "put", 256),
        etcd_case("etcd swap, 256", "swap", 256),
    ];
    let series = alternate(config.rounds, &mut peers, &cases).await?;
    let mut figures = Figures::new(Part::Connections, series, peers.check().await?);
    figures.compare("Holdfast, 64", "etcd put, 64", Some(Goal::AtLeast(7.0)));
    figures.compare("Holdfast, 64", "etcd swap, 64", None);
    figures.compare("Holdfast, 64", "Holdfast local read, 64", Some(Goal::AtLeast(0.5)));
    figures.compare("Holdfast, 256", "Holdfast, 64", Some(Goal::AtLeast(1.2)));
    figures.compare("Holdfast, 1024", "Holdfast, 64", Some(Goal::AtLeast(1.0)));
    figures.compare("Holdfast local read, 256", "Holdfast local read, 64", None);
    figures.compare("Holdfast local read, 1024", "Holdfast local read, 64", None);
    figures.compare("Holdfast, 256", "etcd put, 256", None);
    figures.compare("Holdfast, 256", "etcd swap, 256", None);
    Ok(figures)
}
