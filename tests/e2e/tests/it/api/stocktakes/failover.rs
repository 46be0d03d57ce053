//! A large posting outlives its leader.

use std::collections::BTreeSet;
use std::time::Instant;

use holdfast_kit::{Cluster, Link, by_length, eventually};
use serde_json::{Value, json};

use super::{all_pages, create_rows, open, posted};

const ON_THE_BOOKS: u64 = 20;

/// Replication stalls after this many bytes. They hold several log entries of counts, but fewer than 8,000 counts.
const STALL_AFTER_BYTES: u64 = 96 << 10;

/// Calls `post` to start posting the stocktake at `path`, and kills the leader when only some counts are booked. Replication stalls
/// part-way, so the posting cannot end before the kill. Returns the result of `post`.
pub async fn kill_leader_while_posting<T>(
    cluster: &mut Cluster,
    links: &[Link],
    path: &str,
    post: impl FnOnce() -> T,
) -> T {
    // A lagging follower would spend its link's allowance on earlier entries.
    cluster.equal_digests().await;
    let leader = cluster.leader().await;
    let followers = [1, 2].map(|offset| cluster.http((leader + offset) % 3));
    links.iter().for_each(|link| link.cut_after(STALL_AFTER_BYTES));
    let client = post();
    let path = format!("{path}?itemId=none&consistency=local");
    let survivor = eventually("a follower has booked some counts", || async {
        for follower in &followers {
            if follower.get(&path).await.body["bookedItems"].as_u64() > Some(0) {
                return Some(follower);
            }
        }
        None
    })
    .await;
    cluster.nodes[leader].kill().await;
    let known = survivor.get(&path).await.expect(200).body;
    assert_eq!(known["status"], "POSTING", "the kill came too late: {known}");
    println!("the leader died at {} counts", known["bookedItems"]);
    links.iter().for_each(|link| link.cut(false));
    client
}

fn item(number: u64) -> String {
    format!("I{number:05}")
}

/// What the shelf holds when it is counted. Nobody counts the empty ones.
const fn shelf(number: u64) -> u64 {
    number % 37
}

#[tokio::test]
async fn a_large_stocktake_is_posted_once_through_a_leader_kill() {
    let size: u64 = by_length(10_000, 50_000);
    let mut cluster = Cluster::prepare(3, &[]);
    let links = cluster.start_behind_links().await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let (http, survivor) = (cluster.http(leader), cluster.http(follower));
    create_rows(&http, (0..size).map(|number| (item(number), ON_THE_BOOKS))).await;
    let path = open(&http).await;
    let tally =
        |number| json!({"tallyId": format!("t{number}"), "itemId": item(number), "qty": shelf(number)});
    let tallies: Vec<Value> = (0..size).filter(|&number| shelf(number) > 0).map(tally).collect();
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
    sell(&cluster, 0..size / 2).await;

    // The client is gone when the leader dies, and nobody repeats its request.
    let (started, post) = (Instant::now(), format!("{path}/post"));
    let post = || tokio::spawn(async move { http.post(&post, json!({"uncounted": "ZERO"})).await });
    kill_leader_while_posting(&mut cluster, &links, &path, post).await.abort();
    sell(&cluster, size / 2..size).await;
    let result = posted(&survivor, &path).await;
    println!("posted {size} counts after {:.1?}", started.elapsed());
    assert_eq!((&result["bookedItems"], &result["failedItems"]), (&json!(size), &json!(0)));

    let rows = all_pages(&survivor, "/inventory/S1/items?limit=5000", "rows").await;
    assert_eq!(rows.len() as u64, size);
    for (number, row) in (0..).zip(&rows) {
        assert_eq!(row["onHand"], shelf(number) - u64::from(is_sold(number)), "{row}");
    }
    let mut movements = all_pages(&survivor, "/movements?limit=5000", "movements").await;
    movements.retain(|movement| movement["kind"] == "COUNTED");
    let items: BTreeSet<&str> = movements.iter().map(|count| count["itemId"].as_str().unwrap()).collect();
    assert_eq!((movements.len() as u64, items.len() as u64), (size, size));
    cluster.start_node(leader);
    cluster.equal_digests().await;
    cluster.audit().await;
}
