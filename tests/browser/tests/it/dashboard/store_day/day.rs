//! The store, its people and its till.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use holdfast_kit::{Cluster, Http};
use serde_json::{Value, json};
use tokio::sync::Mutex;
use tokio::time::sleep;

use crate::dashboard::store_phone::{CASE, Item, Phone, apply, stock};

const ITEMS: usize = 60;
pub const AISLE: Range<usize> = 0..30;
pub const ON_TWO_SHELVES: Item = Item(1);
pub const IN_TWO_CASES: Item = Item(2);
pub const ALSO_IN_BACK_ROOM: Item = Item(3);
/// Its units are grams.
pub const CHEESE: Item = Item(40);
/// Its balance needs a thousands separator.
pub const BULK: Item = Item(43);
pub const ALSO_IN_YORK: Item = Item(53);

/// A phone knows the node's time only to half a round trip, so it cannot order a count and a sale that are closer than that. Nobody
/// takes goods from a shelf within this time of its being counted.
const COUNT_MARGIN: Duration = Duration::from_secs(2);

const CLOCK_THREE_HOURS_SLOW: &str = "{ const now = Date.now; Date.now = () => now() - 3 * 3600 * 1000; }";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Language {
    English,
    Spanish,
}

/// The goods that are physically in the store.
pub struct Shelf {
    pub units: BTreeMap<Item, i64>,
    pub sales: usize,
    /// The items in front of which somebody stands to count them.
    occupied: BTreeSet<Item>,
}

pub struct Day {
    pub ann: Phone,
    pub bob: Phone,
    pub supervisor: Phone,
    /// Head office, the web shop and the till.
    pub admin: Http,
    pub shelf: Mutex<Shelf>,
    language: Language,
}

impl Day {
    /// Returns `None` if this machine has no browser.
    pub async fn start(cluster: &mut Cluster, language: Language, round_trip: Duration) -> Option<Self> {
        let nodes = cluster.endpoints();
        let phone = |round_trip| Phone::start(&nodes, round_trip, &[]);
        let (ann, bob, supervisor) =
            tokio::join!(phone(round_trip), phone(round_trip), phone(Duration::ZERO));
        let admin = cluster.leader_http().await;
        let shelf = Mutex::new(fill_the_store(&admin).await);
        let day = Self { ann: ann?, bob: bob?, supervisor: supervisor?, admin, shelf, language };
        day.bob.browser.run_in_every_page(CLOCK_THREE_HOURS_SLOW).await;
        tokio::join!(
            day.start_shift(&day.ann, "Ann", "phone-1", "floor"),
            day.start_shift(&day.bob, "Bob", "phone-2", "floor"),
        );
        day.start_shift(&day.supervisor, "Inés", "office", "stock").await;
        report(&[&day.ann, &day.bob, &day.supervisor], "enrol three phones, and enter a name on each", 6);
        Some(day)
    }

    async fn start_shift(&self, phone: &Phone, name: &str, device: &str, role: &str) {
        phone.browser.prefer(self.text("en-GB", "es-AR")).await;
        phone.enrol_as(&self.admin, device, role).await;
        phone.tap("#store-staff").await;
        phone.enter("[name=staff]", name).await;
        phone.submit().await;
        phone.shows("#store-staff", name).await;
    }

    /// What staff read or type.
    pub fn text<'a>(&self, english: &'a str, spanish: &'a str) -> &'a str {
        if self.language == Language::English { english } else { spanish }
    }

    /// Saves a screenshot, and checks that the texts fit. Both languages have the same markup, so axe-core runs in one.
    pub async fn inspect(&self, phone: &Phone, name: &str) {
        if self.language == Language::Spanish {
            phone.audit(name).await;
        } else {
            phone
                .browser
                .until("all animations have finished", "document.getAnimations().length === 0")
                .await;
            phone.browser.screenshot_of_viewport(&format!("phone-en-{name}")).await;
        }
        let overflowing = "return [...document.querySelectorAll('html, dialog, .s-actions > *, .s-tabs a')]
            .filter((box) => box.scrollWidth > box.clientWidth + 1).map((box) => box.innerText);";
        assert_eq!(phone.browser.run(overflowing).await, json!([]), "{name}");
    }

    pub async fn units(&self, item: Item) -> i64 {
        self.shelf.lock().await.units[&item]
    }

    pub async fn moves(&self, item: Item, change: i64) {
        *self.shelf.lock().await.units.entry(item).or_default() += change;
    }

    /// A customer buys one unit, unless it is the last or somebody is counting it.
    pub async fn sell(&self, item: Item) {
        let mut shelf = self.shelf.lock().await;
        if shelf.occupied.contains(&item) || shelf.units[&item] < 2 {
            return;
        }
        *shelf.units.entry(item).or_default() -= 1;
        shelf.sales += 1;
        item.sell(&self.admin, 1).await;
    }

    /// Sells everything but the two items whose balances are read from the screen.
    pub async fn run_till(&self) {
        let items: Vec<Item> = (0..ITEMS).map(Item).filter(|item| ![CHEESE, BULK].contains(item)).collect();
        let mut random = fastrand::Rng::with_seed(63);
        loop {
            self.sell(items[random.usize(..items.len())]).await;
            sleep(Duration::from_millis(250)).await;
        }
    }

    pub async fn step_up_to(&self, items: &[Item]) {
        self.shelf.lock().await.occupied.extend(items);
        sleep(COUNT_MARGIN).await;
    }

    pub async fn step_back(&self) {
        sleep(COUNT_MARGIN).await;
        self.shelf.lock().await.occupied.clear();
    }
}

/// Prints the effort of the phones since their last task, and checks its taps against the target.
pub fn report(phones: &[&Phone], task: &str, max_taps: usize) {
    let (mut taps, mut scans, mut keys) = (0, 0, 0);
    for effort in phones.iter().map(|phone| phone.take_effort()) {
        taps += effort.taps;
        scans += effort.scans;
        keys += effort.keys;
    }
    println!("{task:<58} {taps:>3} taps {scans:>4} scans {keys:>3} keys");
    assert!(taps <= max_taps, "{task} took {taps} taps, and the target is {max_taps}");
}

/// The records of every fourth item of the aisle are wrong.
async fn fill_the_store(admin: &Http) -> Shelf {
    let on_shelf = |at: usize| match Item(at) {
        ON_TWO_SHELVES | ALSO_IN_BACK_ROOM => 20,
        IN_TWO_CASES => 2 * CASE,
        CHEESE => 5000,
        BULK => 12_500,
        _ if AISLE.contains(&at) => 2 + i64::try_from(at % 13).expect("small"),
        _ => 200,
    };
    let error = |at: usize| if AISLE.contains(&at) { [2, 0, 0, 0, -1, 0, 0, 0][at % 8] } else { 0 };
    stock(admin, &(0..ITEMS).map(|at| on_shelf(at) + error(at)).collect::<Vec<_>>()).await;
    let cheese = json!({"op": "putCatalogItem", "itemId": CHEESE.id(), "name": "Gouda", "codes": [{"code": "00123"}], "unit": {"name": "kg", "decimals": 3}, "keepQuantities": true});
    let york = json!({"op": "createSku", "storeId": "York", "itemId": ALSO_IN_YORK.id(), "available": 20});
    apply(admin, [cheese, york]).await;
    let vectors: Value =
        serde_json::from_str(include_str!("../../../../../data/barcodes.json")).expect("JSON");
    let rules = json!({"rules": vectors["scaleLabels"]});
    admin.send(reqwest::Method::PUT, "/scale-labels", &[], Some(rules)).await.expect(200);
    Shelf {
        units: (0..ITEMS).map(|at| (Item(at), on_shelf(at))).collect(),
        sales: 0,
        occupied: AISLE.map(Item).collect(),
    }
}
