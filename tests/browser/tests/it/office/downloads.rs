//! A seeded property: a download or an export that comes back unchanged changes nothing, whichever import reads it.

use std::cell::RefCell;
use std::path::Path;

use fastrand::Rng;
use holdfast_api::path_segment;
use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::requests::{create, put};
use holdfast_kit::{ADMIN_KEY, Cli, Cluster, Http, Office, by_length};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::desk::Desk;

const ZONE: &str = "Europe/Madrid";
/// Texts are made of these, which are separated by underscores.
const PIECES: &str = "Queso_ñ_É_ _ _;_,_|_=_+_-_@_'_\"_:_[_{_0_1.50_12E3_N/A_#N/A_no_a=b_ Total";
const IDS: [&str; 6] = ["007", "1.50", "12E3", "=1+1", "+34 Foods", "ñandú; 2"];
const UNITS: [(&str, u8); 5] = [("kg", 3), ("L", 2), ("m.", 1), ("g", 0), ("caja", 0)];
/// The last is in the hour that Madrid repeats.
const TIMES: [&str; 3] = ["2040-03-04T23:00:00Z", "2040-07-01T09:30:15.250Z", "2040-10-28T01:30:00Z"];

const STOCK: &[&str] = &["import --mode set", "import"];
const STORES: &[&str] = &["store import"];
const TRANSFERS: &[&str] = &[
    "transfer import --as requests",
    "transfer import --as shipments",
    "transfer import --as deliveries",
    "transfer import --as supplier-returns",
];

fn text(rng: &mut Rng) -> String {
    let pieces = Vec::from_iter(PIECES.split('_'));
    (0..rng.usize(1..4)).map(|_| pieces[rng.usize(..pieces.len())]).collect()
}

/// An entry whose codes no other `number` has.
fn entry(rng: &mut Rng, number: usize) -> Value {
    let codes = [
        (8_412_345_000_058 + 100 * number).to_string(),
        (123 + number).to_string(),
        format!("{}x{number}", text(rng)),
        format!("{number} {}", text(rng)),
        format!("{}000000", 5_012_350 + number),
    ];
    let count = if number == 0 { 2 } else { rng.usize(..=codes.len()) };
    let codes = codes[..count].iter().map(|code| json!({"code": code, "qty": rng.choice([1, 1, 12])}));
    let codes = Vec::from_iter(codes);
    let unit = UNITS.get(rng.usize(..8)).map(|(name, decimals)| json!({"name": name, "decimals": decimals}));
    json!({
        "name": text(rng), "codes": codes, "unit": unit, "category": format!("{}c", text(rng)), "supplier": format!("s{}", text(rng)),
        "attributes": Value::from_iter((0..rng.usize(..3)).map(|_| (text(rng), text(rng)))),
        "cost": {"amountMinor": rng.u64(..20_000), "currency": rng.choice(["EUR", "JPY", "KWD"])},
    })
}

struct Chain {
    cluster: Cluster,
    http: Http,
    cli: Cli,
    dir: TempDir,
    stores: [&'static str; 4],
    faults: RefCell<Vec<String>>,
}

impl Chain {
    async fn generate(seed: u64) -> Self {
        println!("seed {seed}");
        let mut cluster = Cluster::start_with_auth(1, &[]).await;
        let (http, dir) = (cluster.leader_http().await, tempfile::tempdir().unwrap());
        put(&http, "/time-zone", json!({"timeZone": ZONE})).await.expect(200);
        let cli = Cli::new(&current_bin(), &cluster, dir.path());
        let chain = Self {
            cluster,
            http,
            cli,
            dir,
            stores: ["Málaga, 1", "007", "+34", "S4"],
            faults: RefCell::default(),
        };
        let rng = &mut Rng::with_seed(seed);
        for number in 0..24 {
            let generated = || format!("{}i{number}", text(&mut rng.fork()).trim_start());
            let item = IDS.get(number).map_or_else(generated, ToString::to_string);
            chain.add_item(rng, number, &item).await;
        }
        let kit = json!({"name": text(rng), "components": [{"itemId": IDS[0], "qty": 2}, {"itemId": IDS[5], "qty": 1}]});
        put(&chain.http, "/catalog/kit", kit).await.expect(200);
        put(&chain.http, "/catalog/bag", json!({"tracked": false})).await.expect(200);
        create(&chain.http, chain.stores[0], "unlisted", 3).await;
        for (store, from) in chain.stores.into_iter().zip([None, Some(0), Some(1), Some(2)]) {
            // A store that is named just `#N/A` is rejected as a spreadsheet's error.
            let name = format!("{}s{}", text(rng), text(rng));
            let mut record = json!({"name": name, "tradingState": "CLOSED"});
            if let Some(from) = from {
                record = json!({"name": name, "pausedFrom": TIMES[from], "pausedUntil": TIMES.get(from + 1)});
            }
            let store = if from.is_some() { store } else { "closed" };
            put(&chain.http, &format!("/stores/{}", path_segment(store)), record).await.expect(200);
        }
        chain
    }

    async fn add_item(&self, rng: &mut Rng, number: usize, item: &str) {
        let (http, [first, second, ..]) = (&self.http, self.stores);
        let path = format!("/catalog/{}", path_segment(item));
        put(http, &path, entry(rng, number)).await.expect(200);
        for store in [first, second] {
            create(http, store, item, rng.u64(100..3000)).await;
        }
        let row = format!("/inventory/{}/items/{}", path_segment(first), path_segment(item));
        let mut transfer =
            json!({"itemId": item, "fromStoreId": first, "toStoreId": second, "qty": rng.u64(2..100)});
        transfer["reference"] = json!(rng.bool().then(|| text(rng)));
        match number % 3 {
            0 => transfer["requested"] = json!(true),
            1 => (transfer["fromStoreId"], transfer["supplier"]) = (Value::Null, json!(second)),
            _ => {}
        }
        transfer["expectedAt"] = json!(rng.choice(TIMES));
        let id = http.post("/transfers", transfer).await.expect(201).body["transferId"].take();
        let transfer = format!("/transfers/{}", id.as_str().unwrap());
        match number % 12 {
            1 | 2 => {
                let key = format!("k{number}");
                http.post_with_key(&format!("{transfer}/receive"), &key, json!({"qty": 1})).await.expect(200);
            }
            3..=5 => _ = http.post(&format!("{transfer}/cancel"), json!({})).await.expect(200),
            _ => {}
        }
        let policy = json!({"safetyStock": rng.u8(..9), "backorderLimit": rng.u8(..3), "lowStockAt": rng.choice([None, Some(0), Some(1250)])});
        put(http, &format!("{row}/policy"), policy).await.expect(200);
        http.post(&format!("{row}/sale"), json!({"qty": rng.u64(1..4000)})).await.expect(200);
        if number % 4 == 3 {
            put(http, &format!("{path}/stop-sale"), json!({"reason": text(rng)})).await.expect(200);
        }
    }

    /// The ledger has every change of a row.
    async fn state(&self) -> Vec<Value> {
        let mut records = Vec::new();
        for (list, member) in [
            ("catalog", "items"),
            ("inventory", "stores"),
            ("transfers", "transfers"),
            ("movements", "movements"),
        ] {
            let mut page = self.http.get(&format!("/{list}?limit=1000")).await.expect(200).body;
            assert_eq!(page["next"], Value::Null, "{list}");
            records.append(page[member].as_array_mut().unwrap());
        }
        records
    }

    /// Imports a file with each of `commands`, which must all read it without a rejection, or all refuse it.
    async fn check(&self, what: &str, file: &Path, commands: &[&str], exit_code: i32) {
        let before = self.state().await;
        for command in commands {
            let output =
                self.cli.command(&Vec::from_iter(command.split(' '))).arg(file).output().await.unwrap();
            let said = format!(
                "{what}, {command}:\n{}",
                String::from_utf8_lossy(&[output.stdout, output.stderr].concat())
            );
            let after = self.state().await;
            // No list has returns to suppliers, so that import finds no usable line.
            let exit_code = if command.contains("supplier-returns") { 1 } else { exit_code };
            if after != before || output.status.code() != Some(exit_code) {
                let changed = Vec::from_iter(after.iter().filter(|record| !before.contains(record)));
                self.faults.borrow_mut().push(format!(
                    "{said}{}; changed: {}",
                    output.status,
                    json!(changed)
                ));
            }
        }
    }

    fn finish(&self) {
        assert!(self.faults.borrow().is_empty(), "{}", self.faults.borrow().join("\n\n"));
    }
}

fn seeds(usual: u64) -> std::ops::Range<u64> {
    0..std::env::var("HOLDFAST_FILE_SEEDS").map_or(usual, |count| count.parse().unwrap())
}

#[tokio::test]
async fn an_export_that_is_imported_again_changes_nothing() {
    for seed in seeds(by_length(1, 4)) {
        let chain = Chain::generate(seed).await;
        for (list, commands, exit_code) in [
            ("rows", STOCK, 0),
            ("catalog", STOCK, 0),
            ("stores", STORES, 0),
            ("transfers", TRANSFERS, 0),
            ("movements", &STOCK[..1], 2),
            ("holds", &STOCK[..1], 2),
        ] {
            for (name, flag) in [("a.csv", ""), ("raw.csv", " --raw"), ("a.jsonl", ""), ("a.parquet", "")] {
                chain.cli.text(&Vec::from_iter(format!("export {list} --to {name}{flag}").split(' '))).await;
                let commands = Vec::from_iter(commands.iter().map(|command| format!("{command}{flag}")));
                let commands = Vec::from_iter(commands.iter().map(String::as_str));
                chain.check(&format!("{list} in {name}"), Path::new(name), &commands, exit_code).await;
            }
        }
        chain.finish();
    }
}

#[tokio::test]
async fn a_download_that_is_uploaded_again_changes_nothing() {
    for seed in seeds(1) {
        let chain = Chain::generate(seed).await;
        let office = Office::start(&chain.cluster, &[]).await;
        let Some(desk) = Desk::start(&office.url("")).await else { return };
        desk.browser.command("Emulation.setTimezoneOverride", json!({"timezoneId": "Asia/Tokyo"})).await;
        desk.open("/").await;
        desk.sign_in(ADMIN_KEY).await;
        let (store, set) = (path_segment(chain.stores[0]), &STOCK[..1]);
        for language in ["en-GB", "es-ES", "pt-BR"] {
            desk.browser.prefer(language).await;
            for (page, list, commands, exit_code) in [
                ("/items".to_owned(), "items", set, 0),
                (format!("/stores/{store}"), "stock", STOCK, 0),
                // These have no baseline, so an upload would undo the trade since.
                ("/items/007".to_owned(), "item-stores", set, 2),
                ("/attention/oversold".to_owned(), "oversold", set, 2),
                ("/stores".to_owned(), "stores", STORES, 0),
                ("/transfers?lines=true&status=ALL&any=true".to_owned(), "transfers", TRANSFERS, 0),
                ("/movements".to_owned(), "movements", set, 2),
                ("/plan/replenishment".to_owned(), "replenishment", set, 2),
            ] {
                desk.open(&page).await;
                if list == "replenishment" {
                    desk.act("plan").await;
                }
                let dir = tempfile::tempdir_in(&chain.dir).unwrap();
                let (workbook, rows) = desk.download_into(list, dir.path()).await;
                assert!(rows.len() > 2, "{list}: {rows:?}");
                chain.check(&format!("{list} in {language}"), &workbook, commands, exit_code).await;
                // The other lists have times, which `rows` has as numbers.
                if commands[0] == set[0] && exit_code == 0 {
                    let quoted = |cell: &String| format!("\"{}\"", cell.replace('"', "\"\""));
                    let lines =
                        rows.iter().map(|row| Vec::from_iter(row.iter().map(quoted)).join(",") + "\n");
                    let csv = workbook.with_extension("csv");
                    std::fs::write(&csv, String::from_iter(lines)).unwrap();
                    chain
                        .check(
                            &format!("{list} in {language} as CSV"),
                            &csv,
                            &["import --mode set --decimal-mark point"],
                            exit_code,
                        )
                        .await;
                }
            }
        }
        chain.finish();
    }
}
