//! Plays a store's working day in Spanish, and at full length in English too. Two `floor` phones and a supervisor's work through slow links and outages,
//! while a till sells and head office edits orders. The oracle is a simulated shelf, which the test changes only where a person would
//! move goods. `--nocapture` prints the effort of each task.

mod day;
mod goods;
mod orders;
mod outage;
mod stocktake;

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_kit::Cluster;
use serde_json::{Value, json};

use crate::dashboard::store_phone::STORE;
use day::{Day, Language};

#[tokio::test]
async fn a_working_day_in_spanish_leaves_every_row_equal_to_the_shelf() {
    Box::pin(play(Language::Spanish, Duration::from_millis(50))).await;
}

mod full_length {
    use super::{Language, play};
    use crate::dashboard::store_phone::ONE_SECOND;

    #[tokio::test]
    async fn a_working_day_in_english_leaves_every_row_equal_to_the_shelf() {
        Box::pin(play(Language::English, ONE_SECOND)).await;
    }
}

async fn play(language: Language, round_trip: Duration) {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let Some(day) = Day::start(&mut cluster, language, round_trip).await else { return };
    let work = async {
        goods::look_up(&day).await;
        stocktake::count(&day).await;
        stocktake::post_while_a_phone_is_offline(&day).await;
        tokio::join!(goods::receive(&day), goods::move_goods(&day));
        goods::read_the_lists(&day).await;
        let order = orders::pick(&day).await;
        tokio::join!(orders::hand_over_and_take_back(&day, &order), orders::weigh_while_tabs_watch(&day));
        outage::work_offline(&day).await;
        outage::dismiss_conflicts(&day).await;
        // Holding the shelf stops the till between two sales.
        day.shelf.lock().await
    };
    let shelf = tokio::select! {
        shelf = Box::pin(work) => shelf,
        () = day.run_till() => unreachable!("the till sells all day"),
    };

    let rows = day.admin.get(&format!("/inventory/{STORE}/items")).await.expect(200).body;
    let rows = rows["rows"].as_array().expect("rows");
    let balance = |row: &Value| {
        (row["itemId"].as_str().expect("an id").to_owned(), row["onHand"].as_i64().expect("a balance"))
    };
    let records: BTreeMap<String, i64> = rows.iter().map(balance).collect();
    assert_eq!(records, shelf.units.iter().map(|(item, units)| (item.id(), *units)).collect());
    let total = |field: &str| rows.iter().filter_map(|row| row[field].as_i64()).sum::<i64>();
    assert_eq!([total("blocked"), total("committed"), total("incoming")], [2, 0, goods::STILL_EXPECTED]);
    assert_eq!(day.admin.get("/orders?status=OPEN").await.body["orders"], json!([]));
    println!("{} rows equal the shelf, after {} sales at the till", rows.len(), shelf.sales);
    cluster.audit().await;
}
