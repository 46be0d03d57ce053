//! The CPU time of a month's report, which must not grow with the month's age, and the cost of closing a month during checkouts.

use std::time::{Duration, Instant};

use chrono::{Datelike, Months, NaiveDate, TimeDelta, Utc};
use futures_util::future::try_join_all;
use holdfast_kit::resident_bytes;
use holdfast_sdk::api::{PeriodClose, PeriodStatus};
use serde_json::{Value, json};
use tokio::time::sleep;
use uuid::Uuid;

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::chain::site::apply;
use crate::parts::{Figures, Goal, Part};
use crate::process::{cpu_micros, until_idle};
use crate::room::{RunConfig, bytes_under};
use crate::rounds::{Sample, Series, merge, single_value};
use crate::stats::quantile_millis;

const RECENT: &str = "last month's report";
const OLD: &str = "the report of a year before";
const CLOSED: &str = "that report once it is closed";
const CHECKOUT_INTERVAL: Duration = Duration::from_millis(5);

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (items, sizes) = if config.is_quick { (500, [3, 30]) } else { (10_000, [300, 3000]) };
    let mut all = reports(config, items).await?;
    for (number, stores) in (1..).zip(sizes) {
        all.extend(closes(config, number, stores, items / 10).await?);
    }
    let check = "each close has the invoices' total, also after its leader was killed".to_owned();
    let mut figures = Figures::new(Part::Books, all, vec![check]);
    for case in [OLD, CLOSED] {
        figures.compare(case, RECENT, Some(Goal::AtMost(3.0)));
    }
    for stores in sizes {
        let [during, before] =
            ["during", "before"].map(|time| format!("checkout p99 {time} a close, {stores} stores"));
        figures.compare(&during, &before, Some(Goal::AtMost(3.0)));
    }
    Ok(figures)
}

/// The first and the last day of a past month.
fn month(months_ago: u32) -> (NaiveDate, NaiveDate) {
    let first =
        Utc::now().date_naive().with_day(1).expect("a month has a first day") - Months::new(months_ago);
    (first, first + Months::new(1) - TimeDelta::days(1))
}

/// Starts a chain in which each row has `opening` units, and `days` movements in each of the last `months`: an invoiced receipt, and then sales.
async fn chain(
    config: &RunConfig,
    number: u8,
    (stores, items): (u32, u32),
    (months, days): (u32, u32),
    opening: u32,
) -> Result<Holdfast> {
    let holdfast = Holdfast::start(config, number, 1).await?;
    let cost = |amount: u32| json!({"amountMinor": amount, "currency": "EUR"});
    let on_rows = |fields: Value| {
        (0..stores).flat_map(|store| (0..items).map(move |item| (store, item))).map(move |(store, item)| {
            let mut command = fields.clone();
            (command["storeId"], command["itemId"]) =
                (format!("shop-{store}").into(), format!("item-{item}").into());
            command
        })
    };
    let entries = (0..items)
        .map(|item| json!({"op": "putCatalogItem", "itemId": format!("item-{item}"), "cost": cost(100)}));
    let trade =
        (1..=months).rev().flat_map(|ago| (0..days).map(move |day| (ago, day))).flat_map(|(ago, day)| {
            let at = format!("{}T12:00:00Z", month(ago).0 + TimeDelta::days(day.into()));
            on_rows(match day {
                0 => json!({"op": "receive", "qty": 30, "cost": cost(104), "occurredAt": at}),
                _ => json!({"op": "sale", "qty": 1, "occurredAt": at}),
            })
        });
    let client = holdfast.client()?;
    apply(&client, entries.chain(on_rows(json!({"op": "createSku", "available": opening}))).chain(trade))
        .await?;
    client.set_time_zone("Europe/Madrid").await.during("the time zone")?;
    settle(&holdfast).await?;
    Ok(holdfast)
}

/// Waits until every node's follower has read the ledger.
async fn settle(holdfast: &Holdfast) -> Result<()> {
    for node in holdfast.members() {
        while holdfast.get(node, "/report?storeId=shop-0").await?["complete"] != true {}
        while holdfast.get(node, "/report/period?storeId=shop-0").await.is_err() {
            holdfast.until_ready(node).await?;
        }
    }
    holdfast.await_snapshots().await?;
    until_idle(&Vec::from_iter(holdfast.processes().into_iter().map(|(_, pid)| pid))).await;
    Ok(())
}

async fn reports(config: &RunConfig, items: u32) -> Result<Vec<Series>> {
    let (months, days) = (13, 25);
    // Opening stock that is entered after its movements would make last month's report read every earlier month too.
    let mut holdfast = chain(config, 0, (1, items), (months, days), 0).await?;
    // A node condenses about one block of this size in each half second, which is too little work for `settle` to notice.
    sleep(Duration::from_secs((2 + items / 300).into())).await;
    let mut all = Vec::new();
    for _ in 0..config.rounds {
        merge(&mut all, vec![report(&holdfast, RECENT, 1).await?, report(&holdfast, OLD, months).await?]);
    }
    close(&mut holdfast, months, None).await?;
    let mut closed = Vec::new();
    for _ in 0..config.rounds {
        merge(&mut closed, vec![report(&holdfast, CLOSED, months).await?]);
    }
    all.extend(closed);
    let bytes = bytes_under(&holdfast.node_dir(holdfast.leader).join("books"))?;
    all.push(single_value("the books, a movement", "bytes", bytes as f64 / f64::from(items * months * days)));
    Ok(all)
}

async fn report(holdfast: &Holdfast, name: &str, months_ago: u32) -> Result<Series> {
    let ((from, to), pid) = (month(months_ago), holdfast.pid(holdfast.leader).during("the leader")?);
    let (end, before, mut reports) =
        (Instant::now() + Duration::from_secs(holdfast.seconds), cpu_micros(pid), 0);
    while Instant::now() < end {
        let report = holdfast
            .get(holdfast.leader, &format!("/report/period?storeId=shop-0&from={from}&to={to}"))
            .await?;
        reports += 1;
        if report["stores"][0]["values"][0]["sold"].as_i64() <= Some(0) {
            return fail(format!("the report has no sales: {report}"));
        }
    }
    let mut series = Series::new(name, "ms");
    series.samples.push(Sample::of((cpu_micros(pid) - before) as f64 / 1000.0 / f64::from(reports)));
    Ok(series)
}

/// Closes a month, and returns the most memory that the leader had meanwhile. The leader dies at `kill_percent` of the way.
async fn close(holdfast: &mut Holdfast, months_ago: u32, kill_percent: Option<u8>) -> Result<u64> {
    let (client, mut peak, mut killed) = (holdfast.client()?, 0, None);
    let mut list =
        client.close_period(&PeriodClose::new(month(months_ago).1.to_string())).await.during("a close")?;
    while let Some(period) = list.periods.last().filter(|last| last.status != PeriodStatus::Closed) {
        if killed.is_none() && kill_percent.is_some_and(|percent| period.progress_percent >= percent) {
            killed = Some(holdfast.kill_leader()?);
            holdfast.find_leader().await?;
        }
        peak = peak.max(resident_bytes(holdfast.pid(holdfast.leader).during("the leader")?));
        sleep(Duration::from_millis(50)).await;
        list = client.periods().await.during("the periods")?;
    }
    if killed.is_none() && kill_percent.is_some() {
        return fail("the close ended before its leader was killed");
    }
    killed.map_or(Ok(()), |node| holdfast.restart_node(node)).map(|()| peak)
}

async fn closes(config: &RunConfig, number: u8, stores: u32, items: u32) -> Result<Vec<Series>> {
    let mut holdfast = chain(config, number, (stores, items), (1, 3), 1000).await?;
    let (client, (_, through), mut all) = (holdfast.client()?, month(1), Vec::new());
    for round in 0..=config.rounds {
        let kills = round == config.rounds;
        let (http, url) = (holdfast.http(), holdfast.url(holdfast.leader, "/orders"));
        let (stop, mut stopped) = tokio::sync::oneshot::channel::<()>();
        let checkouts = async {
            let (mut due, mut started) = (Instant::now(), Vec::new());
            while !kills && stopped.try_recv().is_err() {
                let (http, url, id) = (http.clone(), url.clone(), format!("O-{}", Uuid::now_v7()));
                let line = json!({"storeId": format!("shop-{}", fastrand::u32(..stores)), "itemId": format!("item-{}", fastrand::u32(..items)), "qty": 1});
                started.push(tokio::spawn(async move {
                    http.post(&url, &json!({"orderId": id, "lines": [line]})).await?;
                    let payment = json!({"paymentId": id, "outcome": "SUCCEEDED"});
                    http.post(&format!("{url}/{id}/payment"), &payment).await.map(|_| (due, due.elapsed()))
                }));
                due += CHECKOUT_INTERVAL;
                tokio::time::sleep_until(due.into()).await;
            }
            try_join_all(started).await.during("a checkout")?.into_iter().collect::<Result<Vec<_>>>()
        };
        let closing = async {
            sleep(Duration::from_secs(5)).await;
            let (began, before) = (Instant::now(), holdfast.pid(holdfast.leader).map_or(0, resident_bytes));
            // A small chain's close ends before it reports any progress.
            let peak = close(&mut holdfast, 1, kills.then_some(u8::from(!config.is_quick))).await;
            let _ = stop.send(());
            peak.map(|peak| (began, began.elapsed(), before, peak))
        };
        let (checkouts, closed) = tokio::join!(checkouts, closing);
        let (checkouts, (began, took, before, peak)) = (checkouts?, closed?);

        let report =
            client.period_report(None, None, Some(&through.to_string()), None).await.during("a report")?;
        let received: i64 =
            report.stores.iter().flat_map(|it| &it.values).map(|it| it.figures.received).sum();
        if !report.closed || received != i64::from(stores * items) * 30 * 104 {
            return fail(format!("the closed period has purchases of {received}"));
        }
        if kills {
            break;
        }
        let p99 = |time: &str, is_during: bool| {
            let within = checkouts
                .iter()
                .filter(|(due, _)| (*due >= began) == is_during && *due + Duration::from_secs(4) > began);
            let millis = quantile_millis(&mut Vec::from_iter(within.map(|(_, took)| *took)), 0.99)
                .during("a checkout");
            millis.map(|millis| {
                single_value(&format!("checkout p99 {time} a close, {stores} stores"), "ms", millis)
            })
        };
        let took = single_value(&format!("a close, {stores} stores"), "s", took.as_secs_f64());
        let [before, peak] = [("before", before), ("during", peak)].map(|(time, bytes)| {
            single_value(
                &format!("the leader's memory {time} a close, {stores} stores"),
                "MiB",
                (bytes >> 20) as f64,
            )
        });
        merge(&mut all, vec![took, before, peak, p99("before", false)?, p99("during", true)?]);
        client.reopen_period(&through.to_string()).await.during("a reopening")?;
        while !client.periods().await.during("the periods")?.periods.is_empty() {
            sleep(Duration::from_millis(50)).await;
        }
    }
    Ok(all)
}
