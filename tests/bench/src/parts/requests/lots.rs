//! The CPU time of one store's lots and of its date list, which must not grow with the chain's size or age.

use std::time::{Duration, Instant};

use chrono::{SecondsFormat, TimeDelta, Utc};
use serde_json::{Value, json};

use super::count_list::command;
use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::chain::site::apply;
use crate::parts::{Figures, Goal, Part};
use crate::process::{cpu_micros, until_idle};
use crate::room::RunConfig;
use crate::rounds::{Sample, Series, single_value};

/// Each chain's stores and weeks. The first is the base.
const CHAINS: [(usize, i64); 3] = [(3, 6), (30, 6), (3, 60)];
/// Each list's route, and its member that must not be empty.
const LISTS: [(&str, &str); 2] = [("lots", "lots"), ("date-list", "rows")];

fn name(list: &str, (stores, weeks): (usize, i64)) -> String {
    format!("{list}, {stores} stores in week {weeks}")
}

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (mut all, mut checks, items) = (Vec::new(), Vec::new(), if config.is_quick { 100 } else { 1000 });
    for (number, chain @ (stores, weeks)) in (0..).zip(CHAINS) {
        let holdfast = Holdfast::start(config, number, 1).await?;
        let rows = || (0..stores).flat_map(|store| (0..items).map(move |item| (store, item)));
        let created = rows().map(|row| command(row, json!({"op": "createSku", "available": 0})));
        let traded =
            (0..weeks).rev().flat_map(|ago| rows().flat_map(move |row| trade(row, ago, ago + 1 == weeks)));
        apply(&holdfast.client()?, created.chain(traded)).await?;
        for node in holdfast.members() {
            while holdfast.get(node, "/stores/shop-1/lots").await.is_err() {
                holdfast.until_ready(node).await?;
            }
        }
        let pid = holdfast.pid(holdfast.leader).during("the leader")?;
        for (list, member) in LISTS {
            let mut series = Series::new(name(list, chain), "µs");
            for _ in 0..config.rounds {
                until_idle(&[pid]).await;
                let (end, before, mut lists) =
                    (Instant::now() + Duration::from_secs(holdfast.seconds), cpu_micros(pid), 0);
                while Instant::now() < end {
                    if holdfast.get(holdfast.leader, &format!("/stores/shop-1/{list}")).await?[member][0]
                        .is_null()
                    {
                        return fail(format!("the store's {list} is empty"));
                    }
                    lists += 1;
                }
                series.samples.push(Sample::of((cpu_micros(pid) - before) as f64 / f64::from(lists)));
            }
            all.push(series);
        }
        all.push(single_value(
            &name("the leader's memory", chain),
            "MiB",
            (holdfast_kit::resident_bytes(pid) >> 20) as f64,
        ));
        checks.push(holdfast.check_without_audit().await?);
    }
    let mut figures = Figures::new(Part::Lots, all, checks);
    for (list, _) in LISTS {
        for chain in &CHAINS[1..] {
            figures.compare(&name(list, *chain), &name(list, CHAINS[0]), Some(Goal::AtMost(2.0)));
        }
    }
    Ok(figures)
}

/// A week's delivery, which lasts twelve days, and its sales. The shelf never empties and is never checked, so every lot stays possible.
fn trade(row: (usize, i64), weeks_ago: i64, is_first: bool) -> [Value; 2] {
    let day = |days: i64| Utc::now() - TimeDelta::days(7 * weeks_ago + 7 - days);
    let at = |days| day(days).to_rfc3339_opts(SecondsFormat::Secs, true);
    let receipt = json!({
        "op": "receive", "qty": if is_first { 15 } else { 10 }, "occurredAt": at(0),
        "lot": format!("W{weeks_ago}"), "expiresOn": day(12).date_naive().to_string(),
    });
    [receipt, json!({"op": "sale", "qty": 10, "occurredAt": at(3)})].map(|fields| command(row, fields))
}
