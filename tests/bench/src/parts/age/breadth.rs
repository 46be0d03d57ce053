//! One store's plan and report, and the memory of the chain's plan, in a chain and in one of ten times the stores.

use chrono::{DateTime, TimeDelta, Utc};

use super::shop::{Shop, Trade};
use super::{mebibytes, record, timed};
use crate::failure::{During, Result, fail};
use crate::http::{Http, within};
use crate::parts::chain::data::store_id;
use crate::parts::state::single_node::SingleNode;
use crate::parts::{Figures, Goal};
use crate::room::RunConfig;

const STORES: [usize; 2] = [5, 50];
const TRADE: Trade = Trade { sales: 1000, orders: 25, counts: 10, hours: 10 };
const DAYS: i64 = 14;
/// The node may take this long to sum up two weeks of sales that arrive at once.
const SUMMARY_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(600);

const PLAN: &str = "one store's plan";
const REPORT: &str = "one store's report";
const MEMORY: &str = "memory of the chain's plan";

pub async fn measure(config: &RunConfig, figures: &mut Figures) -> Result<()> {
    let (items, days) = if config.is_quick { (1000, 2) } else { (5000, DAYS) };
    let (store, now) = (store_id(0), DateTime::<Utc>::from(std::time::SystemTime::now()));
    for stores in STORES {
        let mut shop = Shop::new(SingleNode::new(config, 3, &config.node, 0)?, items);
        let mut process = shop.node.start().await?;
        let all = shop.add_stores(stores);
        shop.import_as_of(all.clone(), 0, &(now - TimeDelta::days(days)).to_rfc3339()).await?;
        for days_ago in (0..days).rev() {
            // A count would absorb the late sales of the days that follow.
            let trade = if days_ago == 0 { TRADE } else { Trade { counts: 0, ..TRADE } };
            shop.trade(all.clone(), trade, now - TimeDelta::days(days_ago)).await?;
        }
        let name = |what| format!("{what}, {stores} stores");
        let (http, url) = (Http::new(None)?, shop.url(&format!("/report?storeId={store}")));
        let is_complete =
            async || (http.get(&url).await?["complete"] == true).then_some(()).during("a complete report");
        within(SUMMARY_TIMEOUT, "the summaries", is_complete).await?;
        for _ in 0..config.rounds {
            let plan = shop.cli(&["plan", "safety-stock", "--store", &store]).await?;
            if plan.report["rows"] != items {
                return fail(format!("the store's plan is incomplete: {}", plan.report["rows"]));
            }
            record(figures, &name(PLAN), "ms", plan.millis);
            let (_, millis) = timed(http.get(&url)).await?;
            record(figures, &name(REPORT), "ms", millis);
        }
        let plan = shop.cli(&["plan", "safety-stock", "--to", "/dev/null"]).await?;
        if plan.report["rows"] != shop.rows() {
            return fail(format!("the chain's plan is incomplete: {}", plan.report["rows"]));
        }
        record(figures, &name(MEMORY), "MiB", mebibytes(plan.peak_bytes));
        process.blocking_kill().during("kill")?;
    }
    for what in [PLAN, REPORT, MEMORY] {
        let [few, many] = STORES.map(|stores| format!("{what}, {stores} stores"));
        figures.compare(&many, &few, Some(Goal::AtMost(2.0)));
    }
    Ok(())
}
