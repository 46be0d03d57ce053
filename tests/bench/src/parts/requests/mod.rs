//! The benchmarks of request throughput and cost that need only Holdfast.

pub mod baseline;
pub mod batch;
pub mod books;
pub mod budget;
pub mod count_list;
pub mod lots;
pub mod order;
pub mod read;
pub mod refusal;
pub mod sdks;
pub mod threads;

use super::ROWS;
use crate::failure::Result;
use crate::holdfast::Holdfast;
use crate::rounds::{Sample, with_cpu};

const CONNECTIONS: u64 = 64;

/// Measures single reservations on the leader, spread over `rows` rows.
pub async fn reserve(holdfast: &mut Holdfast, rows: u64) -> Result<Sample> {
    reserve_at(holdfast, holdfast.address(holdfast.leader), rows).await
}

async fn reserve_at(holdfast: &mut Holdfast, address: String, rows: u64) -> Result<Sample> {
    let load = holdfast.wrk(&address, "reserve", rows, CONNECTIONS);
    let (result, sample) = with_cpu(holdfast.processes(), load).await?;
    holdfast.count(&result, CONNECTIONS);
    Ok(sample)
}

/// Measures single-row reads on the leader. `kind` is `linearizable` or `local`.
async fn read(holdfast: &Holdfast, kind: &str) -> Result<Sample> {
    let leader = holdfast.address(holdfast.leader);
    Ok(with_cpu(holdfast.processes(), holdfast.wrk(&leader, kind, ROWS, CONNECTIONS)).await?.1)
}
