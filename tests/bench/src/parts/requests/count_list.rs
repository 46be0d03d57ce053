//! The CPU time of one store's count list, which must not grow with the chain's size or age. Every request follows a sale in that
//! store, so the node never has the list cached.

use std::time::{Duration, Instant};

use chrono::{SecondsFormat, TimeDelta, Utc};
use serde_json::{Value, json};

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::chain::site::apply;
use crate::parts::{Figures, Goal, Part};
use crate::process::{cpu_micros, until_idle};
use crate::room::RunConfig;
use crate::rounds::{Sample, Series};

const BASE: &str = "3 stores on day 7";
const LARGE: &str = "30 stores on day 7";
const OLD: &str = "3 stores on day 90";
/// Each chain's name, stores and days.
const CHAINS: [(&str, usize, i64); 3] = [(BASE, 3, 7), (LARGE, 30, 7), (OLD, 3, 90)];
const STORE_ROWS: i64 = 1000;
const LIST: &str = "/stores/shop-1/count-list";

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (mut all, mut checks) = (Vec::new(), Vec::new());
    for (number, (name, stores, days)) in (0..).zip(CHAINS) {
        let mut holdfast = Holdfast::start(config, number, 1).await?;
        let rows = || (0..stores).flat_map(|store| (0..STORE_ROWS).map(move |item| (store, item)));
        let created = rows().map(|row| command(row, json!({"op": "createSku", "available": 20})));
        let traded = (0..days).flat_map(|day| rows().map(move |row| trade(row, day, days)));
        apply(&holdfast.client()?, created.chain(traded)).await?;
        for node in holdfast.members() {
            while holdfast.get(node, LIST).await?["complete"] != true {}
        }
        // A clean restart saves the summaries, as five minutes of trade would.
        holdfast.restart().await?;
        // The nodes fold the journals of that save in the background, at least two a second.
        tokio::time::sleep(Duration::from_secs(1 + stores as u64 / 2)).await;
        let mut series = Series::new(name, "µs");
        for _ in 0..config.rounds {
            series.samples.push(list(&holdfast).await?);
        }
        all.push(series);
        checks.push(holdfast.check_without_audit().await?);
    }
    let mut figures = Figures::new(Part::CountList, all, checks);
    figures.compare(LARGE, BASE, Some(Goal::AtMost(2.0)));
    figures.compare(OLD, BASE, Some(Goal::AtMost(2.0)));
    Ok(figures)
}

pub fn command((store, item): (usize, i64), mut fields: Value) -> Value {
    (fields["storeId"], fields["itemId"]) = (format!("shop-{store}").into(), format!("item-{item}").into());
    fields
}

/// A row sells on six days of the week, and gets a delivery on the seventh.
fn trade(row: (usize, i64), day: i64, days: i64) -> Value {
    let at = (Utc::now() - TimeDelta::days(days - day)).to_rfc3339_opts(SecondsFormat::Secs, true);
    let (op, qty) = if (row.1 + day) % 7 == 0 { ("receive", 6) } else { ("sale", 1) };
    command(row, json!({"op": op, "qty": qty, "occurredAt": at}))
}

/// Returns the leader's CPU time for one list and its sale.
async fn list(holdfast: &Holdfast) -> Result<Sample> {
    let (client, pid) = (holdfast.client()?, holdfast.pid(holdfast.leader).during("the leader")?);
    until_idle(&[pid]).await;
    let (end, before, mut lists) =
        (Instant::now() + Duration::from_secs(holdfast.seconds), cpu_micros(pid), 0);
    while Instant::now() < end {
        apply(&client, [command((1, lists % STORE_ROWS), json!({"op": "sale", "qty": 1}))]).await?;
        let list = holdfast.get(holdfast.leader, LIST).await?;
        lists += 1;
        if list["complete"] != true || list["rows"][0].is_null() {
            return fail(format!("the count list is incomplete or empty: {list}"));
        }
    }
    Ok(Sample::of((cpu_micros(pid) - before) as f64 / lists as f64))
}
