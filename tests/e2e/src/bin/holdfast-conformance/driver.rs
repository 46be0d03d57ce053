//! Implements the driver protocol of `tests/conformance/README.md`. It never retries: that is the SDK's job.

use std::time::Duration;

use futures_util::{Stream, StreamExt, TryStreamExt, stream};
use holdfast_sdk::{Client, Error, FeedError, FeedEvent, FeedFilter, Options};
use serde_json::{Value, from_value, json};
use tokio::sync::mpsc;

type Failure = Box<dyn std::error::Error>;

/// The deadline that the protocol prescribes for every SDK.
const CALL_TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::main(flavor = "current_thread")]
pub async fn run() -> Result<(), Failure> {
    let client = Client::from_env_with(Options { call_timeout: CALL_TIMEOUT, ..Options::default() })?;
    let mut input = input();
    let start = input.try_next().await?.ok_or("the input is empty")?;
    let buyers: usize = from_value(start["buyers"].clone())?;
    let mut feed = client.subscribe(Some(from_value(start["after"].clone())?), &FeedFilter::default());
    // A feed connects when it is polled, and opens with a bookmark.
    print_record(&feed.try_next().await?.ok_or("the feed has ended")?);
    println!("{}", json!({"event": "ready"}));

    tokio::select! {
        result = input.try_for_each_concurrent(buyers, |operation| execute(&client, operation)) => result,
        result = follow(feed) => result,
    }
}

/// Streams the JSON lines of standard input. A thread reads them, because the read blocks.
fn input() -> impl Stream<Item = Result<Value, Failure>> + Unpin {
    let (sender, mut receiver) = mpsc::unbounded_channel();
    std::thread::spawn(move || std::io::stdin().lines().all(|line| sender.send(line).is_ok()));
    stream::poll_fn(move |context| receiver.poll_recv(context))
        .map(|line: std::io::Result<String>| -> Result<Value, Failure> { Ok(serde_json::from_str(&line?)?) })
}

async fn follow(mut feed: impl Stream<Item = Result<FeedEvent, FeedError>> + Unpin) -> Result<(), Failure> {
    while let Some(event) = feed.try_next().await? {
        print_record(&event);
    }
    Err("the feed has ended".into())
}

fn print_record(event: &FeedEvent) {
    if let FeedEvent::Record { record, .. } = event {
        println!("{}", json!({"event": "feed", "seq": record.seq()}));
    }
}

async fn execute(client: &Client, operation: Value) -> Result<(), Failure> {
    let result = match operation["op"].as_str() {
        Some("order") => order(client, &operation).await,
        Some("receive") => receive(client, &operation).await,
        _ => return Err(format!("unknown operation: {operation}").into()),
    };
    let mut event = result.unwrap_or_else(|error| json!({"outcome": "error", "detail": error.to_string()}));
    event["event"] = operation["op"].clone();
    event["reference"] = operation["reference"].clone();
    println!("{event}");
    Ok(())
}

async fn order(client: &Client, operation: &Value) -> Result<Value, Failure> {
    let reference = operation["reference"].as_str().ok_or("the order has no reference")?;
    let body = from_value(json!({"lines": operation["lines"], "reference": reference}))?;
    let placed = match client.check_out(body).await {
        Err(Error::Refused(problem)) => return Ok(json!({"outcome": "refused", "code": problem.code})),
        other => other?,
    };
    let payment = from_value(json!({"paymentId": format!("pay-{reference}"), "outcome": "SUCCEEDED"}))?;
    let paid = client.report_payment(placed.order_id.parse()?, &payment).await?;
    Ok(json!({"outcome": "paid", "orderId": paid.order_id}))
}

async fn receive(client: &Client, operation: &Value) -> Result<Value, Failure> {
    let store = from_value(operation["storeId"].clone())?;
    let item = from_value(operation["itemId"].clone())?;
    let body = json!({"qty": operation["qty"], "kind": "DELIVERY", "reference": operation["reference"]});
    client.receive(&store, &item, &from_value(body)?).await?;
    Ok(json!({"outcome": "ok"}))
}
