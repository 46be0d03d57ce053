//! Plays a store's working day on two phones, through slow links and an outage, while a till sells. The oracle is a simulated shelf,
//! which the test changes only where a person would move goods. `--nocapture` prints the effort of each task.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_kit::{Cluster, Http, eventually};
use serde_json::json;
use tokio::sync::Mutex;
use tokio::time::sleep;

use crate::dashboard::store_phone::{CASE, Item, ONE_SECOND, Phone, STORE, announce, apply, order, stock};

const ITEMS: usize = 60;
const AISLE: std::ops::Range<usize> = 0..30;
const DELIVERED: std::ops::Range<usize> = 30..50;

/// A phone knows the node's time only to half a round trip, so it cannot order a count and a sale that are closer than that. Nobody
/// takes goods from a shelf within this time of its being counted.
const COUNT_MARGIN: Duration = Duration::from_secs(2);

const CLOCK_THREE_HOURS_SLOW: &str = "{ const now = Date.now; Date.now = () => now() - 3 * 3600 * 1000; }";

/// The goods that are physically in the store.
struct Shelf {
    units: BTreeMap<Item, i64>,
    /// The items in front of which somebody stands to count them.
    occupied: BTreeSet<Item>,
    sold: BTreeMap<Item, i64>,
}

struct Day {
    ann: Phone,
    bob: Phone,
    admin: Http,
    shelf: Mutex<Shelf>,
}

impl Day {
    async fn units(&self, item: Item) -> i64 {
        self.shelf.lock().await.units[&item]
    }

    async fn moves(&self, item: Item, change: i64) {
        *self.shelf.lock().await.units.entry(item).or_default() += change;
    }

    async fn sold(&self, items: impl IntoIterator<Item = usize>) -> i64 {
        let shelf = self.shelf.lock().await;
        items.into_iter().filter_map(|at| shelf.sold.get(&Item(at))).sum()
    }

    /// A customer buys one unit, unless it is the last or somebody is counting it.
    async fn sell(&self, item: Item) {
        let mut shelf = self.shelf.lock().await;
        if shelf.occupied.contains(&item) || shelf.units[&item] < 2 {
            return;
        }
        *shelf.units.entry(item).or_default() -= 1;
        *shelf.sold.entry(item).or_default() += 1;
        item.sell(&self.admin, 1).await;
    }

    async fn run_till(&self) {
        let mut random = fastrand::Rng::with_seed(63);
        loop {
            self.sell(Item(random.usize(..ITEMS))).await;
            sleep(Duration::from_millis(250)).await;
        }
    }

    async fn step_back(&self) {
        sleep(COUNT_MARGIN).await;
        self.shelf.lock().await.occupied.clear();
    }

    /// Prints the effort of both phones since the last task, and checks its taps against the target.
    fn report(&self, task: &str, max_taps: usize) {
        let (ann, bob) = (self.ann.take_effort(), self.bob.take_effort());
        let (taps, scans, keys) = (ann.taps + bob.taps, ann.scans + bob.scans, ann.keys + bob.keys);
        println!("{task:<58} {taps:>3} taps {scans:>4} scans {keys:>3} keys");
        assert!(taps <= max_taps, "{task} took {taps} taps, and the target is {max_taps}");
    }
}

#[tokio::test]
async fn a_working_day_on_two_phones_leaves_every_row_equal_to_the_shelf() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let Some(ann) = Phone::start(&cluster.endpoints(), ONE_SECOND, &[]).await else { return };
    let Some(bob) = Phone::start(&cluster.endpoints(), ONE_SECOND, &[]).await else { return };
    bob.browser.run_in_every_page(CLOCK_THREE_HOURS_SLOW).await;
    let admin = cluster.leader_http().await;

    // The aisle has 2 to 14 units of each item, and the records of every fourth are wrong.
    let on_shelf =
        |at: usize| if AISLE.contains(&at) { 2 + i64::try_from(at % 13).expect("small") } else { 200 };
    let error = |at: usize| if AISLE.contains(&at) { [2, 0, 0, 0, -1, 0, 0, 0][at % 8] } else { 0 };
    stock(&admin, &(0..ITEMS).map(|at| on_shelf(at) + error(at)).collect::<Vec<_>>()).await;
    apply(&admin, [json!({"op": "createSku", "storeId": "York", "itemId": Item(53).id(), "available": 0})])
        .await;
    announce(&admin, "DN-4711", &DELIVERED.map(|at| (Item(at), CASE)).collect::<Vec<_>>()).await;
    announce(&admin, "DN-4712", &[50, 51, 52, 53].map(|at| (Item(at), 10))).await;
    announce(&admin, "DN-4713", &[(Item(59), 6)]).await;
    let shelf = Shelf {
        units: (0..ITEMS).map(|at| (Item(at), on_shelf(at))).collect(),
        occupied: AISLE.map(Item).collect(),
        sold: BTreeMap::new(),
    };
    let day = Day { ann, bob, admin, shelf: Mutex::new(shelf) };

    let work = async {
        enrol(&day).await;
        look_up(&day).await;
        count_the_aisle(&day).await;
        receive(&day).await;
        move_goods(&day).await;
        pick(&day).await;
        outage(&day).await;
        // Holding the shelf stops the till between two sales.
        day.shelf.lock().await
    };
    let shelf = tokio::select! {
        shelf = Box::pin(work) => shelf,
        () = day.run_till() => unreachable!("the till sells all day"),
    };

    let rows = day.admin.get(&format!("/inventory/{STORE}/items")).await.expect(200).body;
    let rows = rows["rows"].as_array().expect("rows");
    let balance = |row: &serde_json::Value| {
        (row["itemId"].as_str().expect("an id").to_owned(), row["onHand"].as_i64().expect("a balance"))
    };
    let records: BTreeMap<String, i64> = rows.iter().map(balance).collect();
    assert_eq!(records, shelf.units.iter().map(|(item, units)| (item.id(), *units)).collect());
    let total = |field: &str| rows.iter().filter_map(|row| row[field].as_i64()).sum::<i64>();
    assert_eq!([total("blocked"), total("committed"), total("incoming")], [2, 0, 0]);
    println!(
        "{} rows equal the shelf, after {} sales at the till",
        rows.len(),
        shelf.sold.values().sum::<i64>()
    );
    cluster.audit().await;
}

async fn enrol(day: &Day) {
    tokio::join!(day.ann.enrol(&day.admin, "ann"), day.bob.enrol(&day.admin, "bob"));
    day.ann.browser.open_tab(&day.ann.url("")).await;
    day.ann.emulate().await;
    day.ann.shows("#store-rows", &Item(0).name()).await;
    day.ann.in_sync().await;
    day.report("enrol two phones, and open a new tab", 0);
}

async fn look_up(day: &Day) {
    let ann = &day.ann;
    ann.audit("stock").await;
    ann.open(Item(37)).await;
    day.report("look up a product by its EAN", 0);
    ann.shows(".s-movements", "Added to the store").await;
    ann.audit("item").await;

    ann.enter("#store-search", "Coca").await;
    ann.shows(".s-heading", "5 items").await;
    ann.shows("#store-rows", "Coca-Cola, family pack").await;
    day.report("search for \"Coca\"", 1);
    ann.enter("#store-search", "large creme").await;
    ann.shows(".s-heading", "1 item").await;
    ann.shows("#store-rows", "Crème fraîche, large").await;
    ann.take_effort();
}

/// Scans full cases and a few single units. For more single units, scans one and enters their number.
async fn tally(phone: &Phone, item: Item, units: i64) {
    let (cases, singles) = (units / CASE, units % CASE);
    for _ in 0..cases {
        phone.scan(&item.case_code()).await;
    }
    for _ in 0..if singles <= 4 { singles } else { 1 } {
        phone.scan(&item.ean()).await;
    }
    phone.shows("#store-tally h3", &item.name()).await;
    if singles > 4 {
        for digit in units.to_string().chars() {
            phone.tap(&format!("[data-digit='{digit}']")).await;
        }
    }
    assert_eq!(phone.browser.text(".s-tally-top b").await, units.to_string());
}

async fn count_the_aisle(day: &Day) {
    let Day { ann, bob, .. } = day;
    ann.tab("count").await;
    ann.act("start").await;
    ann.enter("[name=reference]", "Aisle 4").await;
    ann.audit("stocktake-start").await;
    ann.save("started Aisle 4").await;
    ann.in_sync().await;
    bob.tab("count").await;
    bob.shows(".s-cards", "Aisle 4").await;
    bob.audit("stocktakes").await;
    bob.act("join").await;
    day.report("start a stocktake, and join it on a second phone", 5);

    // Three units of the last item are in the back room, where Ann finds them.
    let split = Item(AISLE.end - 1);
    let count = async |phone: &Phone, items: std::ops::Range<usize>| {
        for item in items.map(Item) {
            tally(phone, item, day.units(item).await - if item == split { 3 } else { 0 }).await;
        }
    };
    tokio::join!(count(ann, 0..15), count(bob, 15..AISLE.end));
    ann.audit("stocktake-count").await;
    ann.tap("[data-place=BACK_ROOM]").await;
    tally(ann, split, 3).await;
    day.report("count 30 items on two phones", AISLE.len());

    // These sales are after the counts and before the posting, which must keep them.
    day.step_back().await;
    for at in [0, 4, 5, 16, 20] {
        day.sell(Item(at)).await;
    }
    tokio::join!(ann.in_sync(), bob.in_sync());
    ann.tap("[data-open=review]").await;
    ann.shows("#store-totals", "30 items counted, of which 8 differ").await;
    ann.audit("stocktake-review").await;
    ann.act("post").await;
    ann.shows("dialog", "This corrects 8 items: it adds 4 units and removes 8.").await;
    ann.audit("stocktake-post").await;
    ann.save("posted Aisle 4").await;
    ann.shows(".s-heading", "Posted").await;
    day.report("review and post the stocktake", 3);
}

async fn receive(day: &Day) {
    let bob = &day.bob;
    bob.tab("receive").await;
    bob.shows(".s-cards", "20 lines").await;
    bob.audit("receive").await;
    bob.take_effort();
    bob.scan("DN-4711").await;
    bob.shows("#store-lines", &Item(49).name()).await;
    bob.audit("delivery").await;
    bob.act("receive-all").await;
    bob.audit("delivery-all").await;
    for at in DELIVERED {
        day.moves(Item(at), CASE).await;
    }
    bob.save("received DN-4711, 20 lines with 240 units").await;
    day.report("receive a delivery of 20 lines", 3);

    bob.scan("DN-4712").await;
    bob.shows(".s-heading", "4 lines").await;
    for (at, arrived, damaged, message) in [
        (50, 10, 0, "received 10 ×"),
        (51, 12, 0, "2 more than expected"),
        (52, 7, 0, "3 missing"),
        (53, 10, 2, "2 damaged"),
    ] {
        bob.scan(&Item(at).ean()).await;
        bob.shows("dialog .s-subject", &Item(at).name()).await;
        if arrived != 10 {
            bob.enter("[name=qty]", &arrived.to_string()).await;
        }
        if arrived < 10 {
            bob.tap("[name=close]").await;
            bob.audit("delivery-line").await;
        }
        if damaged > 0 {
            bob.enter("[name=damaged]", &damaged.to_string()).await;
        }
        day.moves(Item(at), arrived).await;
        bob.save(message).await;
    }
    bob.shows("#store-screen", "Nothing left to receive").await;
    day.report("receive 4 lines: exact, excess, shortfall, damage", 8);
}

async fn move_goods(day: &Day) {
    let ann = &day.ann;
    ann.scan(&Item(54).case_code()).await;
    ann.act("delivery").await;
    ann.audit("unannounced").await;
    day.moves(Item(54), CASE).await;
    ann.save(&format!("received 12 × {}", Item(54).name())).await;
    day.report("an unannounced delivery", 2);

    for (at, action, change, message, task) in
        [(55, "return", 1, "took back", "a return"), (56, "waste", -1, "waste of", "waste")]
    {
        ann.open(Item(at)).await;
        ann.act(action).await;
        ann.audit(action).await;
        day.moves(Item(at), change).await;
        ann.save(&format!("{message} 1 × {}", Item(at).name())).await;
        day.report(task, 2);
    }

    ann.scan(&Item(53).case_code()).await;
    ann.act("transfer").await;
    ann.enter("[name=to]", "York").await;
    ann.audit("send").await;
    ann.in_sync().await;
    day.moves(Item(53), -CASE).await;
    ann.save(&format!("sent 12 × {} to York", Item(53).name())).await;
    day.report("send goods to another store", 3);
    ann.in_sync().await;
    let york = day.admin.get(&format!("/inventory/York/items/{}", Item(53).id())).await.expect(200);
    assert_eq!(york.body["incoming"], CASE);

    for (tab, text) in [("blocked", "Damaged on delivery"), ("activity", "Sold at the till")] {
        ann.tab(tab).await;
        ann.shows("#store-screen", text).await;
        ann.audit(tab).await;
    }
    ann.take_effort();
}

async fn pick(day: &Day) {
    let Day { ann, bob, admin, .. } = day;
    let [tea, rice, oil, substitute] = [37, 41, 42, 30].map(Item);
    let path = order(admin, "WEB-1042", &[(tea, 2), (rice, 1), (oil, 1)]).await;
    order(admin, "WEB-1043", &[(Item(57), 2)]).await;
    ann.tab("pick").await;
    ann.shows(".s-cards", "WEB-1043").await;
    ann.audit("orders").await;
    ann.tap("[aria-label='Pick WEB-1042']").await;
    ann.scan(&Item(31).ean()).await;
    ann.shows("#store-toast", &format!("{} is not on this order", Item(31).name())).await;
    for item in [tea, tea, rice] {
        ann.scan(&item.ean()).await;
    }
    ann.shows(".s-heading", "3 of 4 units picked").await;
    ann.audit("order").await;
    ann.tap(&format!("[data-key='{}'] [data-action=substitute]", oil.id())).await;
    ann.scan(&substitute.ean()).await;
    ann.audit("substitute").await;
    ann.save(&format!("1 × {} in place of 1 × {}", substitute.name(), oil.name())).await;
    ann.in_sync().await;
    assert!(admin.get(&path).await.body["ready"].is_null(), "the order is ready only once it is marked");
    ann.act("ready").await;
    ann.shows(".s-badges", "Ready since").await;
    ann.in_sync().await;
    day.report("pick 3 lines with a substitute, and mark them ready", 5);
    let ready = admin.get(&path).await.body;
    assert_eq!((&ready["status"], &ready["ready"][0]["storeId"]), (&json!("PAID"), &json!(STORE)));

    bob.scan("WEB-1042").await;
    bob.shows(".s-badges", "Ready since").await;
    bob.act("fulfil").await;
    bob.audit("hand-over").await;
    for (item, qty) in [(tea, 2), (rice, 1), (substitute, 1)] {
        day.moves(item, -qty).await;
    }
    bob.save("handed over WEB-1042").await;
    bob.in_sync().await;
    day.report("hand the order over later, on the other phone", 2);
    assert_eq!(admin.get(&path).await.body["status"], "FULFILLED");
}

/// Bob loses the network and goes on working. Ann, who does not know, books a delivery that he also books.
async fn outage(day: &Day) {
    let Day { ann, bob, admin, .. } = day;
    let (counted, wasted) = (Item(58), Item(44));
    bob.has_stored("WEB-1043").await;
    bob.link.cut(true);
    let sold_before = day.sold(0..ITEMS).await;
    bob.browser.reload().await;
    bob.shows("#store-live", "Offline").await;

    // The phone hears of neither sale. Its count includes the first and not the second, and finds that three units were stolen.
    day.sell(counted).await;
    day.moves(counted, -3).await;
    day.shelf.lock().await.occupied.insert(counted);
    sleep(COUNT_MARGIN).await;
    bob.open(counted).await;
    bob.act("count").await;
    bob.enter("[name=counted]", &day.units(counted).await.to_string()).await;
    bob.audit("count").await;
    bob.save("Waiting to be sent: counted").await;
    day.step_back().await;
    day.sell(counted).await;

    bob.scan("WEB-1043").await;
    for _ in 0..2 {
        bob.scan(&Item(57).ean()).await;
    }
    bob.act("ready").await;
    bob.shows(".s-badges", "Ready since").await;
    bob.act("fulfil").await;
    day.moves(Item(57), -2).await;
    bob.save("Waiting to be sent: handed over WEB-1043").await;

    // Ann counts the item after Bob has thrown one away, and her count arrives first. His waste must not be subtracted from it.
    bob.open(wasted).await;
    bob.act("waste").await;
    day.moves(wasted, -1).await;
    bob.save("Waiting to be sent: waste of").await;
    bob.audit("offline").await;
    bob.scan("DN-4713").await;
    bob.act("receive-all").await;
    day.moves(Item(59), 6).await;
    bob.save("Waiting to be sent: received DN-4713").await;
    day.report("offline: count, pick, hand over, waste, receive", 9);

    day.shelf.lock().await.occupied.insert(wasted);
    sleep(COUNT_MARGIN).await;
    ann.tab("stock").await;
    ann.open(wasted).await;
    ann.act("count").await;
    ann.enter("[name=counted]", &day.units(wasted).await.to_string()).await;
    ann.save("counted").await;
    day.step_back().await;
    ann.scan("DN-4713").await;
    ann.act("receive-all").await;
    ann.save("received DN-4713").await;
    ann.in_sync().await;

    bob.tap("#store-live").await;
    bob.shows("#store-live", "Offline · 6 waiting").await;
    bob.audit("pending").await;
    assert!(day.sold(0..ITEMS).await > sold_before + 2, "the till sold during the outage");
    ann.take_effort();
    bob.take_effort();
    bob.link.cut(false);
    bob.in_sync().await;
    day.report("send the offline work once the network is back", 0);
    bob.shows("[data-key=refused]", "Received DN-4713").await;
    bob.shows("[data-key=refused]", "Somebody has changed this").await;
    bob.shows("[data-key=refused]", &format!("This concerns {}", Item(59).name())).await;
    bob.audit("refused").await;
    bob.act("dismiss").await;
    bob.shows("#store-screen", "Everything is saved").await;
    let no_open_orders =
        || async { (admin.get("/orders?status=OPEN").await.body["orders"] == json!([])).then_some(()) };
    eventually("every order is handed over", no_open_orders).await;
}
