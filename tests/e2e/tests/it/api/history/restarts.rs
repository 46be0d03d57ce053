//! A node's state, summaries and indexes after a stop and after a crash.

use holdfast_kit::scenario::backup::Shop;
use serde_json::json;

#[tokio::test]
async fn a_clean_stop_leaves_no_log_to_replay() {
    let mut shop = Shop::with_one_node().await;
    shop.trade("a", 3000).await;
    shop.trade("b", 3000).await;
    let applied = shop.cluster.http(0).get("/cluster").await.expect(200).body["appliedIndex"].as_u64();
    assert_eq!(shop.cluster.nodes[0].stop().await, 0);
    shop.cluster.start_node(0);
    let status = shop.cluster.leader_http().await.get("/cluster").await.expect(200).body;
    assert!(status["snapshotIndex"].as_u64() >= applied, "{status}");
}

#[tokio::test]
async fn the_report_and_the_search_are_the_same_after_a_crash_and_after_their_files_are_lost() {
    let mut shop = Shop::with_one_node().await;
    shop.trade("a", 3).await;
    for (round, lost) in [(1, None), (2, Some("summaries")), (3, Some("ledger-index"))] {
        let count = json!({"counted": 9 - round, "reference": "SHEET-7"});
        shop.post("/inventory/S1/items/a-0/count", count).await;
        let before = shop.cluster.http(0).get("/report").await.expect(200).body["total"].take();
        assert_eq!(before["counts"], round, "{before}");
        shop.cluster.nodes[0].kill().await;
        if let Some(dir) = lost.map(|dir| shop.cluster.nodes[0].dir.join(dir)).filter(|dir| dir.exists()) {
            std::fs::remove_dir_all(dir).unwrap();
        }
        shop.cluster.start_node(0);
        let http = shop.cluster.leader_http().await;
        assert_eq!(http.get("/report").await.expect(200).body["total"], before);
        let found = http.get("/movements?reference=SHEET-7").await.expect(200).body;
        assert_eq!(found["movements"].as_array().unwrap().len(), round);
    }
}
