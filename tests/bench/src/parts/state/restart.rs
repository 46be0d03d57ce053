//! Whether the time of a restart grows faster than the number of rows.

use futures_util::FutureExt;

use super::single_node::SingleNode;
use crate::failure::Result;
use crate::parts::{Figures, Goal, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, alternate};

/// The rows of the larger and of the smaller node, in millions, and the names of their series.
const SIZES: [(u64, &str); 2] =
    [(30, "per million of 30 million rows"), (3, "per million of 3 million rows")];
const QUICK_SIZES: [(u64, &str); 2] =
    [(2, "per million of 2 million rows"), (1, "per million of 1 million rows")];
const MILLION: u64 = 1_000_000;

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let sizes = if config.is_quick { QUICK_SIZES } else { SIZES };
    let mut nodes = Vec::new();
    for (number, (millions, _)) in (1..).zip(sizes) {
        let node = SingleNode::new(config, number, &config.node, millions * MILLION)?;
        node.fill().await?;
        nodes.push(node);
    }
    let cases = [0, 1].map(|index| {
        let (millions, name) = sizes[index];
        Case::millis(name, move |nodes: &mut Vec<SingleNode<'_>>| {
            async move { Ok(Sample::of(nodes[index].restart_millis().await? / millions as f64)) }
                .boxed_local()
        })
    });
    let series = alternate(config.rounds, &mut nodes, &cases).await?;
    let mut figures =
        Figures::new(Part::Restart, series, vec!["every restart had all of its rows".to_owned()]);
    figures.compare(sizes[0].1, sizes[1].1, Some(Goal::AtMost(1.2)));
    Ok(figures)
}
