//! `holdfast dead-letter groups` and `settle`, and what replaying and deleting letters do to stock.

use holdfast_kit::scenario::backup::Shop;
use holdfast_kit::scenario::store::{FAST, event, now_ms, sale, stock, time, until};
use holdfast_kit::{Agent, Http, Sync};
use serde_json::{Value, json};

use crate::cli::support::{Shell, text_of};
use crate::security::authorization::key;

/// A cluster in which S1 and S2 have 100 of A each.
struct Chain {
    shell: Shell,
    sync: Sync,
    tills: Http,
}

impl Chain {
    async fn start() -> Self {
        let shell = Shell::start().await;
        shell.json("sku create S1/A 100").await;
        shell.json("sku create S2/A 100").await;
        let (sync, tills) = shell.start_sync(&[]).await;
        Self { shell, sync, tills }
    }

    /// Returns the status of each event.
    async fn report(&self, store: &str, events: &[Value]) -> Vec<String> {
        let body = self.tills.post(&format!("/stores/{store}/events"), json!(events)).await.body;
        body["results"].as_array().unwrap().iter().map(|result| text_of(result, "status")).collect()
    }

    async fn on_hand(&self, row: &str) -> Value {
        self.shell.json(&format!("sku get {row}")).await["onHand"].take()
    }

    async fn settle(&self, arguments: &str, letters: u64) {
        let result = self.shell.json(&format!("dead-letter settle {arguments}")).await;
        assert_eq!(result, json!({"settled": letters, "failed": []}), "{arguments}");
    }
}

fn sold(id: &str, member: &str, goods: &str) -> Value {
    event(id, "SALE", json!({member: goods, "qty": 1}))
}

#[tokio::test]
async fn one_action_settles_a_group_in_all_stores_without_a_sync_service() {
    let mut chain = Chain::start().await;
    for (store, code) in [("S1", "036000291452"), ("S2", "0036000291452")] {
        let mut events = Vec::from_iter((0..210).map(|n| sold(&format!("bag{n}"), "itemId", "BAG")));
        events.extend(["NEW", "OLD", "TEST"].map(|item| sold(item, "itemId", item)));
        events.extend([sold("case", "code", code), sold("fee", "code", "9001"), sale("1", 1), sale("1", 20)]);
        chain.report(store, &events).await;
    }
    chain.sync.kill().await;
    let shell = &chain.shell;
    let groups = shell.json("dead-letter groups").await;
    assert_eq!(
        Vec::from_iter(groups.as_array().unwrap().iter().map(|it| &it["count"])),
        [420, 2, 2, 2, 2, 2, 2]
    );
    shell.shows("dead-letter groups --limit 1", 0, &["420 2", "FAILURE unknown_item BAG"]).await;
    for (arguments, code, part) in [
        ("--item BAG --untrack --dry-run", 0, "420 dead letters"),
        ("--item BAG --replay", 1, "not stocked: S2/BAG"),
        ("--item BAG --discard", 1, "--yes"),
        ("--item BGA --untrack", 1, "no dead letter matches"),
        ("--code 9001 --map-to TYPO", 2, "TYPO"),
        ("--cause unknown_item --untrack", 2, "--item"),
    ] {
        shell.shows(&format!("dead-letter settle {arguments}"), code, &[part]).await;
    }
    chain.settle("--item BAG --untrack", 420).await;
    chain.settle("--code 9001 --untrack", 2).await;
    chain.settle("--item NEW --create", 2).await;
    for store in ["S1", "S2"] {
        chain.settle(&format!("--store {store} --code 036000291452 --map-to A --qty 6"), 1).await;
        chain.settle(&format!("--store {store} --item OLD --map-to A"), 1).await;
    }
    chain.settle("--cause event_exists --as-new", 2).await;
    chain.settle("--item TEST --discard --yes", 2).await;
    assert_eq!(shell.json("dead-letter list").await, json!([]));
    assert_eq!([chain.on_hand("S2/A").await, chain.on_hand("S2/NEW").await], [100 - 1 - 6 - 1 - 20, -1]);
}

#[tokio::test]
async fn a_replay_does_not_add_to_a_row_that_was_created_from_todays_balance() {
    let chain = Chain::start().await;
    let shell = &chain.shell;
    let delivery = |member: &str, goods| event(goods, "RECEIPT", json!({member: goods, "qty": 10}));
    let mut events = Vec::from(["TEA", "EMPTY", "FILE", "GONE"].map(|item| delivery("itemId", item)));
    events.extend([delivery("code", "4011"), sold("early", "itemId", "TEA")]);
    assert_eq!(chain.report("S1", &events).await, ["DEAD_LETTERED"; 6]);
    for row in ["TEA 9", "EMPTY 0", "MUG 10"] {
        shell.json(&format!("sku create S1/{row}")).await;
    }
    let file = shell.dir.path().join("stock.csv");
    std::fs::write(&file, "store,item,quantity\nS1,FILE,10\nS1,GONE,0\n").unwrap();
    shell.json(&format!("import {}", file.display())).await;
    shell.json("sku sale S1/TEA 2").await;

    chain.settle("--code 4011 --map-to MUG", 1).await;
    assert_eq!(shell.listed("dead-letter replay --all", "result").await, ["REPLAYED"; 5]);
    for (item, on_hand) in [("TEA", 7), ("EMPTY", 10), ("MUG", 10), ("FILE", 10), ("GONE", 0)] {
        assert_eq!(chain.on_hand(&format!("S1/{item}")).await, on_hand, "{item}");
    }
}

#[tokio::test]
async fn the_labels_of_an_item_are_one_group_and_book_their_weights() {
    let chain = Chain::start().await;
    let rules = json!({"rules": [{"pattern": "21IIIIIWWWWW"}]});
    chain.shell.node().send(reqwest::Method::PUT, "/scale-labels", &[], Some(rules)).await.expect(200);
    chain.shell.json("catalog put BRIE --unit kg --decimals 3").await;
    let labels = [("code", "2100123003501"), ("itemId", "2100123001002")];
    chain.report("S1", &labels.map(|(member, label)| sold(label, member, label))).await;
    chain.shell.shows("dead-letter groups", 0, &["2100123000005"]).await;
    chain.settle("--code 2100123003501 --map-to BRIE", 2).await;
    assert_eq!(chain.on_hand("S1/BRIE").await, -450);
}

#[tokio::test]
async fn a_tills_fractions_are_booked_once_their_item_has_a_unit() {
    let chain = Chain::start().await;
    let (shell, now) = (&chain.shell, time(now_ms()));
    let rows =
        ["A,1", "BRIE,0.35", "BRIE,1.2", "BRIE,5", "FEE,0.5"].map(|row| format!("{now},{row}\n")).concat();
    let sources = shell.dir.path().join("sources.toml");
    std::fs::write(shell.dir.path().join("sales.csv"), format!("occurredAt,itemId,qty\n{rows}")).unwrap();
    std::fs::write(&sources, "[[source]]\nname = 'till'\nfolder = '.'\ntime_zone = 'UTC'").unwrap();
    let key = shell.dir.path().join("admin-key");
    let flags = ["--sources", sources.to_str().unwrap(), "--api-key-file", key.to_str().unwrap()];
    let _agent = Agent::start(&shell.cluster, "S1", &flags).await;
    until(&shell.node(), "/cluster", |status| status["deadLetters"] == 4).await;

    shell.shows("dead-letter settle --item BRIE --replay", 1, &["give the item a unit"]).await;
    shell.json("catalog put BRIE --unit kg --decimals 3").await;
    shell.shows("dead-letter settle --item BRIE --replay", 1, &["1 of 3", "--quantities"]).await;
    chain.settle("--item BRIE --replay --quantities decimal", 1).await;
    chain.settle("--item FEE --untrack", 1).await;
    assert_eq!(
        (shell.json("dead-letter list").await, chain.on_hand("S1/BRIE").await),
        (json!([]), json!(-6550))
    );
}

#[tokio::test]
async fn only_a_conflicting_hand_over_has_a_notice_and_no_replay_removes_it() {
    let chain = Chain::start().await;
    let (shell, lines) = (&chain.shell, json!([{"storeId": "S1", "itemId": "A", "qty": 2}]));
    let order = text_of(&shell.json("order place S1/A=2 --immediate").await, "orderId");
    shell.json(&format!("order pay {order} p1")).await;
    let hand_over = |id| event(id, "FULFILLMENT", json!({"orderId": order, "lines": lines}));
    assert_eq!(chain.report("S1", &[hand_over("first")]).await, ["APPLIED"]);
    assert_eq!((shell.json("dead-letter list").await, chain.on_hand("S1/A").await), (json!([]), json!(98)));

    chain.report("S1", &[hand_over("second")]).await;
    let letters = shell.json("dead-letter list").await;
    assert_eq!(letters[0]["kind"], "NOTICE");
    shell.shows("dead-letter replay --all", 0, &["1 notice stays"]).await;
    shell
        .shows(&format!("dead-letter replay {}", text_of(&letters[0], "deadLetterId")), 1, &["FAILED"])
        .await;
    assert_eq!(shell.json("dead-letter list").await, letters);
    chain.settle("--cause exceeds_order --discard --yes", 1).await;
}

#[tokio::test]
async fn a_store_sees_only_the_letters_that_came_from_it() {
    let chain = Chain::start().await;
    let node = chain.shell.node();
    for (store, direction) in [("S1", "TO_STORE"), ("S1", "FROM_STORE"), ("S2", "FROM_STORE")] {
        let letter = json!({"storeId": store, "direction": direction, "reason": "r", "bodyBase64": "e30="});
        node.post("/dead-letters", letter).await.expect(201);
    }
    let key = key(&node, "till", &["stock"], Some(&["S1"])).await;
    for (http, path, member) in [(&node, "/dead-letters", "deadLetters"), (&chain.tills, "/dlq", "letters")] {
        let till = http.with_key(Some(&key));
        let own = till.get(&format!("{path}?storeId=S1")).await.expect(200).body[member].take();
        assert_eq!((&own[0]["direction"], own.get(1)), (&json!("FROM_STORE"), None));
        till.get(&format!("{path}?storeId=S2")).await.expect(403);
        till.get(path).await.expect(403);
    }
}

#[tokio::test]
async fn a_discarded_event_is_not_booked_after_a_restore() {
    let mut shop = Shop::with_one_node().await;
    let centre = shop.cluster.leader_http().await;
    stock(&centre).await;
    let mut agent = Agent::start(&shop.cluster, "S1", &FAST).await;
    agent.http().post("/stores/S1/events", sold("test", "itemId", "Z")).await.expect(200);
    until(&centre, "/cluster", |status| status["deadLetters"] == 1).await;
    until(&centre, "/stores/S1", |status| status["monitored"] == true).await;
    agent.kill().await;
    let letter = text_of(&centre.get("/dead-letters").await.body["deadLetters"][0], "deadLetterId");
    centre.send(reqwest::Method::DELETE, &format!("/dead-letters/{letter}"), &[], None).await.expect(200);
    centre.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "Z", "available": 9})).await.expect(201);
    shop.back_up("full", &[]).await;

    let (mut restored, _) = shop.restore("restored", &["full"], &[]).await;
    let centre = restored.leader_http().await;
    // Without a checkpoint, the agent sends everything again.
    centre.send(reqwest::Method::DELETE, "/stores/S1/heartbeat", &[], None).await.expect(200);
    agent.connect_to(&restored.endpoints());
    agent.run();
    until(&centre, "/stores/S1", |it| it["checkpoint"].as_str().is_some_and(|it| it.starts_with("1."))).await;
    assert_eq!(centre.get("/inventory/S1/items/Z").await.body["sold"], 0);
    assert_eq!(centre.get("/cluster").await.body["deadLetters"], 0);
}
