//! The CPU time of refusing an order from a sold-out group, which must not grow with the group. The orders come in binary batches,
//! so that the cost of HTTP does not hide that of sourcing.

use std::time::{Duration, Instant};

use futures_util::FutureExt;
use holdfast_sdk::api::BatchRequest;
use holdfast_sdk::model::Refusal;
use serde_json::{Value, json};

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::chain::data::{new_order_id, store_ids};
use crate::parts::chain::site::apply;
use crate::parts::{Figures, Goal, Part};
use crate::process::cpu_micros;
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, alternate};

pub const LARGE: &str = "800 stores";
pub const SMALL: &str = "10 stores";
const GROUPS: [(&str, usize); 2] = [(LARGE, 800), (SMALL, 10)];
const BATCH_ORDERS: usize = 500;

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut holdfast = Holdfast::start(config, 0, 1).await?;
    let client = holdfast.client()?;
    for (_, stores) in GROUPS {
        let (name, ids) = (name_of(stores), store_ids(0..stores));
        let rows =
            ids.iter().map(|id| json!({"op": "createSku", "storeId": id, "itemId": name, "available": 1}));
        apply(&client, rows.chain([json!({"op": "setGroup", "groupId": name, "storeIds": ids})])).await?;
        let lasting_order = |_| {
            let mut order = order(stores);
            order["expires"] = json!(false);
            order
        };
        apply(&client, (0..stores).map(lasting_order)).await?;
    }
    let cases = GROUPS.map(|(name, stores)| {
        Case::micros(name, move |holdfast: &mut Holdfast| refuse(holdfast, stores).boxed_local())
    });
    let series = alternate(config.rounds, &mut holdfast, &cases).await?;
    let checks = vec!["every order was refused for lack of stock".to_owned(), holdfast.check().await?];
    let mut figures = Figures::new(Part::Refusal, series, checks);
    figures.compare(LARGE, SMALL, Some(Goal::AtMost(2.0)));
    Ok(figures)
}

/// The id of a group, and of its item.
fn name_of(stores: usize) -> String {
    format!("in-{stores}-stores")
}

fn order(stores: usize) -> Value {
    let name = name_of(stores);
    json!({"op": "placeOrder", "orderId": new_order_id(), "lines": [{"groupId": name, "itemId": name, "qty": 1}]})
}

/// Returns the CPU time of a refusal, on all nodes together. A refused order leaves no trace, so one batch can be repeated.
async fn refuse(holdfast: &Holdfast, stores: usize) -> Result<Sample> {
    let orders = Vec::from_iter((0..BATCH_ORDERS).map(|_| order(stores)));
    let batch: BatchRequest = serde_json::from_value(json!({"commands": orders})).during("a batch")?;
    let (client, nodes) = (holdfast.load_client()?, holdfast.processes());
    let used = || nodes.iter().map(|&(_, pid)| cpu_micros(pid)).sum::<u64>();
    let (before, end) = (used(), Instant::now() + Duration::from_secs(holdfast.seconds));
    let mut refused = 0;
    while Instant::now() < end {
        for reply in client.batch_as_is(&batch.commands).await.during("a batch")? {
            match reply.result {
                Err(Refusal::Unsourced { .. }) if !reply.replayed => refused += 1,
                other => return fail(format!("an order from a sold-out group returned {other:?}")),
            }
        }
    }
    holdfast.until_converged().await?;
    Ok(Sample::of((used() - before) as f64 / f64::from(refused)))
}
