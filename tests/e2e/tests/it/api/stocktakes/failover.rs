//! A large posting outlives its leader.

use std::collections::BTreeSet;
use std::time::Instant;

use holdfast_e2e::{Cluster, eventually};
use serde_json::{Value, json};

use super::{all_pages, create_rows, open, posted};

const ROWS: u64 = 50_000;
const ON_THE_BOOKS: u64 = 20;

fn item(number: u64) -> String {
    format!("I{number:05}")
}

/// What the shelf holds when it is counted. Nobody counts the empty ones.
const fn shelf(number: u64) -> u64 {
    number % 37
}

#[tokio::test]
async fn a_stocktake_of_50_000_rows_is_posted_once_through_a_leader_kill() {
    let mut cluster = Cluster::start(3).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let (http, survivor) = (cluster.http(leader), cluster.http(follower));
    create_rows(&http, (0..ROWS).map(|number| (item(number), ON_THE_BOOKS))).await;
    let path = open(&http).await;
    let tally =
        |number| json!({"tallyId": format!("t{number}"), "itemId": item(number), "qty": shelf(number)});
    let tallies: Vec<Value> = (0..ROWS).filter(|&number| shelf(number) > 0).map(tally).collect();
    for (position, tallies) in tallies.chunks(1000).enumerate() {
        cluster
            .write(leader, &format!("{path}/tallies"), &format!("tallies-{position}"), &json!(tallies))
            .await
            .expect(200);
    }
    let is_sold = |number: u64| number % 499 == 1 && shelf(number) > 0;
    let sell = async |cluster: &Cluster, numbers: std::ops::Range<u64>| {
        for number in numbers.filter(|&number| is_sold(number)) {
            let sale = format!("/inventory/S1/items/{}/sale", item(number));
            cluster.write(follower, &sale, &item(number), &json!({"qty": 1})).await.expect(200);
        }
    };
    sell(&cluster, 0..ROWS / 2).await;

    // The client is gone when the leader dies, and nobody repeats its request.
    let (started, post) = (Instant::now(), format!("{path}/post"));
    let progress = eventually("some counts are booked", || async {
        let booked =
            survivor.get(&format!("{path}?itemId=none&consistency=local")).await.body["bookedItems"].as_u64();
        booked.filter(|&booked| booked > 0)
    });
    let request = tokio::spawn({
        let http = http.clone();
        async move { http.post(&post, json!({"uncounted": "ZERO"})).await }
    });
    let booked = progress.await;
    cluster.nodes[leader].kill().await;
    request.abort();
    let known = survivor.get(&format!("{path}?itemId=none&consistency=local")).await.expect(200).body;
    assert_eq!(known["status"], "POSTING", "the kill came too late: {known}");
    sell(&cluster, ROWS / 2..ROWS).await;
    let result = posted(&survivor, &path).await;
    println!("the leader died at {booked} of {ROWS} counts; posted after {:.1?}", started.elapsed());
    assert_eq!((&result["bookedItems"], &result["failedItems"]), (&json!(ROWS), &json!(0)));

    let rows = all_pages(&survivor, "/inventory/S1/items?limit=5000", "rows").await;
    assert_eq!(rows.len() as u64, ROWS);
    for (number, row) in (0..).zip(&rows) {
        assert_eq!(row["onHand"], shelf(number) - u64::from(is_sold(number)), "{row}");
    }
    let mut movements = all_pages(&survivor, "/movements?limit=5000", "movements").await;
    movements.retain(|movement| movement["kind"] == "COUNTED");
    let items: BTreeSet<&str> = movements.iter().map(|count| count["itemId"].as_str().unwrap()).collect();
    assert_eq!((movements.len() as u64, items.len() as u64), (ROWS, ROWS));
    cluster.start_node(leader);
    cluster.equal_digests().await;
    cluster.audit().await;
}
